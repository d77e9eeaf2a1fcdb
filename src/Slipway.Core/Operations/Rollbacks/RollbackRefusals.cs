using Slipway.Core.Cilium;
using Slipway.Core.Refusals;

namespace Slipway.Core.Rollbacks;

/// <summary>Applies the refusal rules of 'up' to the state that a rollback would restore.</summary>
internal static class RollbackRefusals
{
    /// <summary>
    /// Finds the reasons to refuse the rollback. Ignores refusals that would apply even if nothing were undone: they come from the current
    /// spec, and a mistake in that spec may be why the operator is rolling back.
    /// </summary>
    public static IReadOnlyList<ChangeRefusal> Find(DesiredState now, ObservedState seen, FormerState former)
    {
        var rotated = now.ActiveNodes.Where(node => BringsCaBack(node, now, seen, former)).Select(node => node.Name).ToList();
        if (rotated.Count > 0)
        {
            return
            [
                new(
                    rotated,
                    "the previous config has a CA that was replaced or removed since, and its key may have leaked",
                    "the CAs of the running cluster",
                    "a previous CA",
                    "undo the change in the spec, and run 'slipway up'"
                ),
            ];
        }

        var unrelated = FindWithoutRollback(now, seen, former);
        if (former.Release is not null && RunningHelm.FindRefusal(seen.Cluster) is { } busy)
        {
            return [busy];
        }

        return [.. FindAll(now, seen, former).Where(refusal => !refusal.AllowsRollback && !Split(refusal).All(unrelated.Contains))];
    }

    private static bool BringsCaBack(NodeSpec node, DesiredState now, ObservedState seen, FormerState former)
    {
        if (!former.Configs.TryGetValue(node.Name, out var config) || seen.Nodes.GetValueOrDefault(node.Name)?.Config is not { } running)
        {
            return false;
        }

        var talos = now.Spec.TalosOf(node);
        return TrustRefusals.BringsCaBack(ConfigCredentials.Read(running, talos), ConfigCredentials.Read(config, talos));
    }

    /// <summary>Finds the refusals that would hold even if the rollback kept the present state.</summary>
    private static HashSet<(string Node, string Message)> FindWithoutRollback(DesiredState now, ObservedState seen, FormerState former)
    {
        var present = new FormerState
        {
            Release = former.Release is null ? null : FindLiveRelease(seen),
            Policies = former.Policies is null
                ? null
                : [.. seen.Cluster.OwnedPolicies.Select(policy => FormerPolicy.Create(policy.Key, policy.Value))],
        };
        var refusals = FindAll(now, seen, present).SelectMany(Split).ToHashSet();

        // Every rollback applies the taints from the nodes' configs, even unchanged configs, so taint refusals are never ignored.
        refusals.ExceptWith(TaintRefusals.Find(RollbackTarget.Create(now, seen, present), seen).SelectMany(Split));
        return refusals;
    }

    private static IReadOnlyList<ChangeRefusal> FindAll(DesiredState now, ObservedState seen, FormerState state)
    {
        var target = RollbackTarget.Create(now, seen, state);
        var cilium = target.Spec.Cilium;

        // 'up' refuses a Cilium downgrade, but a Helm rollback may go back one minor version (docs.cilium.io, "Upgrade Guide"). That case
        // is checked as if the version stayed the same.
        if (FindLiveRelease(seen)?.Version is { } runs && (runs.Major, runs.Minor - 1) == (cilium.Version.Major, cilium.Version.Minor))
        {
            cilium = cilium with { Version = runs };
        }

        var spec = target.Spec with { Cilium = cilium, Nodes = [.. target.Spec.Nodes.Select(node => AsConfigured(node, target))] };
        return ChangeRefusals.Find(target with { Spec = spec }, seen);
    }

    private static FormerRelease? FindLiveRelease(ObservedState seen) =>
        seen.Cluster.RunningRelease is { } release ? new FormerRelease(release.Revision, release.Chart, release.Values) : null;

    /// <summary>
    /// Returns the node with its network taken from the restored config and without data disks, because the spec's values may not match
    /// that config.
    /// </summary>
    private static NodeSpec AsConfigured(NodeSpec node, DesiredState target) =>
        node with
        {
            Disks = new Dictionary<string, DataDiskSpec>(),
            FinalNetwork = NodeNetworkReader.Read(MachineConfigText.ReadShared(target.Configs[node.Name].Reveal()), node.Address),
        };

    private static IEnumerable<(string Node, string Message)> Split(ChangeRefusal refusal) =>
        refusal.Nodes.DefaultIfEmpty("").Select(node => (node, refusal.Message));
}
