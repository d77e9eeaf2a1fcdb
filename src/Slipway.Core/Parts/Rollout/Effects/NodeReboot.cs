using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Reboots a node. Returns when it is on its way down.</summary>
internal sealed class NodeReboot(ITalosFleet fleet, DownRequest request, EffectRecorder effects, RunLog log)
{
    public static NodeReboot For(RunContext run) => new(run.Ports.Fleet, DownRequest.For(run), run.Effects, run.Log);

    /// <param name="before">The node before the reboot.</param>
    /// <param name="step">The step's name in the journal.</param>
    /// <param name="otherEntry">Boots the system from before the last upgrade.</param>
    public Task RunAsync(
        NodeSpec node,
        NodeObservation before,
        string step,
        CancellationToken cancellationToken,
        bool otherEntry = false
    ) =>
        request.SendAsync(
            node,
            before,
            () =>
            {
                log.Report(node, step);
                return effects.StepAsync(node.Name, step, () =>
                    otherEntry
                        ? fleet.Node(node).RollbackAsync(CancellationToken.None)
                        : fleet.Node(node).RebootAsync(CancellationToken.None)
                );
            },
            cancellationToken
        );
}
