using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Finds the settings that the patches of several nodes have in common.</summary>
internal static class SharedPatches
{
    /// <param name="nodes">Each node's patches from <see cref="ConfigPatchWriter"/>: one that deletes, and one that sets.</param>
    /// <returns>Patches in the same order; none when the nodes share nothing.</returns>
    public static IReadOnlyList<Sensitive> Find(IEnumerable<IReadOnlyList<Sensitive>> nodes)
    {
        var parsed = nodes
            .Select(patches => patches.Select(patch => MachineConfigText.ParseOrThrow("patch", patch.Reveal())).ToList())
            .ToList();
        return
        [
            .. parsed[0]
                .Select(patch => patch.Select(document => parsed.Skip(1).Aggregate((ConfigDocument?)document, Narrow)))
                .Select(documents => documents.OfType<ConfigDocument>().ToList())
                .Where(documents => documents.Count > 0)
                .Select(documents => new Sensitive(MachineConfigText.Write(documents))),
        ];
    }

    /// <summary>
    /// Returns the part of a document that another node's patches share. A named document is shared whole or not at all, because a partial
    /// link or volume would be invalid on a node added later.
    /// </summary>
    private static ConfigDocument? Narrow(ConfigDocument? document, List<IReadOnlyList<ConfigDocument>> patches)
    {
        if (document is null)
        {
            return null;
        }

        var headerKeys = document.IsLegacy ? 0 : 2;
        foreach (var other in patches.SelectMany(patch => patch).Where(other => other.Identity == document.Identity))
        {
            if (other.Root.Equals(document.Root))
            {
                return document;
            }

            if (string.IsNullOrEmpty(document.Name) && Common(document.Root, other.Root) is { } root && root.Children.Count > headerKeys)
            {
                return document with { Root = root };
            }
        }

        return null;
    }

    private static YamlMappingNode? Common(YamlMappingNode first, YamlMappingNode second)
    {
        var common = new YamlMappingNode();
        foreach (var (key, value) in first.Children)
        {
            var other = second.Find(key.KeyText());
            common.Put(
                key,
                value.Equals(other) ? value
                    : (value, other) is (YamlMappingNode left, YamlMappingNode right) ? Common(left, right)
                    : null
            );
        }

        return common.Children.Count > 0 ? common : null;
    }
}
