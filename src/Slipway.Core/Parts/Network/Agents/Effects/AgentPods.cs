using Slipway.Core.Rollouts;

namespace Slipway.Core.Evidence.Effects;

/// <summary>The Cilium agents of a cluster, by the spec's names of their nodes.</summary>
internal sealed class AgentPods(IPods kubernetes, IFacts latest)
{
    /// <summary>Why a node without an agent does not answer.</summary>
    public const string Missing = CiliumPods.Missing;

    public static AgentPods For(RunContext run) => new(run.Kubernetes, run.Facts);

    /// <summary>The agent of each node that has one, by Kubernetes' names of the nodes.</summary>
    public static async Task<Dictionary<string, ClusterPod>> FindByNodeAsync(IPods kubernetes, CancellationToken cancellationToken) =>
        CiliumPods.ByNode(await CiliumPods.ListAsync(kubernetes, cancellationToken));

    /// <summary>One interview for each node, also for those whose agent cannot be asked.</summary>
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
            // The Node at this node's address is another node of the spec if that one has moved there.
            var registered = latest.Cluster.NodeFor(node)?.Name ?? node.Name;
            var isOtherNode = registered != node.Name && (pods.ContainsKey(node.Name) || latest.Nodes.ContainsKey(registered));
            return pods.GetValueOrDefault(isOtherNode ? node.Name : registered);
        }
    }
}
