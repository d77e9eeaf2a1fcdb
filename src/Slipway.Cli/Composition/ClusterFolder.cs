using Slipway.Cli.Commands;
using Slipway.Cli.Installers;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Composition;

/// <summary>
/// Checks that 'git add .' in a cluster's directory stages everything that a clone needs, but no plaintext key or installer.
/// </summary>
internal sealed class ClusterFolder(string specFile, ClusterSpec? spec, List<FolderFile> files)
{
    private string Folder => PrivateFiles.FolderOf(specFile);

    /// <param name="specFile">The full path of the spec, which need not exist yet.</param>
    /// <param name="spec">
    /// The spec, or null if it has errors. The directory is checked anyway, because such a spec may also be committed.
    /// </param>
    /// <param name="keys">The full paths of keys that the command line names.</param>
    public static ClusterFolder Read(string specFile, ClusterSpec? spec, IEnumerable<string> keys) =>
        new(specFile, spec, FolderFile.Find(specFile, spec, keys));

    /// <summary>Adds the cluster's own keys and installers to .gitignore, and warns about other files that may hold secrets.</summary>
    public void MakeSafeToCommit(CommandContext context)
    {
        var states = GitFiles.FindStates(files.Select(file => file.Path));
        foreach (var file in files)
        {
            ProtectFile(context, file, states[file.Path]);
        }

        var archives = spec?.Nodes.Select(node => NodeImage.Select(spec, node).Archive).OfType<string>() ?? [];
        var images = archives.Append(ExtensionSources.FilterFile).Distinct().Select(path => UserPaths.Resolve(path, Folder));
        foreach (var image in images.Where(File.Exists))
        {
            GitIgnore.TryAddImage(Folder, image);
        }

        DiagnosticsView.Write(context.Output, Check());
    }

    private void ProtectFile(CommandContext context, FolderFile file, GitState state)
    {
        if (!file.HasSecret)
        {
            var belongsInGit = file.IsEncrypted && (file.Use != FileUse.None || IsKnownKeyFile(file));
            if (belongsInGit && GitIgnore.TryRemove(file.Path))
            {
                context.Output.Note($"{file.Path} is encrypted now, so it was removed from .gitignore");
            }

            return;
        }

        var isOurs = file.Folder == Folder || (file.Use != FileUse.None && UserPaths.IsBelow(Folder, file.Path));
        if (!IsKnownKeyFile(file))
        {
            // Warn here only outside a git repository. Inside a repository, Check reports the file.
            if (isOurs && state == GitState.Unknown && GitIgnore.IsUnlisted(file.Path))
            {
                context.Output.Warn($"{file.Path} seems to have {file.Secret} in plain text; keep it out of version control");
            }

            return;
        }

        // In the cluster's directory, ignore the key even without a repository, because one may be created later. Elsewhere, ignore it only
        // if git would stage it.
        var isExposed = state == GitState.Untracked || (isOurs && state != GitState.Ignored);
        if (isExposed && GitIgnore.TryAdd(file.Path))
        {
            context.Output.Note($"{file.Path} has {file.Secret} in plain text, so it was added to .gitignore");
        }
    }

    /// <summary>Finds secrets that git tracks or would stage, and files that a clone would lack. Changes nothing.</summary>
    public List<Diagnostic> Check()
    {
        var states = GitFiles.FindStates(files.Select(file => file.Path).Append(specFile));
        var isSpecInGit = states[specFile] is GitState.Tracked or GitState.Untracked;
        List<Diagnostic?> findings = isSpecInGit ? [.. FindInlineSecrets()] : [];
        if (isSpecInGit && findings.Count == 0 && PlainSecrets.HasKey(FolderFile.TryRead(specFile, FileUse.None)?.Text ?? ""))
        {
            findings.Add(Warn(specFile, "a private key would be committed in plain text", "keep it in a Secret or an encrypted patch"));
        }

        foreach (var file in files)
        {
            findings.Add(
                states[file.Path] switch
                {
                    GitState.Tracked when file.HasSecret || file.IsEncrypted => JudgeTracked(file, GitFiles.ReadStaged(file.Path)),
                    // Skip encrypted files that the cluster uses, because loading them already reports values that SOPS left in plaintext.
                    GitState.Untracked when file.HasSecret && (file.Use == FileUse.None || !file.IsEncrypted) => WarnOfAdding(
                        file,
                        (file.IsPartOfSpec ? "" : "list it in .gitignore, or ") + AdviseEncryption(file)
                    ),
                    GitState.Ignored when isSpecInGit => JudgeIgnored(file),
                    _ => null,
                }
            );
        }

        return [.. findings.OfType<Diagnostic>().Distinct()];
    }

