using Slipway.Core.Configs;

namespace Slipway.Core.Reboots;

/// <summary>Plans reboots that an operator asks for: control planes first, then workers, in the order of the spec.</summary>
internal static class RebootPlanner
{
    public const string Phase = "reboot";

    /// <param name="entry">The boot entry to boot; null for the current entry.</param>
    public static IReadOnlyList<PlannedAction> Plan(
        IReadOnlyCollection<string> nodes,
        OtherBootEntry? entry,
        bool drains,
        DesiredState desired,
        ObservedState observed
    ) =>
        [
            .. desired
                .ActiveNodes.Where(node => nodes.Contains(node.Name))
                .OrderBy(node => node.Role)
                .Select(node => new PlannedAction
                {
                    Target = node.Name,
                    Kind = ActionKind.Execute,
                    Cost = ActionCost.Reboot,
                    Disks = PendingVolumes.FindDisksAtBoot(node, observed.Nodes.GetValueOrDefault(node.Name)),
                    Summary = (entry, drains) switch
                    {
                        (null, true) => "drain and reboot",
                        (null, false) => "reboot without a drain",
                        ({ } other, true) => $"drain, and boot {other.Describe()}",
                        ({ } other, false) => $"boot {other.Describe()} without a drain",
                    },
                    Consequences = [.. Consequences(node, entry, drains, observed)],
                }),
        ];

    private static IEnumerable<string> Consequences(NodeSpec node, OtherBootEntry? entry, bool drains, ObservedState observed)
    {
        var seen = observed.Nodes.GetValueOrDefault(node.Name);
        if (ValidatorNodes.Contains(node))
        {
            yield return "its validator is down until the node is back";
        }

        if (entry is null && node.RebootMode == RebootMode.Powercycle)
        {
            yield return "restarts through its firmware (power cycle)";
        }

        if (entry is null)
        {
            foreach (var consequence in DefaultBootEntry.DescribeReboot(seen, observed.Local))
            {
                yield return consequence;
            }
        }
        else if (entry.IsRunning)
        {
            yield return "the running system becomes the default boot entry again";
        }
        else
        {
            yield return $"its machine config stays as it is; the node leaves Talos {seen?.Talos?.ToString() ?? "(unknown)"}, and the same "
                + "command brings that back";
            if (entry.Talos is null)
            {
                yield return "Slipway knows of no upgrade of this node. If there was none, it has no other system, and will refuse"
                    + (drains ? " after its pods are evicted" : "");
            }

            if (seen is not null && BootRollback.HasOlderEtcd(node, seen, entry) is null)
            {
                yield return "the other system is unknown: the etcd of an older minor version of Talos may not start on the node's data";
            }
        }
    }
}

/// <summary>The system that a node kept from before its last upgrade.</summary>
/// <param name="Talos">The system's Talos version; null if unknown.</param>
internal sealed record OtherBootEntry(ReleaseVersion? Talos)
{
    /// <summary>The system as described in the node's record of its last upgrade; null if there is no such record.</summary>
    public BootedSystem? System { get; init; }

    /// <summary>True if the other boot entry is the system that is running now, because the node did not boot its default entry.</summary>
    public bool IsRunning { get; init; }

    public string Describe() => Talos is null ? "the system of its other boot entry" : $"Talos {Talos} again";
}
