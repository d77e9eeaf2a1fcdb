using System.ComponentModel;
using System.Text;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Composition;

internal enum GitState
{
    /// <summary>The file is not in a repository, or git failed.</summary>
    Unknown,
    Tracked,

    /// <summary>The next 'git add' would stage the file.</summary>
    Untracked,
    Ignored,
}

/// <summary>Queries git for the state of files, by their full paths. Only git itself knows all sources of ignore rules.</summary>
internal static class GitFiles
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    /// <summary>Lists the files under a directory that are untracked and not ignored.</summary>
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

    /// <summary>Checks the files that are about to get secrets. No ignore rule applies to a file that Git tracks.</summary>
    /// <exception cref="SlipwayException">LocalState: Git tracks one of the files.</exception>
    public static async Task ThrowIfTrackedAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        var states = await FindStatesAsync(paths, cancellationToken);
        if (states.Keys.Where(path => states[path] == GitState.Tracked).ToList() is [var first, ..] tracked)
        {
            var folder = Path.GetDirectoryName(first)!;
            var names = string.Join(' ', tracked.Select(path => ShellText.Quote(Path.GetRelativePath(folder, path))));
            throw new SlipwayException(FailureReason.LocalState, $"{first} would hold secrets, and Git tracks it")
            {
                Hint = $"choose another path, or run: git -C {ShellText.Quote(folder)} rm --cached {names}",
            };
        }
    }

    /// <summary>Reads the staged version of a file. Returns null if git fails.</summary>
    public static Task<string?> ReadStagedAsync(string path, CancellationToken cancellationToken) =>
        RunAsync(Path.GetDirectoryName(path)!, ["cat-file", "blob", $":./{Path.GetFileName(path)}"], cancellationToken);

    /// <returns>The tags of 'git ls-files -t' by relative path, or null if git fails.</returns>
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
            // Never run code from the repository. Starting git through env stops .NET from looking for it in the working directory, and
            // core.fsmonitor is cleared because it can name a program. GIT_DIR is unset because inside a hook it would make git treat this
            // directory as the repository root.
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
