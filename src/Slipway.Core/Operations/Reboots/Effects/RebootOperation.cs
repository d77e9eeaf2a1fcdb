using System.ComponentModel;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Spec;

namespace Slipway.Core.Operating;

/// <summary>'slipway reboot' and 'slipway rollback --boot'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RebootOperation
{
    public static Operation Create(IReadOnlyList<NodeSpec> nodes) =>
        async (readOnly, cancellationToken) => Propose(await NodeReboots.PrepareAsync(readOnly, nodes, cancellationToken));

    /// <summary>Boots the system that the node ran before its last upgrade.</summary>
    public static Operation BootFormerSystem(NodeSpec node) =>
        async (readOnly, cancellationToken) => Propose(await NodeReboots.PrepareOtherEntryAsync(readOnly, node, cancellationToken));

    private static Proposal Propose(NodeReboots reboots) => new(reboots.Plan, reboots.Phases) { Unchanged = "No node to reboot." };
}
