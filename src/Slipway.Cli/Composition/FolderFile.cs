using System.IO.Enumeration;
using Slipway.Core.Files;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Cli.Composition;

internal enum FileUse
{
    Secrets,

    /// <summary>A base config, which holds the same keys as the secrets file.</summary>
    BaseConfig,

    /// <summary>A file under variableFiles, where Slipway tells users to keep their credentials.</summary>
    Variables,

    /// <summary>Another file that the spec names.</summary>
    PartOfSpec,

    /// <summary>A key that the command line names.</summary>
    Key,

    /// <summary>A file in the directory that the cluster does not use.</summary>
    None,
}

/// <summary>A file that matters when a cluster's directory is committed, because the cluster uses it or it contains a key.</summary>
internal sealed record FolderFile(string Path, string Text, FileUse Use)
{
    /// <summary>Limits the number of files scanned near the spec, because the spec may be in a large home directory.</summary>
    private const int MaxNearby = 2000;

    private const int MaxBytes = 1024 * 1024;

    /// <summary>
    /// Whether the file contains a plaintext secret. Keys count in any file; passwords count only in the cluster's own files and in
    /// patches.
    /// </summary>
    public bool HasSecret => _looksSecret || SecretVariable is not null;

    /// <summary>For a file of variables, the names that the spec and its patches use as keys, tokens or passwords.</summary>
    public IReadOnlySet<string> SecretNames { get; init; } = new HashSet<string>();

    private string? SecretVariable => Use == FileUse.Variables ? PlainSecrets.FindPlainVariable(Text, SecretNames) : null;

    private readonly bool _looksSecret =
        PlainSecrets.HasKey(Text)
        // Count a malformed identity file too, because it still holds most of the private key.
        || (System.IO.Path.GetFileName(Path) == IdentitySecrets.FileName && Text.TrimStart() is ['[', ..])
        || (
            (Use != FileUse.None || PlainSecrets.LooksLikePatch(Text))
            && (PlainSecrets.Find(Text).Count > 0 || PlainSecrets.FindLeftBySops(Path, Text) is not null)
        );

    /// <summary>A phrase for messages that identifies the first secret in the file.</summary>
    public string Secret =>
        (SecretVariable ?? PlainSecrets.Find(Text).FirstOrDefault()) is { Length: > 0 } first ? $"a secret ({first})" : "a secret";

    /// <summary>
    /// True for a base config or another file that the spec names. A git clone needs such a file, and a backup of the secrets file does not
    /// replace it.
    /// </summary>
    public bool IsPartOfSpec => Use is FileUse.BaseConfig or FileUse.Variables or FileUse.PartOfSpec;

    public bool IsEncrypted => SopsFile.IsEncrypted(Text);

    public string Folder => PrivateFiles.FolderOf(Path);

    /// <summary>Reads the spec's files and the given key files, and scans untracked files and files near the spec for secrets.</summary>
    public static List<FolderFile> Find(string specFile, ClusterSpec? spec, IEnumerable<string> keys)
    {
        var folder = PrivateFiles.FolderOf(specFile);
        var patches = ReadAll(spec?.AllPatches.Select(patch => patch.Path) ?? [], FileUse.PartOfSpec).ToList();
        var users = patches.Append(TryRead(specFile, FileUse.PartOfSpec)).OfType<FolderFile>();
        var secretNames = users.SelectMany(file => PlainSecrets.ListSecretVariables(file.Text)).ToHashSet();
        var variableFiles = ReadAll(spec?.VariableFiles.Select(file => file.Path) ?? [], FileUse.Variables);
        List<FolderFile> used =
        [
            .. ReadAll([spec?.SecretsFile], FileUse.Secrets),
            .. ReadAll([spec?.Configs.ControlPlane, spec?.Configs.Worker], FileUse.BaseConfig),
            .. ReadAll([spec?.Xdp.Stake?.File], FileUse.PartOfSpec),
            .. patches,
            .. variableFiles.Select(file => file with { SecretNames = secretNames }),
            .. ReadAll(keys, FileUse.Key),
        ];

        // Skip deeply nested files that git already tracks. They belong to the rest of the repository, such as its test data.
        var untracked = GitFiles.ListUntracked(folder);
        var otherPaths = ListNearby(folder).Union(untracked).Except([specFile, .. used.Select(file => file.Path)]);
        var others = ReadAll(otherPaths.Order(StringComparer.Ordinal), FileUse.None)
            .Where(file => file.HasSecret || (file.IsEncrypted && file.Folder == folder));

        // A link may point to a file that is already listed.
        return [.. used.Concat(others).DistinctBy(file => file.Path)];

        IEnumerable<FolderFile> ReadAll(IEnumerable<string?> paths, FileUse use) =>
            paths.OfType<string>().Distinct().Select(path => TryRead(UserPaths.Resolve(path, folder), use)).OfType<FolderFile>();
    }

    private static IEnumerable<string> ListNearby(string folder)
    {
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            MaxRecursionDepth = 2,
            AttributesToSkip = 0,
        };
        return new FileSystemEnumerable<string>(folder, (ref entry) => entry.ToFullPath(), options)
        {
            ShouldRecursePredicate = (ref entry) => !entry.IsHidden && !entry.Attributes.HasFlag(FileAttributes.ReparsePoint),
        }.Take(MaxNearby);
    }

    public static FolderFile? TryRead(string path, FileUse use)
    {
        try
        {
            // Git stores only a symlink's target path, so check the target file instead.
            var target = File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path;
            // Skip pipes, which have length 0. A pipe can be read only once, and even opening it affects its writer.
            var length = RegularFile.IsInherited(path) || !File.Exists(target) ? 0 : new FileInfo(target).Length;
            return length > 0 && (length <= MaxBytes || use != FileUse.None) ? new(target, RegularFile.ReadText(target), use) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
