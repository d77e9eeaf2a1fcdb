using System.IO.Enumeration;
using Slipway.Cli.Commands;
using Slipway.Cli.Installers;
using Slipway.Cli.Output.Views;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Running;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Composition;

/// <summary>Keeps a cluster's folder safe to commit: 'git add .' takes all that a clone needs, and no plain key and no installer.</summary>
internal sealed class ClusterFolder
{
    /// <summary>The bound on the search for keys, because a spec may lie in a home folder.</summary>
    private const int MostFiles = 2000;

    private const int MostBytes = 1024 * 1024;

    private readonly string _path;
    private readonly string _specFile;
    private readonly ClusterSpec? _spec;
    private readonly Lazy<List<Entry>> _entries;

    /// <param name="specFile">The full path of the spec, which need not exist yet.</param>
    /// <param name="spec">Null when it has errors: such a spec is committed too.</param>
    /// <param name="keys">The full paths of keys that the command line names.</param>
    public ClusterFolder(string specFile, ClusterSpec? spec, IEnumerable<string> keys)
    {
        (_path, _specFile, _spec) = (Path.GetDirectoryName(specFile)!, specFile, spec);
        _entries = new(() =>
            [.. ListFiles(keys).Select(file => Read(file.Path, file.Use)).OfType<Entry>().DistinctBy(entry => entry.Path)]
        );
    }

    private enum Use
    {
        Secrets,

        /// <summary>Another file that the spec names.</summary>
        PartOfSpec,

        /// <summary>The command line names it.</summary>
        Key,

        /// <summary>It only lies in the folder.</summary>
        None,
    }

    public static ClusterFolder For(SpecInput input, ClusterSpec? spec, params IEnumerable<string> keys) =>
        new(Path.Combine(input.Folder, Path.GetFileName(input.File)), spec, keys);

    /// <summary>Updates the .gitignore files, and warns of all that only the operator can mend.</summary>
    public async Task MakeSafeToCommitAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var states = await GitFiles.AskAsync(_entries.Value.Select(entry => entry.Path), cancellationToken);
        foreach (var entry in _entries.Value)
        {
            // The cluster's folder may become a repository later. Other folders get a .gitignore only when git would take the key.
            var isOurs = Path.GetDirectoryName(entry.Path) == _path || (entry.Use != Use.None && UserPaths.IsBelow(_path, entry.Path));
            if (entry.HasSecret && (isOurs || states[entry.Path] == GitState.Untracked))
            {
                GitIgnore.TryAdd(entry.Path);
            }
            else if (!entry.HasSecret && SopsFile.IsEncrypted(entry.Text) && GitIgnore.TryRemove(entry.Path))
            {
                context.Output.Note($"{entry.Path} is encrypted now, so it was taken out of .gitignore");
            }
        }

        var archives = _spec?.Nodes.Select(node => NodeImage.Select(_spec, node).Archive).OfType<string>() ?? [];
        foreach (var archive in archives.Append(ExtensionSources.FilterFile).Distinct().Select(Resolve).Where(File.Exists))
        {
            GitIgnore.TryAddImage(_path, archive);
        }

