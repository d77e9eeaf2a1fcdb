using Slipway.Core.Rollouts;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Finds the Cilium agent pods for the nodes of the spec.</summary>
internal sealed class AgentPods(IPods kubernetes, IFacts latest)
{
    /// <summary>The problem that is reported for a node without an agent.</summary>
    public const string Missing = CiliumPods.Missing;

    public static AgentPods For(RunContext run) => new(run.Kubernetes, run.Facts);

    /// <summary>Returns the agent pods, keyed by Kubernetes node name.</summary>
    public static async Task<Dictionary<string, ClusterPod>> FindByNodeAsync(IPods kubernetes, CancellationToken cancellationToken) =>
        CiliumPods.ByNode(await CiliumPods.ListAsync(kubernetes, cancellationToken));

    /// <summary>Returns an <see cref="AgentQueries"/> for every node, including nodes whose agent cannot be queried.</summary>
    public async Task<IReadOnlyList<(NodeSpec Node, AgentQueries Agent)>> FindAsync(
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        var pods = new Dictionary<string, ClusterPod>();
        string? silent = null;
        try
        {
            pods = await FindByNodeAsync(kubernetes, cancellationToken);
        }
        catch (SlipwayException error)
        {
            silent = error.Message;
        }

        return [.. nodes.Select(node => (node, new AgentQueries(kubernetes, FindPod(node), silent ?? Missing)))];

        ClusterPod? FindPod(NodeSpec node)
        {
            // The Kubernetes Node that matches by address may belong to another node of the spec, if the address was reassigned. Look up
            // the pod by node name in that case.
            var registered = latest.Cluster.NodeFor(node)?.Name ?? node.Name;
            var isOtherNode = registered != node.Name && (pods.ContainsKey(node.Name) || latest.Nodes.ContainsKey(registered));
            return pods.GetValueOrDefault(isOtherNode ? node.Name : registered);
        }
    }
}
