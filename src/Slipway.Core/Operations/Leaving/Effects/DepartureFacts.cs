using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Observes the node that leaves, the control planes and Kubernetes.</summary>
internal sealed class DepartureFacts(
    Departure departure,
    LocalFacts local,
    NodeFacts nodes,
    KubernetesFacts kubernetes,
    NodeWaiter waiter,
    RunOptions options
)
{
    private readonly NodeSpec _node = departure.Node;

    public async Task ObserveAsync(ClusterSpec before, CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(
            before.ControlPlanes.Prepend(_node).DistinctBy(node => node.Name),
            ObservationDepth.Full,
            cancellationToken
        );
        if (departure.Returns || !departure.IsDead)
        {
            await AwaitAnswerAsync(cancellationToken);
        }

        await nodes.ObserveEtcdHealthAsync(before.ControlPlanes, cancellationToken);
        await kubernetes.AwaitAsync(_ => Task.CompletedTask, cancellationToken);
    }

    /// <summary>A machine that an earlier run has wiped may be on its way back, and must not be drained meanwhile.</summary>
    private async Task AwaitAnswerAsync(CancellationToken cancellationToken)
    {
        var isLate = false;
        try
        {
            await waiter.WaitAsync(
                _node,
                "the machine answers on its Talos API",
                options.InstallTimeout,
                seen =>
                {
                    isLate = seen.Failure?.IsLate == true;
                    return DeparturePlanner.IsBlank(seen)
                        || seen
                            is {
                                Mode: NodeMode.Configured,
                                Stage: not (NodeStage.Resetting or NodeStage.Rebooting or NodeStage.ShuttingDown or NodeStage.Upgrading)
                            };
                },
                cancellationToken
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"{_node.Name} ({_node.Address}) does not answer", error)
            {
                Node = _node.Name,
                Expected = error.Expected,
                Found = error.Found,
                Hint =
                    isLate ? $"check the machine's console; {LateAnswer.Hint}"
                    : departure.Returns ? "start the machine, or let another one take its place: 'slipway node replace'"
                    : "start the machine and run the same command again; if it is gone for good, add --dead",
            };
        }
    }
}
