using Slipway.Core.Configs;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Saves what a machine needs to come back, and would lose with its config and its Node.</summary>
internal sealed class WipeWayBack(UpgradeMarks marks, ITalosFleet fleet, IFacts latest, EffectRecorder effects)
{
    public static WipeWayBack For(RunContext run) => new(UpgradeMarks.For(run), run.Ports.Fleet, run.Facts, run.Effects);

    /// <summary>The image stays on the disk, and only the mark says which archive it came from.</summary>
    public void KeepUpgradeMark(NodeSpec node)
    {
        if (LastUpgrade.Find(latest.Nodes.GetValueOrDefault(node.Name), latest.Local) is { } last)
        {
            marks.Note(last.Mark, last.Seen);
        }
    }

    public Task KeepNetworkAsync(NodeSpec node, NodeObservation running, CancellationToken cancellationToken) =>
        KeptNetwork.Find(node, running).Key is { } key
            ? effects.StepAsync(node.Name, "write its network to META", () =>
                Resend.UntilArrivedAsync(
                    () => fleet.Node(node).SetNetworkKeyAsync(key, cancellationToken),
                    _ => Task.FromResult(false),
                    error => error
                )
            )
            : Task.CompletedTask;

    public static async Task<NodeObservation> ExplainSilenceAsync(NodeSpec node, Task<NodeObservation> blank)
    {
        try
        {
            return await blank;
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && error.Found == NodeDescription.Silent)
        {
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Node = error.Node,
                Expected = error.Expected,
                Found = error.Found,
                Step = NextStep.Do(
                    new ManualStep.EditSpec(node.Name, "maintenanceAddress", Value: null),
                    "the machine's console shows whether it has an address. If it has a DHCP lease, set that as the node's "
                        + $"maintenanceAddress in the spec. {WipedNetwork.WayOn(node)}"
                ),
            };
        }
    }
}