        DiagnosticsView.Write(context.Output, await JudgeAsync(cancellationToken));
    }

    /// <summary>Finds the secrets that git has or would take, and the files that a clone would lack. Changes nothing.</summary>
    public Task<List<Diagnostic>> CheckAsync(CancellationToken cancellationToken) =>
        GitIgnore.IsInRepository(_path) ? JudgeAsync(cancellationToken) : Task.FromResult<List<Diagnostic>>([]);

    /// <summary>Finds the files that have the cluster's keys in plain text, although its secrets file is encrypted.</summary>
    public List<Diagnostic> FindPlainCopies(ClusterSession session)
    {
        if (!session.Desired.HasEncryptedFiles || _entries.Value.Find(entry => entry.Use == Use.Secrets) is not { HasSecret: false })
        {
            return [];
        }

        var forms = session
            .Desired.ReadSecrets()
            .Secrets.SelectMany(key => new[] { key.Reveal(), SecretsYaml.Encode(key.Reveal()) })
            .ToList();
        const string Message = "this file has keys of the cluster in plain text, although the secrets are in SOPS";
        return
        [
            .. from entry in _entries.Value
            where forms.Exists(entry.Text.Contains)
            select Warn(
                entry.Path,
                Message,
                entry.Use == Use.PartOfSpec ? AdviseEncryption(entry) : "delete it once 'slipway status' works"
            ),
            .. from path in SealedConfig.ListPlain(session.Folder)
            select Warn(path, Message, "'slipway up' encrypts it if it has today's CA; otherwise delete it"),
        ];
    }

    private static string AdviseEncryption(Entry entry) => $"run '{SopsFile.WriteEncryptCommand(entry.Path, entry.Text)}'";

    private static Diagnostic Warn(string file, string message, string hint) =>
        Diagnostic.ForFile(file, message, hint: hint) with
        {
            Severity = Severity.Warning,
        };

    private async Task<List<Diagnostic>> JudgeAsync(CancellationToken cancellationToken)
    {
        var states = await GitFiles.AskAsync(_entries.Value.Select(entry => entry.Path).Append(_specFile), cancellationToken);
        var isShared = states[_specFile] is GitState.Tracked or GitState.Untracked;
        var inline =
            from patch in isShared ? _spec?.AllPatches ?? [] : []
            from path in PlainSecrets.Find(patch.Inline ?? "").Take(1)
            select Warn(
                _specFile,
                $"{path} would be committed in plain text",
                "move this patch into a file, and encrypt that with sops"
            ) with
            {
                Line = patch.Line,
                Column = 1,
            };
        return [.. _entries.Value.Select(entry => Judge(entry, states[entry.Path], isShared)).OfType<Diagnostic>(), .. inline.Distinct()];
    }

    /// <param name="isShared">Whether the spec itself goes into git.</param>
    private static Diagnostic? Judge(Entry entry, GitState state, bool isShared)
    {
        const string Lacks = "git ignores this file, so a clone will lack it";
        var (path, quoted) = (entry.Path, ShellText.Quote(entry.Path));
        return (state, entry) switch
        {
            (GitState.Tracked, { HasSecret: true }) => Warn(
                path,
                "git tracks this file, which has a secret in plain text",
                $"run 'git rm --cached {quoted}'. Earlier commits keep the secret: see \"After a key has leaked\" in docs/recovery.md"
            ),
            (GitState.Untracked, { HasSecret: true }) => Warn(
                path,
                "this file has a secret in plain text, and 'git add' would take it",
                "keep it out of git by .gitignore, or encrypt it with sops"
            ),
            (GitState.Ignored, _) when !isShared => null,
            (GitState.Ignored, { HasSecret: true, Use: Use.PartOfSpec }) when !SopsFile.IsEncrypted(entry.Text) => Warn(
                path,
                Lacks,
                $"it has a secret: {AdviseEncryption(entry)}, then 'git add -f {quoted}'"
            ),
            (GitState.Ignored, { HasSecret: false, Use: Use.Secrets or Use.PartOfSpec }) => Warn(
                path,
                Lacks,
                $"if no secret can be read in it, run 'git add -f {quoted}'"
            ),
            _ => null,
        };
    }

    private string Resolve(string path) => UserPaths.Resolve(path, _path);

    private IEnumerable<(string Path, Use Use)> ListFiles(IEnumerable<string> keys)
    {
        IEnumerable<string?> parts = _spec is null
            ? []
            : [_spec.Configs.ControlPlane, _spec.Configs.Worker, _spec.Xdp.Stake?.File, .. _spec.AllPatches.Select(patch => patch.Path)];
        var near = new FileSystemEnumerable<string>(
            _path,
            (ref file) => file.ToFullPath(),
            new()
            {
                RecurseSubdirectories = true,
                MaxRecursionDepth = 2,
                AttributesToSkip = 0,
            }
        )
        {
            // A pipe has the length 0, and must not be opened.
            ShouldIncludePredicate = (ref file) => !file.IsDirectory && file.Length is > 0 and <= MostBytes,
            ShouldRecursePredicate = (ref folder) => !folder.IsHidden && !folder.Attributes.HasFlag(FileAttributes.ReparsePoint),
        };
        return
        [
            .. new[] { _spec?.SecretsFile }.OfType<string>().Select(path => (Resolve(path), Use.Secrets)),
            .. parts.OfType<string>().Distinct().Select(path => (Resolve(path), Use.PartOfSpec)),
            .. keys.Select(path => (path, Use.Key)),
            .. near.Take(MostFiles).Where(path => path != _specFile).Order(StringComparer.Ordinal).Select(path => (path, Use.None)),
        ];
    }

    /// <returns>Null for a file that cannot be read, and for one that is neither used nor a key.</returns>
    private static Entry? Read(string path, Use use)
    {
        try
        {
            // A pipe can be read only once.
            if (RegularFile.IsInherited(path))
            {
                return null;
            }

            var text = RegularFile.ReadText(path, use == Use.None ? MostBytes : RegularFile.LargestText);
            var isDamagedKeypair = Path.GetFileName(path) == IdentitySecrets.FileName && text.TrimStart() is ['[', ..];
            var hasSecret =
                isDamagedKeypair
                || PlainSecrets.HasKey(text)
                || (use != Use.None && (PlainSecrets.Find(text).Count > 0 || PlainSecrets.FindLeftBySops(path, text) is not null));
            // Of a link git takes only the name of its target.
            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            return hasSecret || use != Use.None ? new(target, text, use, hasSecret) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private sealed record Entry(string Path, string Text, Use Use, bool HasSecret);
}
