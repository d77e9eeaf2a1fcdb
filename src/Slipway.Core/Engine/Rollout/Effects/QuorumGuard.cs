using Slipway.Core.Reporting;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// No control plane goes down while another is away: since 1.13 Talos does not look after that itself. A cluster without
/// etcd members has nothing to lose, and one with a single member has no other way.
/// </summary>
internal sealed class QuorumGuard(NodeFacts nodeFacts, ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    public static QuorumGuard For(RunContext run) => new(NodeFacts.For(run), run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>
    /// Whether etcd runs on the node, well or not. Talos withdraws the member id while etcd is slow or has no quorum
    /// (controllers/etcd/member.go), so without one the service is asked.
    /// </summary>
    public async Task<bool> RunsEtcdAsync(NodeSpec node, CancellationToken cancellationToken) =>
        node.Role == NodeRole.ControlPlane
        && (
            latest.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is not null
            || (await fleet.Node(node).ServicesAsync(cancellationToken)).Any(service => service.IsRunningEtcd)
        );

    /// <summary>Returns when every other member is up; refuses when that does not come true in time.</summary>
    /// <exception cref="SlipwayException">Unsafe.</exception>
    public Task AwaitAsync(NodeSpec node, CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            clock.Options.EtcdTimeout,
            async token =>
            {
                var reason = await ReasonAsync(node, token);
                if (reason is not null && StaysAtTwoMembers())
                {
                    throw Refuse(node, reason, SuggestThirdMember());
                }

                if (reason is not null && FindMissing() is { State: not NodeState.Unknown } missing)
                {
                    throw Refuse(node, missing.Problem!, missing.Advice!.Step);
                }

                if (reason is not null)
                {
                    log.ReportWait(node, "waiting for the other control planes", clock.Options.EtcdTimeout, reason + WayOut());
                }

                return reason;
            },
            reason => Refuse(node, reason, SuggestAfterTimeout()),
            cancellationToken
        );

    /// <summary>After a node has come back: returns when its etcd has caught up with the others.</summary>
    /// <exception cref="SlipwayException">TimedOut: it does not.</exception>
    public Task AwaitReturnAsync(NodeSpec node, CancellationToken cancellationToken) =>
        latest.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is null
            ? Task.CompletedTask
            : clock.WaitUntilAsync(
                $"the etcd of {node.Name} has caught up",
                clock.Options.EtcdTimeout,
                async token =>
                {
                    await nodeFacts.ObserveEtcdAsync(desired.ActiveControlPlanes, token);
                    return latest.Cluster.Etcd is { Count: > 0 }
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

    private static SlipwayException Refuse(NodeSpec node, string reason, NextStep step) =>
        new(FailureReason.Unsafe, $"{node.Name} ({node.Address}) was not rebooted, because etcd could lose quorum")
        {
            Node = node.Name,
            Expected = "every other control plane is a running member of etcd",
            Found = reason,
            Step = step.After("this node was not changed"),
        };

    /// <summary>True when waiting brings no third member: every other control plane, if there is one, is still blank.</summary>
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

    private string WayOut() => FindMissing() is { } missing ? $"; {missing.Fix}" : "";

    private NodeCondition? FindMissing() =>
        NodeCondition
            .DecideAll(desired.Spec, desired.Spec.ControlPlanes, latest.Snapshot())
            .FirstOrDefault(condition => condition is { IsAway: true, CanBeSpared: true });

    /// <summary>Why not; null when the node may go down.</summary>
    private async Task<string?> ReasonAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var controlPlanes = desired.Spec.ControlPlanes.ToList();
        await nodeFacts.ObserveAsync(controlPlanes, ObservationDepth.Full, cancellationToken);
        await nodeFacts.ObserveEtcdAsync(controlPlanes, cancellationToken);
        var seen = latest.Snapshot();
        return seen.Cluster.Etcd is { Count: > 0 } ? QuorumRule.FindForReboot(controlPlanes, seen, node)
            : seen.Nodes.Values.Any(other => other.EtcdMemberId is not null)
            || seen.Local.Bootstrap is { Confirmed: true }
            || await RunsEtcdAsync(node, cancellationToken)
                ? "no control plane lists etcd's members"
            : null;
    }
}
