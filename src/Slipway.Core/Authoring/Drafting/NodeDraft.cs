using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Drafts machines for a cluster.yaml that exists already.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeDraft
{
    /// <summary>Writes the nodes as YAML items of the list <c>nodes</c>, with the dash in column 3.</summary>
    /// <param name="spec">The spec that the nodes are added to.</param>
    /// <param name="profile">The name of the nodes' profile; null for no profile.</param>
    public static string Write(ClusterSpec spec, IReadOnlyList<DraftNode> nodes, string? profile) =>
        WriteWithProfiles(spec, nodes, _ => profile);

    /// <summary>Like <see cref="Write"/>, with a profile that depends on the node.</summary>
    internal static string WriteWithProfiles(ClusterSpec spec, IReadOnlyList<DraftNode> nodes, Func<DraftNode, string?> chooseProfile)
    {
        var lines = new CommentedYamlBuilder();
        DraftNodes.Write(lines, nodes, new Dictionary<DraftNode, DraftProfile>(), spec.Nodes, chooseProfile);
        return lines.ToString();
    }

    /// <summary>Returns unused names in the style of the spec's nodes: after w1 and w2 comes w3.</summary>
    public static IReadOnlyList<string> NextNames(ClusterSpec spec, NodeRole role, int count)
    {
        var last = spec.Nodes.LastOrDefault(node => node.Role == role)?.Name ?? (role == NodeRole.ControlPlane ? "cp0" : "worker0");
        var stem = last.TrimEnd("0123456789".ToCharArray());
        var taken = spec.Nodes.Select(node => node.Name).ToHashSet();
        return
        [
            .. Enumerable
                .Range(1, spec.Nodes.Count + count)
                .Select(number => string.Create(CultureInfo.InvariantCulture, $"{stem}{number}"))
                .Where(name => !taken.Contains(name))
                .Take(count),
        ];
    }

    /// <summary>Returns the keys that change when a node's machine is replaced, with their values as one-line YAML.</summary>
    public static IReadOnlyList<(string Key, string Value)> ForMachine(
        ClusterSpec spec,
        NodeSpec node,
        string address,
        NodeObservation seen
    )
    {
        var link = MainLink.Choose(seen.Links, address);
        var marks = new HardwareIdentifiers([seen], [.. spec.Nodes.Where(other => other.Name != node.Name)]);
        List<(string, string)> values = [("address", YamlScalars.Write(address)), ("identity", Flow(marks.Identify(seen, address)))];
        if (InstallDiskGuess.Choose(seen.Disks) is { } disk && (marks.Find(disk) ?? SelectByDevice(disk)) is { } mark)
        {
            values.Add(("install", Flow([mark])));
        }

        foreach (var (volume, dataDisk) in DraftDataDisks.Reassign(node, seen, marks))
        {
            var filesystem = node.Disks[volume].Filesystem;
            (string, string)[] options = filesystem == new DataDiskSpec().Filesystem ? [] : [("filesystem", filesystem)];
            values.Add(($"disks.{volume}", Flow([marks.Find(dataDisk)!.Value, .. options])));
        }

        if (seen is { Mode: not NodeMode.Configured, Fingerprint: { } fingerprint })
        {
            values.Add(("maintenanceFingerprint", YamlScalars.Write(fingerprint)));
        }

        if (
            node.Interface is { Name: { } name, Bond: null }
            && link is not null
            && link.Name != name
            && NameFormats.LinkName.IsValid(link.Name)
            && seen.Links.All(other => other.Name != name)
        )
        {
            values.Add(("interface.name", YamlScalars.Write(link.Name)));
            if (node.PrivateInterface is { } second && node.SharesLink(second))
            {
                values.Add(("privateInterface.name", YamlScalars.Write(link.Name)));
            }
        }

        return values;
    }

    private static (string Key, string Value)? SelectByDevice(DiskObservation disk) =>
        MiscFormats.Device.IsValid(disk.Device) ? ("disk", disk.Device) : null;

    private static string Flow(IEnumerable<(string Key, string Value)> pairs) =>
        $"{{{string.Join(", ", pairs.Select(pair => $"{pair.Key}: {YamlScalars.Write(pair.Value)}"))}}}";
}
