namespace Slipway.Core.Evidence;

/// <summary>
/// Finds failures that may only be stale. Cilium's health probes and Hubble Relay take minutes to notice that a node has recovered.
/// </summary>
internal static class StaleAnswers
{
    /// <summary>How long Hubble Relay may take to reconnect to a restarted agent. It backs off for up to 144 s.</summary>
    private static readonly TimeSpan s_reconnecting = TimeSpan.FromMinutes(3);

    /// <returns>
    /// A description of the first such failure; null if waiting cannot help, as with a node that is down or an agent that does not respond.
    /// </returns>
    public static string? Find(ClusterAnswers answers, ClusterObservation cluster)
    {
        var registered = answers.Desired.ActiveNodes.ToDictionary(node => node.Name, cluster.NodeFor);
        var ready = answers.Nodes.Where(node => registered[node.Node] is { Ready: true }).ToList();
        var unreached =
            from node in ready
            from target in ready
            where node.Health.Value?.Any(probe => probe.Node == registered[target.Node]!.Name && probe.Problem is null) == false
            select $"the last health probes of {node.Node} did not reach {target.Node}";
        var unconnected =
            from node in ready
            where node.Status.Value?.Buffer?.Uptime < s_reconnecting
            where answers.HubbleNodes.Value?.Any(peer => peer.Name == registered[node.Node]!.Name && peer.IsConnected) == false
            select $"Hubble's relay is not connected to the new agent on {node.Node}";
        return unreached.Concat(unconnected).FirstOrDefault();
    }
}
