namespace Slipway.Core.Running;

/// <summary>Every node is Ready in Kubernetes, now that there is a CNI.</summary>
internal sealed class NodesPhase(RegisteredNodes nodes, DesiredState desired, RunOptions options) : Phase
{
    public static NodesPhase For(RunContext run) => new(RegisteredNodes.For(run), run.Wanted, run.Options);

    /// <summary>One list of nodes serves all conditions of a round: 500 nodes must not ask 500 times.</summary>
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
