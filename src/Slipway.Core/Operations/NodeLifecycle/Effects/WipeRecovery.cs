using Slipway.Core.Configs;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Saves the data that a machine needs to rejoin, and that would be lost with its config and its Node.</summary>
internal sealed class WipeRecovery(UpgradeMarks marks, ITalosFleet fleet, EffectRecorder effects)
{
    public static WipeRecovery For(RunContext run) => new(UpgradeMarks.For(run), run.Ports.Fleet, run.Effects);

    /// <summary>
    /// Saves the node's upgrade mark (the record of its last upgrade) locally. The image survives the wipe, and only the mark records which
    /// installer archive the image came from.
    /// </summary>
    public void KeepUpgradeMark(NodeSpec node) => marks.Keep(node);

    /// <summary>Writes the network config to the META partition, so that the wiped machine stays reachable.</summary>
    public async Task KeepNetworkAsync(NodeSpec node, NodeObservation running, CancellationToken cancellationToken)
    {
        if (KeptNetwork.Find(node, running).Key is not { } key)
        {
            return;
        }

        // The write is idempotent, so it is resent without checking whether it has arrived.
        await effects.StepAsync(node.Name, "write its network to META", () =>
            Resend.UntilArrivedAsync(
                () => fleet.Node(node).SetNetworkKeyAsync(key, cancellationToken),
                _ => Task.FromResult(false),
                error => error
            )
        );
    }

    /// <summary>Awaits the restart after a wipe, and adds recovery advice if the machine stays unreachable.</summary>
    public static async Task<NodeObservation> ExplainUnreachableAsync(NodeSpec node, Task<NodeObservation> restart)
    {
        try
        {
            return await restart;
        }
        catch (SlipwayException error) when (error.Kind is WaitFault.NotAnswering)
        {
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Node = error.Node,
                Expected = error.Expected,
                Found = error.Found,
                Step = NextStep.Do(
                    new ManualStep.EditSpec(node.Name, "maintenanceAddress", Value: null),
                    "the machine's console shows whether it has an address. If it has a DHCP lease, set that as the node's "
                        + $"maintenanceAddress in the spec. {WipedNetwork.DescribeRecovery(node)}"
                ),
            };
        }
    }
}
