using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Restarts a worker's kubelet after etcd was restored.</summary>
internal sealed class KubeletRestart(ITalosFleet fleet, EffectRecorder effects, RunClock clock)
{
    public static KubeletRestart For(RunContext run) => new(run.Ports.Fleet, run.Effects, run.Clock);

    public Task RunAsync(NodeSpec node, PlannedAction action, CancellationToken cancellationToken) =>
        effects.EffectAsync(action, () => RestartKubeletAsync(node, cancellationToken));

    /// <summary>A lost answer does not end the run here: the next one would delete the restored data again.</summary>
    private Task RestartKubeletAsync(NodeSpec node, CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            clock.Options.CheckupTime,
            async token =>
            {
                try
                {
                    await fleet.Node(node).RestartKubeletAsync(token);
                    return null;
                }
                catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
                {
                    return error.Message;
                }
            },
            reason => new SlipwayException(FailureReason.TimedOut, $"{node.Name} ({node.Address}): its kubelet could not be restarted")
            {
                Node = node.Name,
                Found = reason,
                Hint =
                    $"etcd runs with the data of the snapshot; when the node answers, run 'slipway service {node.Name} --restart kubelet'",
            },
            cancellationToken
        );
}
