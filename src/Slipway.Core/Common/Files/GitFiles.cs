using System.ComponentModel;
using System.Diagnostics;
using System.Text;

namespace Slipway.Core.Files;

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
    public static IEnumerable<string> ListUntracked(string folder) =>
        List(folder, ["."])?.Where(file => file.Contains('?')).Select(file => Path.Combine(folder, file.Key)) ?? [];

    /// <param name="paths">Files that exist, or that git tracks.</param>
    public static Dictionary<string, GitState> FindStates(params IEnumerable<string> paths)
    {
        Dictionary<string, GitState> states = [];
        // Each folder may be in another repository.
        foreach (var files in paths.GroupBy(path => Path.GetDirectoryName(path)!))
        {
            var tags = List(files.Key, files.Select(path => Path.GetFileName(path)));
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

    /// <summary>True if a file or its draft is in a repository, and no ignore rule matches it. The file need not exist.</summary>
    public static bool LacksIgnoreRule(string path)
    {
        var name = Path.GetFileName(path);
        string[] names = [$"./{name}", $"./{DraftFile.NameOf(name, "draft")}"];

        // 'git check-ignore' prints the files that match a rule, and exits with 1 if there are none.
        return Run(PrivateFiles.FolderOf(path), ["check-ignore", "--no-index", .. names]) is { ExitStatus.ExitCode: 0 or 1 } ignored
            ? ignored.StandardOutput.Count('\n') < names.Length
            : GitIgnore.IsMissing(path);
    }

    /// <summary>Reads the staged version of a file. Returns null if git fails.</summary>
    public static string? ReadStaged(string path) =>
        Read(Path.GetDirectoryName(path)!, ["cat-file", "blob", $":./{Path.GetFileName(path)}"]);

    /// <returns>The tags of 'git ls-files -t' by relative path, or null if git fails.</returns>
    private static ILookup<string, char>? List(string folder, IEnumerable<string> names) =>
        Read(folder, ["--literal-pathspecs", "ls-files", "-tz", "--cached", "--others", "--exclude-standard", "--", .. names])
            ?.Split('\0', StringSplitOptions.RemoveEmptyEntries)
            .ToLookup(line => line[2..], line => line[0]);

    private static string? Read(string folder, string[] arguments) =>
        Run(folder, arguments) is { ExitStatus.ExitCode: 0 } result ? result.StandardOutput : null;

    /// <returns>Null outside a repository.</returns>
    private static ProcessTextOutput? Run(string folder, string[] arguments)
    {
        if (!GitIgnore.IsInRepository(folder))
        {
            return null;
        }

        // Never run code from the repository. Starting git through env stops .NET from looking for it in the working directory, and
        // core.fsmonitor is cleared because it can name a program. GIT_DIR is unset because inside a hook it would make git treat this
        // directory as the repository root.
        var start = new ProcessStartInfo("/usr/bin/env", ["-u", "GIT_DIR", "git", "-C", folder, "-c", "core.fsmonitor=", .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        try
        {
            return Process.RunAndCaptureText(start, s_timeout);
        }
        catch (Exception error) when (error is Win32Exception or TimeoutException)
        {
            return null;
        }
    }
}
