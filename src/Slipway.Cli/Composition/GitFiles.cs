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

/// <summary>Asks git how it treats files. Only git knows all the places that can have a file ignored.</summary>
internal static class GitFiles
{
    /// <param name="paths">Full paths.</param>
    public static async Task<Dictionary<string, GitState>> AskAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        Dictionary<string, GitState> states = [];
        // Each folder may be in another repository.
        foreach (var files in paths.GroupBy(path => Path.GetDirectoryName(path)!))
        {
            var tags = GitIgnore.IsInRepository(files.Key) ? await ListAsync(files.Key, files, cancellationToken) : null;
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

    /// <returns>The tags of 'git ls-files -t' by name; null when git fails.</returns>
    private static async Task<ILookup<string, char>?> ListAsync(
        string folder,
        IEnumerable<string> paths,
        CancellationToken cancellationToken
    )
    {
        // Nothing in the repository may run: .NET would look for git in the working folder, and fsmonitor can name a program.
        const string Command = "git -c core.fsmonitor= --literal-pathspecs ls-files -t -z --cached --others --exclude-standard --";
        try
        {
            var result = await CliWrap
                .Cli.Wrap("/usr/bin/env")
                .WithArguments([.. Command.Split(' '), .. paths.Select(path => Path.GetFileName(path))])
                .WithWorkingDirectory(folder)
                .WithValidation(CommandResultValidation.None)
                .ExecuteBufferedAsync(Encoding.UTF8, cancellationToken);
            var lines = result.StandardOutput.Split('\0', StringSplitOptions.RemoveEmptyEntries);
            return result.IsSuccess ? lines.ToLookup(line => line[2..], line => line[0]) : null;
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
