using Slipway.Core.Configs;
using Slipway.Core.Daemon;
using Slipway.Core.Etcd;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Refusals;

namespace Slipway.Core.Planning;

/// <summary>
/// Finds the work that needs a control plane which the cluster lacks; all other work goes on. While a member of etcd is missing, no control
/// plane changes. While there are only two, none reboots. 'up', 'plan' and the daemon all ask here.
/// </summary>
internal static class DeferralRule
{
    /// <returns>Null when none of the actions has to wait.</returns>
    public static Deferral? Find(DesiredState desired, ObservedState observed, IReadOnlyList<PlannedAction> actions)
    {
        if (observed.Cluster.Etcd is not { Count: > 1 } members)
        {
            return null;
        }

        var all = desired.Spec.ControlPlanes.ToList();
        var missing = NodeCondition
            .DecideAll(desired.Spec, all, observed)
            .Where(condition => condition is { IsMissing: true, IsAway: true })
            .ToList();
        var ofMachines = actions.Where(action => action.Node is not null && SpecParts.Find(action) == action.Node).ToList();
        var ofControlPlanes = ofMachines.FindAll(action => all.Exists(node => node.Name == action.Node));
        if (missing.Find(condition => members.Any(member => member.IsOn(condition.Node))) is { } away)
        {
            return Defer(
                // The missing member may be the endpoint, so a move away from it must not wait for it.
                ofControlPlanes.Where(action => !EndpointChanges.IsOnlyMove(action)),
                away.IsSilent ? FailureReason.Unreachable : FailureReason.Unsafe,
                away.IsSilent ? $"the control plane {away.Node.Name} does not answer" : away.Problem!,
                away.Advice!.Step.After("run 'slipway up' again when it is back")
            );
        }

        var reboots = ofControlPlanes.Where(action => action.Cost is ActionCost.Reboot or ActionCost.Upgrade);
        var third = missing.Find(condition => condition.State == NodeState.Wiped)?.Advice?.Step ?? QuorumRule.AddThird;
        return all.Count - missing.Count == 2
            ? Defer(reboots, FailureReason.Unsafe, "etcd loses its quorum when one of two control planes reboots", third)
            : null;

        Deferral? Defer(IEnumerable<PlannedAction> waiting, FailureReason reason, string cause, NextStep step)
        {
            var nodes = waiting.Select(action => action.Target).Distinct().ToList();
            var upgrades = ofMachines.FindAll(action => action.Phase == PhaseIds.Kubernetes);
            if (upgrades.Exists(action => nodes.Contains(action.Target) && KubernetesStep.ApiServers.Contains(action)))
            {
                // No part of Kubernetes may be newer than an API server, and a node's config names the version.
                var followers = upgrades.Concat(ofMachines.Where(action => action.Cost == ActionCost.Install));
                nodes = [.. nodes.Union(followers.Select(action => action.Target))];
            }

            return nodes.Count == 0 ? null : new(nodes, reason, cause, step);
        }
    }

    /// <summary>Cilium changes on all nodes at once, and may rely on their new configs, such as on a port in the firewall.</summary>
    public static ChangeRefusal? FindRefusal(Deferral deferral, IReadOnlyList<PlannedAction> actions) =>
        actions.Any(action => action.Phase == PhaseIds.Cilium && action.Risks.HasFlag(Risks.Network))
            ? new(
                [],
                $"Cilium's network settings change after the nodes, and {deferral}",
                "all nodes change",
                deferral.Cause,
                deferral.Step
            )
            : null;

    public static string Warning(Deferral deferral, IReadOnlyList<PlannedAction> actions) =>
        FindRefusal(deferral, actions) is { } refusal
            ? $"'slipway up' refuses this plan: {refusal}; {refusal.Hint}"
            : $"{deferral}; {deferral.Step}";
}
