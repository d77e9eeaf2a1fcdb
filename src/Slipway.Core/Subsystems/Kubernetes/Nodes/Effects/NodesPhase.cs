namespace Slipway.Core.Running;

/// <summary>Waits until every node is Ready in Kubernetes. Runs after the CNI is installed.</summary>
internal sealed class NodesPhase(RegisteredNodes nodes, DesiredState desired, RunOptions options) : Phase
{
    public static NodesPhase For(RunContext run) => new(RegisteredNodes.For(run), run.Wanted, run.Options);

    /// <summary>Uses one condition for all nodes, so that each check lists the nodes only once, however large the cluster is.</summary>
    public override Verification Verify() =>
        new([new Condition($"all {desired.ActiveNodes.Count} nodes are Ready in Kubernetes", null, CheckReadyAsync)], options.ReadyTimeout);

    private async Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken)
    {
        var waiting = await nodes.FindNotReadyAsync(cancellationToken);
        return waiting.Count == 0
            ? Verdict.Met
            : Verdict.Waiting(ShortList.Sentences([.. waiting.Select(node => node.Reason)], 3), waiting[0].Name);
    }
}
