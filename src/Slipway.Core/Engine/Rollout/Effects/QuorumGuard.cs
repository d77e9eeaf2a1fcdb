using Slipway.Core.Reporting;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Prevents a control plane from going down while another one is down. Talos no longer checks this from 1.13 on. There are two exceptions:
/// a cluster without etcd members has no quorum to lose, and a single member cannot reboot without an outage.
/// </summary>
internal sealed class QuorumGuard(NodeFacts nodeFacts, ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    public static QuorumGuard For(RunContext run) => new(NodeFacts.For(run), run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>
    /// True if etcd is running on the node, healthy or not. Talos withdraws the member ID while etcd is slow or has no quorum
    /// (controllers/etcd/member.go), so the service state is checked if there is no ID.
    /// </summary>
    public async Task<bool> RunsEtcdAsync(NodeSpec node, CancellationToken cancellationToken) =>
        node.Role == NodeRole.ControlPlane
        && (
            latest.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is not null
            || (await fleet.Node(node).ServicesAsync(cancellationToken)).Any(service => service.IsRunningEtcd)
        );

    /// <summary>Waits until every other etcd member is up, and refuses the reboot on a timeout.</summary>
    /// <exception cref="SlipwayException">Unsafe: etcd could lose its quorum.</exception>
    public Task AwaitAsync(NodeSpec node, CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            clock.Options.EtcdTimeout,
            token => FindReasonToWaitAsync(node, token),
            reason => Refuse(node, reason, SuggestAfterTimeout()),
            cancellationToken
        );

    /// <summary>Waits until the etcd member of a rebooted node has caught up with the others.</summary>
    /// <exception cref="SlipwayException">TimedOut: the member did not catch up in time.</exception>
    public Task AwaitReturnAsync(NodeSpec node, CancellationToken cancellationToken) =>
        latest.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is null
            ? Task.CompletedTask
            : clock.WaitUntilAsync(
                $"the etcd of {node.Name} has caught up",
                clock.Options.EtcdTimeout,
                async token =>
                {
                    await nodeFacts.ObserveEtcdAsync(desired.ActiveControlPlanes, token);
                    return latest.Cluster.HasEtcdMembers
                        ? QuorumRule.FindUnwell(desired.ActiveControlPlanes, latest.Snapshot())
                        : "no control plane lists etcd's members";
                },
                reason => new SlipwayException(FailureReason.TimedOut, $"{node.Name} ({node.Address}) is back, but etcd is not whole")
                {
                    Node = node.Name,
                    Expected = "every member of etcd follows the same leader",
                    Found = reason,
                    Step = NextStep.Retry(
                        $"no other control plane was changed; look at 'talosctl -n {node.Address} logs etcd', then run the "
                            + "same command again"
                    ),
                },
                cancellationToken
            );

    /// <summary>Returns why the node must wait, or null if it may go down. Throws if waiting cannot help.</summary>
    private async Task<string?> FindReasonToWaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (await FindQuorumRiskAsync(node, cancellationToken) is not { } reason)
        {
            return null;
        }

        if (StaysAtTwoMembers())
        {
            throw Refuse(node, reason, SuggestThirdMember());
        }

        if (FindMissing() is { State: not NodeState.Unknown } missing)
        {
            throw Refuse(node, missing.Problem!, missing.Advice!.Step);
        }

        log.ReportWait(node, "waiting for the other control planes", clock.Options.EtcdTimeout, reason + DescribeFix());
        return reason;
    }

    private static SlipwayException Refuse(NodeSpec node, string reason, NextStep step) =>
        new(FailureReason.Unsafe, $"{node.Name} ({node.Address}) was not rebooted, because etcd could lose quorum")
        {
            Node = node.Name,
            Expected = "every other control plane is a running member of etcd",
            Found = reason,
            Step = step.After("this node was not changed"),
        };

    /// <summary>True if etcd has two members and waiting cannot add a third, because any other control plane is still blank.</summary>
    private bool StaysAtTwoMembers() =>
        latest.Cluster.Etcd is { Count: 2 } && desired.Spec.ControlPlanes.Count(node => !latest.Nodes[node.Name].IsBlank) == 2;

    private NextStep SuggestThirdMember() =>
        desired.Spec.ControlPlanes.FirstOrDefault(node => latest.Nodes[node.Name].IsBlank) is { } blank
            ? NodeCondition.Decide(desired, blank, latest.Snapshot()).Advice!.Step.After($"first install {blank.Name}")
            : QuorumRule.AddThird;

    private NextStep SuggestAfterTimeout()
    {
        const string Text = "bring back the other control planes, then run the same command to continue";
        var step = FindMissing()?.Advice?.Step
            ?? Leftovers.FindMemberStep(desired.Spec, latest.Cluster)
            ?? new("see their state with", AdvisedCommand.Status);
        return step.After(Text);
    }

    private string DescribeFix() => FindMissing() is { } missing ? $"; {missing.Fix}" : "";

    private NodeCondition? FindMissing() =>
        NodeCondition
            .DecideAll(desired.Spec, desired.Spec.ControlPlanes, latest.Snapshot())
            .FirstOrDefault(condition => condition is { IsAway: true, CanBeSpared: true });

    /// <summary>Observes etcd, and returns why the node must stay up, or null if it may go down.</summary>
    private async Task<string?> FindQuorumRiskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var controlPlanes = desired.Spec.ControlPlanes.ToList();
        await nodeFacts.ObserveAsync(controlPlanes, ObservationDepth.Full, cancellationToken);
        await nodeFacts.ObserveEtcdAsync(controlPlanes, cancellationToken);
        var seen = latest.Snapshot();
        if (seen.Cluster.HasEtcdMembers)
        {
            return QuorumRule.FindForReboot(controlPlanes, seen, node);
        }

        var hasEtcd =
            seen.Nodes.Values.Any(other => other.EtcdMemberId is not null)
            || seen.Local.Bootstrap is { Confirmed: true }
            || await RunsEtcdAsync(node, cancellationToken);
        return hasEtcd ? "no control plane lists etcd's members" : null;
    }
}
