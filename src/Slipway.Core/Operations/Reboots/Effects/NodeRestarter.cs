using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Reboots.Effects;

/// <summary>Takes one node down and stays with it until it serves again.</summary>
internal sealed class NodeRestarter(
    SettledNode settled,
    NodeDrain drain,
    DrainedReboot drained,
    NodeReboot reboot,
    NodeWaiter waiter,
    EffectRecorder effects,
    RunOptions options
)
{
    public static NodeRestarter For(RunContext run) =>
        new(
            SettledNode.For(run),
            NodeDrain.For(run),
            DrainedReboot.For(run),
            NodeReboot.For(run),
            NodeWaiter.For(run),
            run.Effects,
            run.Options
        );

    /// <param name="otherEntry">Boots the system from before the last upgrade.</param>
    public async Task RestartAsync(NodeSpec node, PlannedAction action, bool otherEntry, CancellationToken cancellationToken)
    {
        var before = await settled.ReachAsync(node, cancellationToken);
        await effects.EffectAsync(action, async () =>
        {
            await drained.RunAsync(
                node,
                before,
                () => reboot.RunAsync(node, before, otherEntry ? "boot the other system" : "reboot", cancellationToken, otherEntry),
                cancellationToken
            );
            var seen = await waiter.WaitAsync(
                node,
                before.Ready ? "ready after the reboot" : "running after the reboot",
                options.UpgradeTimeout,
                seen =>
                    seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting }
                    && seen.BootId != before.BootId
                    && (seen.Ready || !before.Ready)
                    && (before.EtcdMemberId is null || seen.EtcdMemberId is not null),
                cancellationToken
            );
            if (otherEntry && IsSameSystem(before, seen))
            {
                throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): booted the same system again")
                {
                    Node = node.Name,
                    Expected = "the system of the other boot entry",
                    Found = $"Talos {seen.Talos}, as before",
                    Hint = "the other system may not start on this machine: watch the console during the next attempt",
                };
            }
        });
        await drain.UncordonAsync(node, cancellationToken);
    }

    private static bool IsSameSystem(NodeObservation before, NodeObservation after) =>
        before.Talos == after.Talos
        && before.Boot?.SchematicId == after.Boot?.SchematicId
        && before.Boot?.Cmdline == after.Boot?.Cmdline
        && (before.Boot?.Extensions ?? []).SequenceEqual(after.Boot?.Extensions ?? []);
}
