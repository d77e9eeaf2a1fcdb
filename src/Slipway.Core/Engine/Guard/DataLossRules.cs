using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;

namespace Slipway.Core.Guard;

/// <summary>
/// Reasons not to destroy data. A plan is refused by them, and <see cref="Effects.DataGuard"/> applies them again at the last moment.
/// </summary>
internal static class DataLossRules
{
    private const string NewPlan = "run the same command again, and read its new plan before you approve it";

    /// <summary>Null when the machine is the node.</summary>
    /// <param name="spec">Its other nodes are not to be hit. A node that it lacks has no marks, and its role is a guess.</param>
    public static ChangeRefusal? FindOtherMachine(ClusterSpec spec, NodeSpec node, NodeObservation? seen)
    {
        if (seen is null or { Mode: NodeMode.Unreachable })
        {
            return null;
        }

        var isKnown = spec.Nodes.Any(known => known.Name == node.Name);
        var mismatch =
            (isKnown && NodeIdentityCheck.Mismatches(node, seen) is [var first, ..] ? first : null)
            ?? (IsCalledOtherwise(node, seen) ? new IdentityMismatch("hostname", node.Name, seen.Hostname!) : null);
        if (mismatch is not null)
        {
            return Refuse($"another machine answers at {node.Address}: its {mismatch.Mark} is {mismatch.Found}", mismatch);
        }

        // A node that was renamed in the spec still goes by its old name, and leaves by that one.
        if ((isKnown || seen.Hostname is null) && FindOwner(spec, node, seen) is { } owner)
        {
            return Refuse($"the machine at {node.Address} has the identity of {owner.Name}", new("identity of", node.Name, owner.Name));
        }

        return seen is { Mode: NodeMode.Configured, Hostname: null } && node.Identity.IsEmpty
            ? Refuse($"the machine at {node.Address} does not tell its name, and the spec has no identity for it", new("hostname", node.Name, "nothing"))
            : null;

        ChangeRefusal Refuse(string message, IdentityMismatch mark) =>
            new(
                [node.Name],
                message,
                $"{mark.Mark} {mark.Expected}",
                mark.Found,
                "the spec may be out of date: compare its names and addresses with 'kubectl get nodes -o wide'. If the machine of "
                    + $"{node.Name} is gone for good, delete {node.Name} in the spec; 'slipway node remove {node.Name}' then spares a "
                    + "machine of another name"
            );
    }

    /// <summary>Whether a running machine says that it is another node. Addresses are reused, and a spec needs no identity.</summary>
    public static bool IsCalledOtherwise(NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured, Hostname: { } hostname } && !node.Name.Equals(hostname, StringComparison.OrdinalIgnoreCase);

    /// <summary>The other node of the spec whose identity the machine has.</summary>
    public static NodeSpec? FindOwner(ClusterSpec spec, NodeSpec node, NodeObservation seen) =>
        // Cheap boards share UUIDs and serial numbers, so a node's own marks go first.
        node.Identity.IsEmpty
            ? spec.Nodes.FirstOrDefault(other =>
                other.Name != node.Name
                && !other.Identity.IsEmpty
                && NodeIdentityCheck.Mismatches(other, seen with { MachineType = null }).Count == 0
            )
            : null;

    /// <summary>Null when the machine is the one that the plan saw, or the plan saw none.</summary>
    public static ChangeRefusal? FindOtherThanPlanned(PlannedAction planned, NodeObservation seen)
    {
        if (planned.Machine is not { } then)
        {
            return null;
        }

        var now = PlannedMachine.From(seen);
        return Compare("UUID", then.Uuid, now?.Uuid)
            ?? Compare("serial number", then.Serial, now?.Serial)
            ?? Compare("system disk", then.SystemDisk, now?.SystemDisk)
            // A node leaves etcd before it is wiped.
            ?? (now?.EtcdMemberId is { } member ? Compare("member of etcd", then.EtcdMemberId, member) : null);

        ChangeRefusal? Compare(string mark, string? expected, string? found) =>
            expected is null || expected == found ? null : Changed(planned, mark, expected, found ?? "unknown");
    }

    /// <summary>Null when the plan shows every disk that loses data, with all that it holds.</summary>
    /// <param name="disks">The same action's disks, from what is seen now.</param>
    public static ChangeRefusal? FindUnplannedLoss(PlannedAction planned, IEnumerable<PlannedDisk> disks) =>
        disks
            .Where(now => now.Lost is not null && planned.Disks?.Any(then => then.Lost is not null && Covers(then, now)) != true)
            .Select(now => new ChangeRefusal(
                [planned.Target],
                $"{now.Device} (serial {now.Serial ?? "unknown"}) would lose data that the approved plan does not show",
                "the disks as the plan shows them",
                $"{now.Device}: {(now.Holds is { Length: > 0 } ? now.Holds : now.Lost)}",
                NewPlan
            ))
            .FirstOrDefault();

    public static ChangeRefusal Changed(PlannedAction planned, string mark, string expected, string found) =>
        new([planned.Target], $"the machine has changed since the plan was made: its {mark} is {found}", $"{mark} {expected}", found, NewPlan);

    private static bool Covers(PlannedDisk then, PlannedDisk now) =>
        then.IsSame(now) && (now.Holds is null ? then.Holds is null : !PlannedDisk.Labels(now.Holds).Except(PlannedDisk.Labels(then.Holds)).Any());
}
