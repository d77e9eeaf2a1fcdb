using System.ComponentModel;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>'slipway reboot' and 'slipway rollback --boot'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RebootOperation
{
    public static Operation Create(IReadOnlyList<NodeSpec> nodes) =>
        async (readOnly, cancellationToken) =>
            await ProposeAsync(readOnly, nodes, await NodeReboots.PrepareAsync(readOnly, nodes, cancellationToken), cancellationToken);

    /// <summary>Boots the system that the node ran before its last upgrade.</summary>
    public static Operation BootFormerSystem(NodeSpec node) =>
        async (readOnly, cancellationToken) =>
            await ProposeAsync(
                readOnly,
                [node],
                await NodeReboots.PrepareOtherEntryAsync(readOnly, node, cancellationToken),
                cancellationToken
            );

    private static async Task<Proposal> ProposeAsync(
        RunContext readOnly,
        IReadOnlyList<NodeSpec> nodes,
        NodeReboots reboots,
        CancellationToken cancellationToken
    ) =>
        new(reboots.Plan, reboots.Phases)
        {
            Unchanged = "No node to reboot.",
            Refusal = await NextPodCheck.For(readOnly).FindRebootRefusalAsync(nodes, cancellationToken),
        };
}
