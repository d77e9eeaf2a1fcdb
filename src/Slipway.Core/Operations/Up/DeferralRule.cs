using Slipway.Core.Configs;
using Slipway.Core.Daemon;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Refusals;

namespace Slipway.Core.Planning;

/// <summary>
/// Defers the changes that would endanger etcd's quorum, and lets all others proceed. While an etcd member is missing, no control plane is
/// changed, except to move the endpoint. While there are only two control planes, neither is rebooted. 'up', 'plan' and the daemon share
/// this rule.
/// </summary>
internal static class DeferralRule
{
    /// <returns>Null if no action has to be deferred.</returns>
    public static Deferral? Find(DesiredState desired, ObservedState observed, IReadOnlyList<PlannedAction> actions)
    {
        if (observed.Cluster.Etcd is not { Count: > 1 } members)
        {
            return null;
        }

        var controlPlanes = desired.Spec.ControlPlanes.ToList();
        var missing = NodeCondition
            .DecideAll(desired.Spec, controlPlanes, observed)
            .Where(condition => condition is { IsMissing: true, IsAway: true })
            .ToList();
        var nodeChanges = actions.Where(IsNodeChange).ToList();
        var controlPlaneChanges = nodeChanges.FindAll(action => controlPlanes.Exists(node => node.Name == action.Node));
        if (missing.Find(condition => members.Any(member => member.IsOn(condition.Node))) is { } missingMember)
        {
            // The missing member may be the cluster endpoint, so moving the endpoint must not wait for that member.
            var blocked = controlPlaneChanges.Where(action => !EndpointChanges.IsOnlyMove(action));
            return DeferUntilBack(missingMember, ListDeferredNodes(blocked, nodeChanges));
        }

        if (controlPlanes.Count - missing.Count == 2)
        {
            var reboots = controlPlaneChanges.Where(action => action.Cost is ActionCost.Reboot or ActionCost.Upgrade);
            return DeferUntilThirdJoins(missing, ListDeferredNodes(reboots, nodeChanges));
        }

        return null;
    }

    /// <summary>
    /// Refuses a change to Cilium's network settings while nodes are deferred. Cilium changes on all nodes at once and may depend on their
    /// new machine configs, for example on an open firewall port. Replacing another CNI also needs a reboot of every node.
    /// </summary>
    public static ChangeRefusal? FindRefusal(Deferral deferral, IReadOnlyList<PlannedAction> actions)
    {
        if (actions.Any(action => action.Phase == PhaseIds.Cni))
        {
            return Refuse("the new pod network only works after the nodes have rebooted");
        }

        var changesNetwork = actions.Any(action => action.Phase == PhaseIds.Cilium && action.Risks.HasFlag(Risks.Network));
        return changesNetwork ? Refuse("Cilium's network settings change after the nodes") : null;

        ChangeRefusal Refuse(string reason) => new([], $"{reason}, and {deferral}", "all nodes change", deferral.Cause, deferral.Step);
    }

    public static string Warning(Deferral deferral, IReadOnlyList<PlannedAction> actions)
    {
        if (FindRefusal(deferral, actions) is { } refusal)
        {
            return $"{PlanWarning.RefusalPrefix}{refusal}; {refusal.Hint}";
        }

        var hasCommand = deferral.Step.Options.Any(option => option.Command is not null);
        return hasCommand ? $"{deferral}; {SkippedNodes.SeeFix}" : $"{deferral}; {deferral.Step}";
    }

    private static bool IsNodeChange(PlannedAction action) =>
        action.Node is not null && (SpecParts.Find(action) == action.Node || action.Phase == PhaseIds.OldRules);

    private static Deferral? DeferUntilBack(NodeCondition member, List<string> nodes)
    {
        if (nodes.Count == 0)
        {
            return null;
        }

        var step = member.Advice!.Step.After("run 'slipway up' again when it is back");
        return member.IsSilent
            ? new(nodes, FailureReason.Unreachable, $"the control plane {member.Node.Name} does not respond", step)
            : new(nodes, FailureReason.Unsafe, member.Problem!, step);
    }

    private static Deferral? DeferUntilThirdJoins(List<NodeCondition> missing, List<string> nodes)
    {
        if (nodes.Count == 0)
        {
            return null;
        }

        var step = missing.Find(condition => condition.State == NodeState.Wiped)?.Advice?.Step ?? QuorumRule.AddThird;
        return new(nodes, FailureReason.Unsafe, "etcd loses its quorum when one of two control planes reboots", step);
    }

    /// <summary>Lists the nodes of the blocked actions, and the nodes whose changes depend on those actions.</summary>
    private static List<string> ListDeferredNodes(IEnumerable<PlannedAction> blocked, List<PlannedAction> nodeChanges)
    {
        var nodes = blocked.Select(action => action.Target).Distinct().ToList();
        var upgrades = nodeChanges.FindAll(action => action.Phase == PhaseIds.Kubernetes);
        var blocksApiServerUpgrade = upgrades.Exists(action => nodes.Contains(action.Target) && KubernetesStep.ApiServers.Contains(action));
        if (!blocksApiServerUpgrade)
        {
            return nodes;
        }

        // No Kubernetes component may be newer than an API server, and a node that is installed now would get the new version.
        var dependents = upgrades.Concat(nodeChanges.Where(action => action.Cost == ActionCost.Install));
        return [.. nodes.Union(dependents.Select(action => action.Target))];
    }
}
