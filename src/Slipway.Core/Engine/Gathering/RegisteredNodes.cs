namespace Slipway.Core.Observing.Effects;

/// <summary>The spec's nodes as Kubernetes sees them.</summary>
internal sealed class RegisteredNodes(ICluster kubernetes, DesiredState desired, FactStore latest)
{
    public static RegisteredNodes For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts);

    /// <summary>Returns the nodes that are not Ready, each with the reason, in the order of the spec.</summary>
    public async Task<IReadOnlyList<(string Name, string Reason)>> FindNotReadyAsync(CancellationToken cancellationToken)
    {
        var cluster = await ObserveAsync(cancellationToken);
        return
        [
            .. desired
                .ActiveNodes.Select(node => (node.Name, Reason: Reason(node, cluster.NodeFor(node))))
                .Where(node => node.Reason is not null)
                .Select(node => (node.Name, node.Reason!)),
        ];
    }

    /// <summary>
    /// Returns the first node in the spec that is not registered or whose kubelet does not report its status. Installing a CNI cannot make
    /// such a node Ready.
    /// </summary>
    public async Task<(string Name, string Reason)?> FindSilentAsync(CancellationToken cancellationToken)
    {
        var cluster = await ObserveAsync(cancellationToken);
        return desired
            .ActiveNodes.Where(node => cluster.NodeFor(node) is null or { IsKubeletSilent: true })
            .Select(node => ((string, string)?)(node.Name, Reason(node, cluster.NodeFor(node))!))
            .FirstOrDefault();
    }

    private async Task<ClusterObservation> ObserveAsync(CancellationToken cancellationToken)
    {
        var nodes = await kubernetes.NodesAsync(cancellationToken);
        return latest.Cluster = latest.Cluster with { Nodes = nodes };
    }

    private static string? Reason(NodeSpec node, KubernetesNode? seen) =>
        seen is null ? $"{node.Name} has not registered yet"
        : seen.Ready ? null
        : $"{node.Name}: {seen.NotReadyReason ?? "not ready"}";
}
