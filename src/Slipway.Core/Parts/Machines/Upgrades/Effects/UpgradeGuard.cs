using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Checks preconditions before the first node is upgraded.</summary>
internal sealed class UpgradeGuard(NodeDrain drain, DesiredState desired, IFacts latest)
{
    public static UpgradeGuard For(RunContext run) => new(NodeDrain.For(run), run.Wanted, run.Facts);

    /// <exception cref="SlipwayException">Unsafe: an upgrade would harm the node.</exception>
    public void Refuse(NodeSpec node)
    {
        if (UpgradeRefusals.Find(desired.Spec, node, latest.Nodes[node.Name]) is { } refusal)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{node.Name} ({node.Address}): {refusal.Message}")
            {
                Node = node.Name,
                Expected = refusal.Expected,
                Found = refusal.Found,
                Hint = $"{refusal.Hint}; no node was upgraded",
            };
        }
    }

    /// <summary>Makes sure that the nodes can be drained.</summary>
    public Task CheckDrainAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken) =>
        drain.CheckAsync([.. nodes.Where(node => !DrainsByItself(node))], cancellationToken);

    private bool DrainsByItself(NodeSpec node) => latest.Nodes[node.Name].Talos is { } talos && !talos.IsAtLeast(1, 13);
}
