using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the list of nodes: roles, identities, disks and labels.</summary>
internal static class NodeRules
{
    /// <summary>
    /// etcd needs a majority: an even number of members survives no more failures than one fewer, and two survive less than one.
    /// </summary>
    public static void CheckControlPlaneCount(SpecValue root, SpecFindings findings)
    {
        // A node whose role could not be read would make the count a guess.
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
            // A cluster has an even number after it has lost a control plane. 'up' refuses to create one that way.
            findings.Warning(
                nodes,
                $"{count} nodes are control planes",
                "an odd number: 1, 3 or 5",
                $"etcd with {count} members tolerates no more failures than with {count - 1}; add a control plane"
            );
        }
    }

    /// <summary>No two nodes share a name, an address, a mark of identity, a disk or a static address.</summary>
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
            // Machines of one kind have the same paths.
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

    /// <summary>A volume on the install disk, or two on one disk, would destroy each other.</summary>
    private static IEnumerable<(SpecValue At, string Key)> Disks(SpecValue node, string mark) =>
        One(node.Find("install", mark)).Concat(node.Find("disks")?.Entries.Values.SelectMany(disk => One(disk.Find(mark))) ?? []);

    private static IEnumerable<(SpecValue At, string Key)> One(SpecValue? value, Func<string, string>? normal = null) =>
        value is null or { Text: Placeholders.Disk } ? [] : [(value, normal is null ? value.Text : normal(value.Text))];

    private static IEnumerable<(SpecValue At, string Key)> StaticAddresses(SpecValue node) =>
        SpecNetworks.StaticAddresses(node).Select(entry => (entry.At, $"{entry.Cidr.Address}"));

    private static string Lower(string text) => text.ToLowerInvariant();

    /// <summary>A disk is only ever wiped by a name that no other disk can have.</summary>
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

    /// <summary>A lease passes from machine to machine, so only its marks tell that the one there is the node's.</summary>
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

    /// <summary>Raising talos.version upgrades no node that has a version of its own, as earlier imports wrote for each.</summary>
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

    /// <summary>No worker has a label that Kubernetes lets it not give itself.</summary>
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

    /// <summary>An installer that the spec names is used as it is, whatever secureBoot says.</summary>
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
