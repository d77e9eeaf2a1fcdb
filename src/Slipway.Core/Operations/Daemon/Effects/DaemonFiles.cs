using System.ComponentModel;
using System.Text;
using Slipway.Core.Files;
using Slipway.Core.Installers;
using Slipway.Core.Preparing;
using Slipway.Core.Secrets;
using Slipway.Core.Support;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// Collects the spec and the files that it references for the daemon's pods, and determines which of them may contain secrets.
/// </summary>
/// <param name="spec">The spec with unresolved paths.</param>
/// <param name="hasKeys">Returns true if a text contains one of the cluster's secrets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DaemonFiles(ClusterSpec spec, SpecFolder folder, Func<string, bool> hasKeys)
{
    /// <summary>The limit for the files in one ConfigMap or Secret. It stays a little below Kubernetes' limit of 1 MiB.</summary>
    private const int MaxBytes = 1000 * 1024;

    /// <summary>True for a daemon that runs without the cluster's keys. The secrets file and the chart are then omitted.</summary>
    internal bool IsKeyless { get; init; }

    /// <summary>The nodes whose installer is a local archive, which is far too large to include with the other files.</summary>
    public IReadOnlyList<NodeSpec> NodesWithArchive => [.. spec.Nodes.Where(node => NodeImage.Select(spec, node).Archive is not null)];

    /// <param name="specName">Name of the spec's file in its folder.</param>
    /// <returns>The files, starting with the spec.</returns>
    /// <exception cref="BadInputException">A path is not relative, a file is missing, or the files together are too large.</exception>
    public IReadOnlyList<DaemonFile> Read(string specName, string specText)
    {
        List<SourceFile> files =
        [
            Classify(Path.Combine(folder.Path, specName), Encoding.UTF8.GetBytes(specText), text =>
                HasSecrets(text) || new SpecSecrets(text).HasAny
            ),
            .. ListReferencedFiles()
                .Select(named => (Source: Locate(named.Path), named.IsSecret))
                .DistinctBy(named => named.Source)
                .Select(named => Read(named.Source, named.IsSecret)),
        ];
        ThrowIfTooLarge(files);

        // Keep the layout below the files' common ancestor, so that paths with '..' still resolve.
        var root = folder.Path;
        while (files.Exists(file => !UserPaths.IsBelow(root, file.Source)))
        {
            root = Path.GetDirectoryName(root)!;
        }

        HashSet<string> keys = [];
        return
        [
            .. from file in files
            let path = Path.GetRelativePath(root, file.Source)
            select new DaemonFile(path, ChooseKey(path, keys), file.Source, file.Content, file.IsSecret) { Ciphertext = file.Ciphertext },
        ];
    }

    private void ThrowIfTooLarge(List<SourceFile> files)
    {
        if (files.GroupBy(file => file.IsSecret).FirstOrDefault(all => all.Sum(file => file.Content.Length) > MaxBytes) is { } large)
        {
            var size = large.Sum(file => file.Content.Length) / 1024;
            throw CreateError(
                $"its files have {size} KiB, too much for a {(large.Key ? "Secret" : "ConfigMap")}",
                $"at most {MaxBytes / 1024} KiB",
                spec.Cilium.Chart.Kind == ChartSourceKind.Folder
                    ? "pack the chart with 'helm package', and name it in cilium.chart.archive"
                    : $"the largest is {large.MaxBy(file => file.Content.Length)!.Source}"
            );
        }
    }

    private IEnumerable<(string Path, Func<string, bool> IsSecret)> ListReferencedFiles()
    {
        foreach (var path in new[] { IsKeyless ? null : spec.SecretsFile, spec.Configs.ControlPlane, spec.Configs.Worker }.OfType<string>())
        {
            yield return (path, _ => true);
        }

        foreach (var path in spec.AllPatches.Select(patch => patch.Path).OfType<string>())
        {
            yield return (path, text => hasKeys(text) || PlainSecrets.MayBeIn(text));
        }

        foreach (var (path, _) in spec.VariableFiles)
        {
            yield return (path, text => hasKeys(text) || new SpecSecrets(text, isVariableFile: true).HasAny);
        }

        var chart = spec.Cilium.Chart;
        IEnumerable<string> chartFiles = chart.Kind switch
        {
            _ when IsKeyless => [],
            ChartSourceKind.Archive => [chart.Location],
            ChartSourceKind.Folder => Directory
                .EnumerateFiles(Locate(chart.Location), "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(path => $"./{Path.GetRelativePath(folder.Path, path)}"),
            _ => [],
        };
        // A custom chart may contain anything, so all its files count as secret.
        foreach (var path in chartFiles)
        {
            yield return (path, _ => true);
        }

        if (spec.Xdp.Stake?.File is { } stake)
        {
            yield return (stake, HasSecrets);
        }
    }

    private string Locate(string path) =>
        Path.IsPathRooted(path) || path.StartsWith('~')
            ? throw CreateError(
                $"a pod cannot have a file at {path}",
                "paths that are relative to the spec",
                $"write {Path.GetRelativePath(folder.Path, folder.Resolve(path))} instead"
            )
            : folder.Resolve(path);

    private SourceFile Read(string source, Func<string, bool> isSecret)
    {
        try
        {
            var content = RegularFile.ReadBytes(source);
            var text = RegularFile.Decode(content);
            var isOfChart =
                spec.Cilium.Chart.Kind == ChartSourceKind.Folder && UserPaths.IsBelow(folder.Resolve(spec.Cilium.Chart.Location), source);
            // Decrypt the file here, because the pods have neither sops nor its key.
            return folder.Sops is { } sops && SopsFile.IsEncrypted(text) && !isOfChart
                ? new(source, Encoding.UTF8.GetBytes(sops(source, text, [])), IsSecret: true, Ciphertext: text)
                : Classify(source, content, isSecret);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw CreateError(error.Message, "the files of a cluster that runs", "the daemon creates no cluster: run 'slipway up' first");
        }
    }

    /// <summary>
    /// Decides whether a file goes into the Secret or the ConfigMap. Comments are stripped for the ConfigMap, because they may contain
    /// anything, such as an old password.
    /// </summary>
    private static SourceFile Classify(string source, byte[] content, Func<string, bool> isSecret)
    {
        var text = RegularFile.Decode(content);
        if (isSecret(text) || YamlComments.TryRemove(text) is not { } withoutComments)
        {
            return new(source, content, IsSecret: true);
        }

        return new(source, withoutComments == text ? content : Encoding.UTF8.GetBytes(withoutComments), IsSecret: false);
    }

    private bool HasSecrets(string text) => hasKeys(text) || ConfigRedactor.RedactMessage(text) != text;

    /// <summary>
    /// Derives a unique ConfigMap or Secret key from a path. A key has at most 253 letters, digits, '-', '_' and '.', and must not begin
    /// with two dots.
    /// </summary>
    private static string ChooseKey(string path, HashSet<string> taken)
    {
        var letters = path.TakeLast(240).Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' ? letter : '_');
        var name = string.Concat(letters).TrimStart('.');
        var key = name;
        for (var number = 2; !taken.Add(key); number++)
        {
            key = $"{number}-{name}";
        }

        return key;
    }

    private BadInputException CreateError(string message, string expected, string hint) =>
        new([Diagnostic.ForFile(folder.File, message, expected, hint)]);

    private sealed record SourceFile(string Source, byte[] Content, bool IsSecret, string? Ciphertext = null);
}
