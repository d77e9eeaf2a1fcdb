using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Reboots.Effects;

/// <summary>Reboots nodes: control planes and validators one at a time, a few of the other workers together.</summary>
internal sealed class RebootOrder(
    bool otherEntry,
    NodeDrain drain,
    NodeRestarter restarter,
    DesiredState desired,
    IFacts latest,
    RunOptions options
)
{
    public static RebootOrder For(RunContext run, bool otherEntry) =>
        new(otherEntry, NodeDrain.For(run), NodeRestarter.For(run), run.Wanted, run.Facts, run.Options);

    public async Task RunAsync(IReadOnlyList<NodeSpec> nodes, IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (!latest.Cluster.ApiReady && !options.Drain.Skip)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                "nothing was rebooted: the Kubernetes API does not answer, so no node can be drained"
            )
            {
                Expected = "the Kubernetes API is ready",
                Found = latest.Cluster.Gaps.Kubernetes,
                Hint = "'slipway status' shows the control planes; --no-drain reboots nodes with whatever runs on them",
            };
        }

        await drain.CheckAsync(nodes, cancellationToken);
        var chosen = nodes.ToDictionary(node => node.Name);
        foreach (var action in actions.Where(action => chosen[action.Target].Role == NodeRole.ControlPlane))
        {
            await restarter.RestartAsync(chosen[action.Target], action, otherEntry, cancellationToken);
        }

        await MaxUnavailable.ForWorkersAsync(
            actions.Where(action => chosen[action.Target].Role != NodeRole.ControlPlane),
            desired,
            options,
            async (action, token) => await restarter.RestartAsync(chosen[action.Target], action, otherEntry, token),
            cancellationToken
        );
    }
}
