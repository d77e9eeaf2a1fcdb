using Slipway.Core.Cilium;
using Slipway.Core.Refusals;

namespace Slipway.Core.Rollbacks;

/// <summary>A former state is a change like any other: it passes the refusals of 'up'.</summary>
internal static class RollbackRefusals
{
    /// <summary>
    /// Leaves out the refusals that would hold if nothing were undone. They are about the spec, which may be just what the operator flees
    /// from.
    /// </summary>
    public static IReadOnlyList<ChangeRefusal> Find(DesiredState now, ObservedState seen, FormerState former)
    {
        if (now.ActiveNodes.Where(BringsCaBack).Select(node => node.Name).ToList() is [_, ..] rotated)
        {
            return
            [
                new(
                    rotated,
                    "the former config has a CA that was replaced or removed since, and its key may have leaked",
                    "the CAs of the running cluster",
                    "a former CA",
                    "undo the change in the spec, and run 'slipway up'"
                ),
            ];
        }

        var live = seen.Cluster.RunningRelease is { } release ? new FormerRelease(release.Revision, release.Chart, release.Values) : null;
        var present = new FormerState
        {
            Release = former.Release is null ? null : live,
            Policies = former.Policies is null
                ? null
                : [.. seen.Cluster.OwnedPolicies.Select(policy => FormerPolicy.Create(policy.Key, policy.Value))],
        };
        var anyway = FindAll(present).SelectMany(Split).ToHashSet();

        // Every rollback gives the Nodes the taints of their configs, also of those that it leaves as they are.
        anyway.ExceptWith(TaintRefusals.Find(RollbackTarget.Create(now, seen, present), seen).SelectMany(Split));
        if (former.Release is not null && RunningHelm.FindRefusal(seen.Cluster) is { } busy)
        {
            return [busy];
        }

        return [.. FindAll(former).Where(refusal => !refusal.AllowsRollback && !Split(refusal).All(anyway.Contains))];

        bool BringsCaBack(NodeSpec node) =>
            former.Configs.TryGetValue(node.Name, out var config)
            && seen.Nodes.GetValueOrDefault(node.Name)?.Config is { } running
            && TrustRefusals.BringsCaBack(
                RunningTrust.Read(running, now.Spec.TalosOf(node)),
                RunningTrust.Read(config, now.Spec.TalosOf(node))
            );

        IReadOnlyList<ChangeRefusal> FindAll(FormerState state)
        {
            var target = RollbackTarget.Create(now, seen, state);
            var cilium = target.Spec.Cilium;

            // Cilium goes back one minor version by helm's rollback, and in no other way (docs.cilium.io, "Upgrade Guide").
            if (live?.Version is { } runs && (runs.Major, runs.Minor - 1) == (cilium.Version.Major, cilium.Version.Minor))
            {
                cilium = cilium with { Version = runs };
            }

            var spec = target.Spec with { Cilium = cilium, Nodes = [.. target.Spec.Nodes.Select(node => AsConfigured(node, target))] };
            return ChangeRefusals.Find(target with { Spec = spec }, seen);
        }
    }

    /// <summary>Disks and network of the spec are not those of the former config.</summary>
    private static NodeSpec AsConfigured(NodeSpec node, DesiredState target) =>
        node with
        {
            Disks = new Dictionary<string, DataDiskSpec>(),
            FinalNetwork = NodeNetworkReader.Read(
                MachineConfigText.Parse("config", target.Configs[node.Name].Reveal(), new List<Diagnostic>()),
                node.Address
            ),
        };

    private static IEnumerable<(string Node, string Message)> Split(ChangeRefusal refusal) =>
        refusal.Nodes.DefaultIfEmpty("").Select(node => (node, refusal.Message));
}
