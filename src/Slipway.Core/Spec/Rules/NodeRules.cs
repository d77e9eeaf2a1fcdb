using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the list of nodes: roles, identities, disks and labels.</summary>
internal static class NodeRules
{
    /// <summary>
    /// Checks for an odd number of control planes. etcd needs a majority, so an even number of members tolerates no more failures than one
    /// member fewer, and two members are less reliable than one.
    /// </summary>
    public static void CheckControlPlaneCount(SpecValue root, SpecFindings findings)
    {
        // The count is unreliable if a node's role could not be read.
        if (root.Find("nodes") is not { IsWhole: true } nodes || nodes.Items.Any(node => node.Find("role") is null))
        {
            return;
        }

        var count = nodes.Items.Count(node => node.TextOf("role") == "controlplane");
        if (count == 0)
        {
            findings.Error(
                nodes,
                "no node is a control plane",
                "an odd number: 1, 3 or 5",
                "set 'role: controlplane' for one or three nodes"
            );
        }
        else if (count % 2 == 0)
        {
            // This is only a warning, because a running cluster may have lost a control plane. 'up' refuses to create a cluster with an
            // even number of control planes.
            findings.Warning(
                nodes,
                $"{count} nodes are control planes",
                "an odd number: 1, 3 or 5",
                $"etcd with {count} members tolerates no more failures than with {count - 1}; add a control plane"
            );
        }
    }

    /// <summary>Checks that no two nodes share a name, an address, a hardware identifier, a disk or a static address.</summary>
    public static void CheckUnique(SpecValue root, SpecFindings findings)
    {
        var nodes = root.ItemsOf("nodes");
        Unique(nodes, findings, "name", node => One(node.Find("name")));
        Unique(nodes, findings, "address", node =>
            One(node.Find("address"), text => $"{IpText.Canonical(text)} port {node.IntegerOf("port") ?? 50000}")
        );
        Unique(nodes, findings, "identity", node => One(node.Find("identity", "uuid"), Lower));
        Unique(nodes, findings, "identity", node => One(node.Find("identity", "mac"), Lower));
        Unique(nodes, findings, "identity", node => One(node.Find("identity", "serial")));
        Unique(nodes, findings, "disk", node => Disks(node, "serial"));
        Unique(nodes, findings, "disk", node => Disks(node, "wwid"));
        foreach (var node in nodes)
        {
            // Disk paths must be unique only within a node, because identical machines have the same paths.
            Unique([node], findings, "disk", own => Disks(own, "disk"));
        }

        Unique(nodes, findings, "fingerprint", node => One(node.Find("maintenanceFingerprint")));
        Unique(nodes, findings, "static address", StaticAddresses);
    }

    private static void Unique(
        IEnumerable<SpecValue> nodes,
        SpecFindings findings,
        string what,
        Func<SpecValue, IEnumerable<(SpecValue At, string Key)>> keys
    )
    {
        var seen = new Dictionary<string, (SpecValue At, SpecValue Node)>(StringComparer.Ordinal);
        foreach (var node in nodes)
        {
            foreach (var (at, key) in keys(node))
            {
                if (seen.TryAdd(key, (at, node)))
                {
                    continue;
                }

                var (first, owner) = seen[key];
                var whose =
                    owner == node ? "the same node"
                    : owner.TextOf("name") is { } name ? $"node {name}"
                    : owner.Path;
                findings.Error(at, $"{what} '{key}' is also used by {whose} (line {first.Line})", Expected(what, owner == node));
            }
        }
    }

    private static string Expected(string what, bool isSameNode) => isSameNode ? $"another {what}" : $"a different {what} for each node";

    /// <summary>
    /// Lists the node's install disk and data disks by one identifier. Two uses of the same disk would destroy each other's data.
    /// </summary>
    private static IEnumerable<(SpecValue At, string Key)> Disks(SpecValue node, string mark) =>
        One(node.Find("install", mark)).Concat(node.Find("disks")?.Entries.Values.SelectMany(disk => One(disk.Find(mark))) ?? []);

    private static IEnumerable<(SpecValue At, string Key)> One(SpecValue? value, Func<string, string>? normal = null) =>
        value is null or { Text: Placeholders.Disk } ? [] : [(value, normal is null ? value.Text : normal(value.Text))];