    /// <summary>Finds the files that have the cluster's keys in plain text, although its secrets file is encrypted.</summary>
    public List<Diagnostic> FindPlainCopies(ClusterSession session)
    {
        if (!files.Exists(file => file is { Use: FileUse.Secrets, IsEncrypted: true, HasSecret: false }))
        {
            return [];
        }

        const string Message = "this file has keys of the cluster in plain text, although the secrets are in SOPS";
        var keys = session.Desired.ReadSecrets().Secrets.Select(key => key.Reveal()).ToList();
        List<string> forms = [.. keys, .. keys.Select(SecretsYaml.Encode)];
        return
        [
            .. from file in files
            where forms.Exists(file.Text.Contains)
            let hint = file.IsPartOfSpec ? AdviseEncryption(file) : "delete it once 'slipway status' works"
            select Warn(file.Path, Message, hint),
            .. from path in SealedConfig.ListPlain(session.Folder)
            select Warn(path, Message, "'slipway up' encrypts it if it has the current CA; otherwise delete it"),
        ];
    }

    private static Diagnostic? JudgeTracked(FolderFile file, string? staged)
    {
        if (!new FolderFile(file.Path, staged ?? file.Text, file.Use) { SecretNames = file.SecretNames }.HasSecret)
        {
            return file.HasSecret ? WarnOfAdding(file, AdviseEncryption(file)) : null;
        }

        var quoted = ShellText.Quote(file.Path);
        var step = file.HasSecret ? $"encrypt and add it, or run 'git rm --cached {quoted}'" : $"run 'git add {quoted}'";
        return Warn(
            file.Path,
            $"git tracks this file with {file.Secret} in plain text",
            $"{step}. If that was pushed, replace the secret; for a CA, {CaRotation.Manual}"
        );
    }

    private static Diagnostic? JudgeIgnored(FolderFile file)
    {
        const string Message = "git ignores this file, so a clone will lack it";
        var add = $"git add -f {ShellText.Quote(file.Path)}";
        return file switch
        {
            { HasSecret: true, IsPartOfSpec: true } => Warn(
                file.Path,
                Message,
                $"it has {file.Secret}, so {AdviseEncryption(file)} && {add}"
            ),
            { HasSecret: false, Use: not (FileUse.Key or FileUse.None) } => Warn(
                file.Path,
                Message,
                $"if no secret can be read in it, run: {add}"
            ),
            _ => null,
        };
    }

    /// <summary>True for a file whose purpose is to hold keys. In any other file, secrets are detected heuristically.</summary>
    private bool IsKnownKeyFile(FolderFile file) =>
        file.Use is FileUse.Secrets or FileUse.BaseConfig or FileUse.Variables or FileUse.Key
        || file.Path == Path.Combine(Folder, IdentitySecrets.FileName);

    private IEnumerable<Diagnostic> FindInlineSecrets() =>
        from patch in spec?.AllPatches ?? []
        from path in PlainSecrets.Find(patch.Inline ?? "").Take(1)
        let warning = Warn(specFile, $"{path} would be committed in plain text", "move this patch into a file, and encrypt that with sops")
        select warning with
        {
            Line = patch.Line,
            Column = 1,
        };

    private static string AdviseEncryption(FolderFile file) => $"run: {SopsFile.WriteEncryptCommand(file.Path, file.IsEncrypted)}";

    private static Diagnostic WarnOfAdding(FolderFile file, string hint) =>
        Warn(file.Path, $"this file has {file.Secret} in plain text, and 'git add' would stage it", hint);

    private static Diagnostic Warn(string file, string message, string hint) =>
        Diagnostic.ForFile(file, message, hint: hint) with
        {
            Severity = Severity.Warning,
        };
}
