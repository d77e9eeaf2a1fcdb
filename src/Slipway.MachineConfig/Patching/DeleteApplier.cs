using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Patching;

/// <summary>
/// Deletes a path from a document (pkg/machinery/config/configloader/internal/decoder/selector.go). Deleting an unset struct field is
/// allowed; deleting anything else that is missing is an error.
/// </summary>
internal sealed class DeleteApplier(ReleaseVersion talos, PatchFindings findings, MapEdits edits)
{
    /// <summary>
    /// Substrings of the config paths that Talos generates only for control planes. Used for a hint when a patch deletes such a path on a
    /// worker.
    /// </summary>
    private static readonly string[] s_ofControlPlanes =
    [
        "node.kubernetes.io/exclude-from-external-load-balancers",
        "node-role.kubernetes.io/control-plane",
        "cluster.apiServer",
        "cluster.controllerManager",
        "cluster.scheduler",
        "cluster.proxy",
        "cluster.etcd",
    ];

    /// <summary>
    /// False before Talos 1.12, which cannot delete inside untyped maps, such as the kubelet config, and matches list elements only by
    /// string fields.
    /// </summary>
    private readonly bool _findsAll = talos.IsAtLeast(1, 12);

    /// <param name="config">All documents of the config, used to suggest a fix if the delete fails.</param>
    public void Apply(ConfigDocument document, DeleteSelector selector, IReadOnlyList<ConfigDocument> config)
    {
        var type = TalosTypes.For(ReleaseLine.ForVersion(talos)).Document(document.Kind);
        if (Delete(type, document.Root, selector, 0) is { } why)
        {
            findings.Error(
                selector.At,
                selector.DottedPath,
                $"lookup failed: {why} in {document.Label}",
                hint: Hint(document, selector.DottedPath, config)
            );
        }
    }

    private string Hint(ConfigDocument document, string path, IReadOnlyList<ConfigDocument> config)
    {
        List<string> hints = [];
        var isWorker = config.Any(other => other.IsLegacy && other.Root.FindPath("machine.type").Text() == "worker");
        if (isWorker && s_ofControlPlanes.Any(part => path.Contains(part, StringComparison.Ordinal)))
        {
            hints.Add("workers never have this field: move the deletion to a patch for control planes, such as patches.controlPlane");
        }

        if (document.IsLegacy && LegacyFieldMapping.Around(path) is { } place && config.Any(other => other.Kind == place.Kind))
        {
            hints.Add($"on Talos {ReleaseLine.ForVersion(talos)} it is in {place.Now}: delete it there");
        }

        return hints.Count > 0
            ? string.Join("; ", hints)
            : "only existing fields can be deleted; check the config with the earlier patches applied";
    }

    /// <summary>Returns null on success, or the reason why the lookup failed.</summary>
    private string? Delete(MergeType type, YamlNode? node, DeleteSelector selector, int depth)
    {
        var isValueStruct = type is { Form: MergeForm.Struct, Pointer: false };
        if (node.IsNil() && !isValueStruct)
        {
            return $"there is no {Step(selector, depth - 1)}";
        }

        return type.Form switch
        {
            MergeForm.Map when type.Of.Form == MergeForm.Any && !_findsAll => $"Talos {talos} cannot find {Step(selector, depth)}",
            MergeForm.Struct => Field(type.Struct!, node as YamlMappingNode, selector, depth),
            MergeForm.Map or MergeForm.Arguments or MergeForm.Any or MergeForm.Unknown when node is YamlMappingNode map => Key(
                type,
                map,
                selector,
                depth
            ),
            MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap or MergeForm.Unknown when node is YamlSequenceNode list =>
                Element(type, list, selector, depth),
            _ => $"nothing can be deleted below {Step(selector, depth - 1)}",
        };
    }

    private string? Field(MergeStruct type, YamlMappingNode? map, DeleteSelector selector, int depth)
    {
        var name = selector.Path[depth];
        if (!type.Fields.TryGetValue(name, out var field))
        {
            // The known Talos types lack this field. If the config has it anyway, treat it as a map key.
            return edits.Find(map, name) is null
                ? $"{name} is not a field here"
                : Key(new MergeType(MergeForm.Unknown), map!, selector, depth);
        }

        if (depth + 1 < selector.Path.Count)
        {
            var error = Delete(field, edits.Find(map, name), selector, depth + 1);
            if (error is null && IsEmptied(field, edits.Find(map, name)))
            {
                edits.Put(map!, name, null);
            }

            return error;
        }

        if (map is not null)
        {
            edits.Put(map, name, null);
        }

        return null;
    }

    /// <summary>True for a map or list that a delete has emptied, which Talos then omits. Talos keeps an emptied struct.</summary>
    private bool IsEmptied(MergeType type, YamlNode? node) =>
        node switch
        {
            YamlMappingNode map => type.Form is MergeForm.Map or MergeForm.Arguments && edits.Count(map) == 0,
            YamlSequenceNode list => list.Children.Count == 0,
            _ => false,
        };

    private string? Key(MergeType type, YamlMappingNode map, DeleteSelector selector, int depth)
    {
        var name = selector.Path[depth];
        if (edits.Find(map, name) is not { } value)
        {
            return $"there is no {Step(selector, depth)}";
        }

        if (depth + 1 < selector.Path.Count)
        {
            // An extra argument's value is a string or a list of strings, so a path cannot continue below it.
            return type.Form == MergeForm.Arguments
                ? $"nothing can be deleted below {Step(selector, depth)}"
                : Delete(type.Form == MergeForm.Any ? type : type.Of, value, selector, depth + 1);
        }

        edits.Put(map, name, null);
        return null;
    }

    private string? Element(MergeType type, YamlSequenceNode list, DeleteSelector selector, int depth)
    {
        if (depth + 1 != selector.Path.Count || selector.Key is not { } key)
        {
            return "a list element must be selected by one key";
        }

        for (var i = 0; i < list.Children.Count; i++)
        {
            if (list.Children[i] is YamlMappingNode element && Matches(type.Of, element, key, selector.Value))
            {
                list.Children.RemoveAt(i);
                return null;
            }
        }

        return $"no element of {Step(selector, depth - 1)} has {key}: {selector.Value}";
    }

    /// <summary>
    /// True if a list element matches the selector. Talos compares strings, so numbers, booleans, lists and structs never match.
    /// </summary>
    private bool Matches(MergeType type, YamlMappingNode element, string key, string value)
    {
        if (type.Form == MergeForm.Unknown)
        {
            return element.Find(key).Text() == value;
        }

        if (type.Struct?.Fields.TryGetValue(key, out var field) != true)
        {
            return false;
        }

        var comparable =
            (_findsAll || field!.Format == ScalarFormat.Text)
            && field!.Form
                is MergeForm.Text
                    or MergeForm.Url
                    or MergeForm.Enumeration
                    or MergeForm.Duration
                    or MergeForm.Fixed
                    or MergeForm.Always
                    or MergeForm.Bytes
            && (!field.Pointer || field.Form == MergeForm.Url);
        return comparable && (element.Find(key) is { } found && !found.IsNil() ? found.Text() : "") == value;
    }

    private static string Step(DeleteSelector selector, int depth) =>
        depth < 0 ? "document" : string.Join('.', selector.Path.Take(depth + 1)).Replace(".[", "[", StringComparison.Ordinal);
}