    private static IEnumerable<(SpecValue At, string Key)> StaticAddresses(SpecValue node) =>
        SpecNetworks.StaticAddresses(node).Select(entry => (entry.At, $"{entry.Cidr.Address}"));

    private static string Lower(string text) => text.ToLowerInvariant();

    /// <summary>Checks that a disk to be wiped is selected by an identifier that no other disk can have.</summary>
    public static void CheckWipe(SpecValue root, SpecFindings findings)
    {
        foreach (var install in root.ItemsOf("nodes").Select(node => node.Find("install")).OfType<SpecValue>())
        {
            if (
                install.BooleanOf("wipe") is true
                && install.TextOf("disk")?.StartsWith(DiskMark.LinksById, StringComparison.Ordinal) is false
                && install.Find("serial") is null
                && install.Find("wwid") is null
            )
            {
                findings.Error(
                    install.Find("wipe")!,
                    $"would wipe {install.TextOf("disk")}, but after a reboot this name may belong to another disk",
                    "serial or wwid with wipe",
                    "'slipway init' shows the serial and WWID of each disk"
                );
            }
        }
    }

    /// <summary>
    /// Checks that a node with a maintenanceAddress has a hardware identifier, because DHCP may give that address to another machine.
    /// </summary>
    public static void CheckMaintenanceAddress(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            var hasMarks = node.Find("identity")?.Entries.Count > 0 || node.Find("install", "disk") is null;
            if (!hasMarks && node.Find("maintenanceAddress") is { } lease)
            {
                findings.Error(
                    lease,
                    $"DHCP may give {lease.Text} to another machine, and Slipway could not tell the two machines apart",
                    "a hardware identity, or an install disk selected by serial or wwid",
                    $"add the identity that 'slipway init --nodes {lease.Text}' prints"
                );
            }
        }
    }

    /// <summary>
    /// Warns if every node overrides talos.version with an older version, so that raising it upgrades nothing. Earlier releases of 'import'
    /// wrote a version for each node.
    /// </summary>
    public static void CheckOwnVersions(SpecValue root, SpecFindings findings)
    {
        var own = root.ItemsOf("nodes").Select(node => node.TextOf("talos", "version")).ToList();
        if (
            root.Find("talos", "version") is { } shared
            && own.Count > 0
            && own.TrueForAll(version => version is not null && ReleaseVersion.Parse(version) < ReleaseVersion.Parse(shared.Text))
        )
        {
            findings.Warning(
                shared,
                $"no node gets Talos {shared.Text}: each has its own talos.version ({string.Join(", ", own.Distinct())})",
                hint: "remove talos.version from the nodes that you want to upgrade"
            );
        }
    }

    /// <summary>Checks that no worker has a label that Kubernetes forbids a node to set on itself.</summary>
    public static void CheckLabels(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes").Where(node => node.TextOf("role") == "worker"))
        {
            foreach (var (key, value) in node.Find("labels")?.Entries.Where(label => NodeRestriction.Forbids(label.Key)) ?? [])
            {
                findings.Error(value, NodeRestriction.Message(key), NodeRestriction.Expected, NodeRestriction.Hint);
            }
        }
    }

    /// <summary>Warns if secureBoot is set but the spec names an unsigned installer, which Slipway would use unchanged.</summary>
    public static void CheckSecureBoot(SpecValue root, SpecFindings findings)
    {
        var installers =
            from node in root.ItemsOf("nodes")
            where (node.BooleanOf("talos", "secureBoot") ?? root.BooleanOf("talos", "secureBoot")) is true
            select node.Find("talos", "installer")
                ?? ProfileRules.FindProfile(root, node)?.Find("installer")
                ?? root.Find("talos", "installer");
        foreach (var installer in installers.OfType<SpecValue>().Distinct().Where(installer => NodeImage.IsUnsigned(installer.Text)))
        {
            findings.Warning(
                installer,
                "secureBoot is set, but this installer is not signed: a machine with Secure Boot would not start after the install",
                "an installer for Secure Boot",
                "remove 'installer' to get the image factory's signed one"
            );
        }
    }
}
