using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Reboots.Effects;

/// <summary>Connects to the chosen nodes and reboots them.</summary>
internal sealed class RebootPhase(
    IReadOnlyCollection<string> nodes,
    LocalFacts local,
    KubernetesFacts kubernetes,
    NodeConnector connector,
    RebootOrder order,
    DesiredState desired
) : Phase
{
    public static RebootPhase For(RunContext run, IReadOnlyCollection<string> nodes, bool otherEntry) =>
        new(nodes, LocalFacts.For(run), KubernetesFacts.For(run), NodeConnector.For(run), RebootOrder.For(run, otherEntry), run.Wanted);

    private List<NodeSpec> Chosen => [.. desired.Spec.Nodes.Where(node => nodes.Contains(node.Name))];

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await kubernetes.ObserveAsync(cancellationToken);
        await connector.ReachAsync(Chosen, cancellationToken);
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        order.RunAsync(Chosen, actions, cancellationToken);
}
