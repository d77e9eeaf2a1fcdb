using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Applies the documents of one strategic merge patch in order (pkg/machinery/config/configpatcher/strategic.go). Each document's deletes
/// run first, and then the rest is merged. If the config has no matching document, the patch document is appended and its deletes are
/// ignored.
/// </summary>
internal sealed class StrategicPatch(PatchSource patch, ReleaseVersion talos, SourceMap sources, PatchFindings findings)
{
    /// <summary>
    /// The number of documents from which an index is built, because searching the config for each document would be slower.
    /// </summary>
    private const int Many = 50;

    /// <summary>The line number at which each document of this patch starts, by apiVersion, kind and name.</summary>
    private readonly Dictionary<(string, string, string?), int> _lines = [];

    private readonly MapEdits _edits = new();

    private Dictionary<(string, string, string?), ConfigDocument>? _index;

    public void Apply(List<ConfigDocument> config, IReadOnlyCollection<YamlMappingNode> roots)
    {
        _index = roots.Count < Many ? null : config.ToDictionary(document => document.Identity);
        var documents = 0;
        var isNothing = true;
        foreach (var root in roots)
        {
            var selectors = new DeleteExtractor(findings).Extract(root, out var isEmpty);
            documents++;
            isNothing &= isEmpty && selectors.Count == 0;
            foreach (var selector in selectors)
            {
                Delete(config, selector);
            }

            _edits.Flush();
            if (!isEmpty)
            {
                Merge(config, root);
            }
        }

        if (documents > 0 && isNothing && !findings.HasErrors)
        {
            // Talos: "config not found" (pkg/machinery/config/configloader).
            findings.Error(
                null,
                "",
                "there is nothing in this patch to merge or to delete",
                "a document with at least one setting",
                "leave the patch out"
            );
        }
    }

    private void Delete(List<ConfigDocument> config, DeleteSelector selector)
    {
        if (Find(config, selector.Identity) is not { } target)
        {
            return;
        }

        if (selector.Path.Count == 0)
        {
            config.RemoveAt(config.FindIndex(document => ReferenceEquals(document, target)));
            _index?.Remove(selector.Identity);
        }
        else
        {
            target = Own(config, target);
            new DeleteApplier(talos, findings, _edits).Apply(target, selector, config);
            _edits.Flush(target.Root);
            if (target.IsLegacy && !MachineConfigText.IsLegacy(target.Root))
            {
                // Talos prints the machine and cluster sections even when empty. It needs at least one of them to recognize the document.
                target.Root.Put("machine", new YamlScalarNode("null") { Style = ScalarStyle.Plain });
            }
        }
    }

    private void Merge(List<ConfigDocument> config, YamlMappingNode root)
    {
        if (MachineConfigText.Identify(findings.Patch, root, findings.All) is not { } document)
        {
            return;
        }

        // Talos: "duplicate document … is not allowed" (pkg/machinery/config/configloader/internal/decoder/decoder.go).
        if (!_lines.TryAdd(document.Identity, document.Line) && !talos.IsAtLeast(1, 14))
        {
            findings.Error(
                root,
                "",
                $"the document {document.Label} appears twice; the first is at line {_lines[document.Identity]}",
                "one document in each patch",
                "put both into one document, or the second into a separate patch"
            );
        }

        findings.Add(PatchCheck.Check(findings.Patch, [document], talos));
        if (findings.HasErrors)
        {
            return;
        }

        PatchDecoding.Normalize(document, ReleaseLine.ForVersion(talos));
        if (document.IsLegacy)
        {
            TrimInlineManifests(root);
        }

        sources.Add(patch, root);

        if (Find(config, document.Identity) is { } left)
        {
            new StrategicMerge(ReleaseLine.ForVersion(talos), findings).Document(Own(config, left), root);
        }
        else
        {
            config.Add(document);
            _index?.Add(document.Identity, document);
        }
    }

    private ConfigDocument? Find(List<ConfigDocument> config, (string, string, string?) identity) =>
        _index is null ? config.Find(document => document.Identity == identity) : _index.GetValueOrDefault(identity);

    private ConfigDocument Own(List<ConfigDocument> config, ConfigDocument document)
    {
        var own = sources.Own(config, document);
        _index?[own.Identity] = own;
        return own;
    }

    /// <summary>Removes blank lines from the start of each inline manifest, as Talos does when it decodes the manifest.</summary>
    private static void TrimInlineManifests(YamlMappingNode root)
    {
        if ((root.Find("cluster") as YamlMappingNode)?.Find("inlineManifests") is not YamlSequenceNode manifests)
        {
            return;
        }

        foreach (var manifest in manifests.Children.OfType<YamlMappingNode>())
        {
            if (manifest.Find("contents") is not YamlScalarNode { Value: { } text } contents)
            {
                continue;
            }

            var trimmed = text.TrimStart('\t', '\n', '\v', '\f', '\r');
            if (trimmed.Length < text.Length)
            {
                manifest.Put(
                    "contents",
                    new YamlScalarNode(trimmed) { Style = trimmed.Length == 0 ? ScalarStyle.DoubleQuoted : contents.Style }
                );
            }
        }
    }
}

/// <summary>One <c>$patch: delete</c> of a patch.</summary>
/// <param name="Identity">The document that contains the directive.</param>
/// <param name="Path">Keys from the top of the document; a list element is <c>[i]</c>. Empty for the whole document.</param>
/// <param name="Key">For a list element, the key by which it is found; null otherwise.</param>
/// <param name="At">The directive's location in the patch.</param>
internal sealed record DeleteSelector(
    (string ApiVersion, string Kind, string? Name) Identity,
    IReadOnlyList<string> Path,
    string? Key,
    string Value,
    YamlNode At
)
{
    public string DottedPath => string.Join('.', Path).Replace(".[", "[", StringComparison.Ordinal);
}
