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

        var mismatch = NodeIdentityCheck.Mismatches(node, seen).FirstOrDefault();
        return mismatch is null
            ? null
            : new ChangeRefusal(
                [node.Name],
                $"another machine answers at {node.Address}: its {mismatch.Mark} is {mismatch.Found}",
                $"{mismatch.Mark} {mismatch.Expected}",
                mismatch.Found,
                $"find the machine of {node.Name} ('kubectl get nodes -o wide', 'slipway discover') and correct its address in the spec"
            );
    }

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
