using System.ComponentModel;
using CliWrap;
using CliWrap.Buffered;
using Slipway.Cli.Commands;
using Slipway.Cli.Input;
using Slipway.Core.Files;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Composition;

/// <summary>This class keeps Solana keypairs out of git: the spec belongs there, and keys often lie beside it.</summary>
internal static class KeyFiles
{
    /// <summary>Bytes; enough for a keypair with each number on an indented line.</summary>
    private const int LargestKey = 2048;

    /// <summary>Adds each key to the .gitignore beside it, and warns of a key that git would take all the same.</summary>
    /// <param name="folder">The folder of the spec.</param>
    /// <param name="named">Paths that may be further keys. Their folders get a .gitignore only inside a repository.</param>
    public static async Task KeepOutOfGitAsync(
        CommandContext context,
        string folder,
        IEnumerable<string> named,
        CancellationToken cancellationToken
    )
    {
        var beside = Directory.EnumerateFiles(folder, "*.json", new EnumerationOptions()).Where(IsKey);
        var keys = beside.Concat(named.Where(file => !RegularFile.IsInherited(file) && IsKey(file)));

        // Of a link git takes only the name of its target.
        foreach (var path in keys.Select(key => File.ResolveLinkTarget(key, returnFinalTarget: true)?.FullName ?? key).Distinct().ToList())
        {
            if (Path.GetDirectoryName(path) == folder || GitIgnore.IsMissing(path))
            {
                TryIgnore(path);
            }

            GitWarning.Print(context, path);
            if (await IsTrackedAsync(path, cancellationToken))
            {
                context.Output.Warn(
                    $"git tracks the key {path}: run 'git rm --cached {ShellText.Quote(path)}'. A commit that has the key keeps it"
                );
            }
        }
    }

    private static bool IsKey(string path)
    {
        try
        {
            var text = RegularFile.ReadText(path, LargestKey);

            // A file that SOPS has encrypted is an object, and may go into git.
            return Keypairs.HasForm(text) || (Path.GetFileName(path) == IdentitySecrets.FileName && text.TrimStart() is ['[', ..]);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static void TryIgnore(string path)
    {
        try
        {
            GitIgnore.Add(path, isPrefix: false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A read-only folder must not stop a run; the caller warns.
        }
    }

    private static async Task<bool> IsTrackedAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            // Nothing in the repository may run: .NET would look for git in the working folder, and fsmonitor can name a program.
            var result = await CliWrap
                .Cli.Wrap("/usr/bin/env")
                .WithArguments(["git", "-c", "core.fsmonitor=", "--literal-pathspecs", "ls-files", "--", path])
                .WithWorkingDirectory(Path.GetDirectoryName(path)!)
                .WithValidation(CommandResultValidation.None)
                .ExecuteBufferedAsync(cancellationToken);
            return result.StandardOutput.Length > 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
