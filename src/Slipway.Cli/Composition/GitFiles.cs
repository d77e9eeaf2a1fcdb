using System.ComponentModel;
using System.Text;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Core.Files;

namespace Slipway.Cli.Composition;

internal enum GitState
{
    /// <summary>The file is in no repository, or git does not answer.</summary>
    Unknown,
    Tracked,

    /// <summary>The next 'git add' takes the file.</summary>
    Untracked,
    Ignored,
}

/// <summary>Asks git about files, by their full paths. Only git knows all the places that can have a file ignored.</summary>
internal static class GitFiles
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    /// <summary>Lists the files below a folder that are new to git, and that it would take.</summary>
    public static async Task<IEnumerable<string>> ListUntrackedAsync(string folder, CancellationToken cancellationToken) =>
        (await ListAsync(folder, ["."], cancellationToken))
            ?.Where(file => file.Contains('?'))
            .Select(file => Path.Combine(folder, file.Key))
        ?? [];

    public static async Task<Dictionary<string, GitState>> FindStatesAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        Dictionary<string, GitState> states = [];
        // Each folder may be in another repository.
        foreach (var files in paths.GroupBy(path => Path.GetDirectoryName(path)!))
        {
            var tags = await ListAsync(files.Key, files.Select(path => Path.GetFileName(path)), cancellationToken);
            foreach (var path in files)
            {
                states[path] = tags?[Path.GetFileName(path)].ToList() switch
                {
                    null => GitIgnore.IsMissing(path) ? GitState.Untracked : GitState.Unknown,
                    [] => GitState.Ignored,
                    ['?'] => GitState.Untracked,
                    _ => GitState.Tracked,
                };
            }
        }

        return states;
    }

    /// <summary>Reads the version of a file that the next commit would have; null when git does not answer.</summary>
    public static Task<string?> ReadStagedAsync(string path, CancellationToken cancellationToken) =>
        RunAsync(Path.GetDirectoryName(path)!, ["cat-file", "blob", $":./{Path.GetFileName(path)}"], cancellationToken);

    /// <returns>The tags of 'git ls-files -t' by relative path; null when git does not answer.</returns>
    private static async Task<ILookup<string, char>?> ListAsync(
        string folder,
        IEnumerable<string> names,
        CancellationToken cancellationToken
    )
    {
        var list = await RunAsync(
            folder,
            ["ls-files", "-tz", "--cached", "--others", "--exclude-standard", "--", .. names],
            cancellationToken
        );
        return list?.Split('\0', StringSplitOptions.RemoveEmptyEntries).ToLookup(line => line[2..], line => line[0]);
    }

    private static async Task<string?> RunAsync(string folder, string[] arguments, CancellationToken cancellationToken)
    {
        if (!GitIgnore.IsInRepository(folder))
        {
            return null;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_timeout);
        try
        {
            // Nothing in the repository may run: .NET would look for git in the working folder, and fsmonitor can name a program.
            // With the GIT_DIR of a hook, git would take this folder for the top of the repository.
            var result = await CliWrap
                .Cli.Wrap("/usr/bin/env")
                .WithArguments(["-u", "GIT_DIR", "git", "-c", "core.fsmonitor=", "--literal-pathspecs", .. arguments])
                .WithWorkingDirectory(folder)
                .WithValidation(CommandResultValidation.None)
                .ExecuteBufferedAsync(Encoding.UTF8, limit.Token);
            return result.IsSuccess ? result.StandardOutput : null;
        }
        catch (Exception error) when (error is Win32Exception or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
