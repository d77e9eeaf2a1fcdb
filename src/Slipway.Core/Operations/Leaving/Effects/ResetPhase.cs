using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Wipes a machine, and waits until it is back in maintenance mode: only then is it certain that it forgot the cluster.</summary>
internal sealed class ResetPhase(
    Departure departure,
    DepartureGuard guard,
    ITalosFleet fleet,
    DownRequest request,
    NodeWaiter waiter,
    ResetFile resets,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    private const string Blank = "the machine is blank, in maintenance mode";

    private readonly NodeSpec _node = departure.Node;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await guard.CheckWipeAsync(cancellationToken);
            await effects.EffectAsync(action, () => WipeAsync(cancellationToken));
        }

        if (departure.Returns && DeparturePlanner.IsBlank(latest.Nodes.GetValueOrDefault(_node.Name)))
        {
            resets.Note(_node.Name, clock.Time.GetUtcNow());
        }
    }

    private async Task WipeAsync(CancellationToken cancellationToken)
    {
        var before = latest.Nodes[_node.Name];
        await request.SendAsync(_node, before, () => fleet.Node(_node).ResetAsync(CancellationToken.None), cancellationToken);
        var seen = await waiter.WaitAsync(
            _node,
            Blank,
            clock.Options.InstallTimeout,
            seen => DeparturePlanner.IsBlank(seen) || HasRebooted(before, seen),
            cancellationToken
        );
        if (!DeparturePlanner.IsBlank(seen))
        {
            throw new SlipwayException(FailureReason.Rejected, $"{_node.Name} ({_node.Address}) rebooted, but it was not wiped")
            {
                Node = _node.Name,
                Expected = Blank,
                Found = NodeDescription.Describe(seen),
                Hint = "the machine's console says why; then run the same command to continue",
            };
        }
    }

    private static bool HasRebooted(NodeObservation before, NodeObservation seen) =>
        seen is { Mode: NodeMode.Configured, BootId: { } boot } && before.BootId is { } last && boot != last;
}
