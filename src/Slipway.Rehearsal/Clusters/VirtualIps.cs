using System.Net;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// Elects the holder of each virtual IP (Talos: controllers/network/operator/vip.go). A control plane is a candidate while its etcd works,
/// even if its API server is down. Guarded by the simulation's lock.
/// </summary>
internal sealed class VirtualIps
{
    /// <summary>How long a node keeps a virtual IP after its API server has stopped, as measured on Talos 1.13.</summary>
    public static readonly TimeSpan Lingering = TimeSpan.FromSeconds(40);

    public IReadOnlyDictionary<IPAddress, (RehearsedNode Node, string Link)> Holders { get; private set; } =
        new Dictionary<IPAddress, (RehearsedNode Node, string Link)>();

    /// <param name="members">Control planes whose etcd works.</param>
    /// <param name="hasResigned">
    /// Returns true for a node that has detected that its API server is down. Such a node has the lowest priority.
    /// </param>
    public void Elect(IEnumerable<RehearsedNode> members, Func<RehearsedNode, bool> hasResigned) =>
        Holders = (
            from node in members
            from wanted in Configured(node)
            orderby hasResigned(node), Holders.GetValueOrDefault(wanted.Address).Node != node, node.Info.Index
            select (wanted.Address, Holder: (node, wanted.Link))
        )
            .DistinctBy(candidate => candidate.Address)
            .ToDictionary(candidate => candidate.Address, candidate => candidate.Holder);

    /// <summary>True if the endpoint is a virtual IP of this control plane, and no node holds that address.</summary>
    public bool IsEndpointUnassigned(RehearsedNode node) =>
        Uri.TryCreate(node.Active?.Endpoint, UriKind.Absolute, out var endpoint)
        && IPAddress.TryParse(endpoint.DnsSafeHost, out var address)
        && Configured(node).Any(configured => configured.Address.Equals(address))
        && !Holders.ContainsKey(address);

    /// <summary>Lists a node's virtual IPs. Skips those on a missing link, for which Talos waits forever.</summary>
    private static IEnumerable<(IPAddress Address, string Link)> Configured(RehearsedNode node)
    {
        var documents = (node.Active?.DocumentsOf("Layer2VIPConfig") ?? []).Select(document =>
            (Address: document.TextAt("name"), Link: NodeLinks.Resolve(node, document.TextAt("link")))
        );
        var old = NodeLinks.Settings(node).Select(link => (Address: link.Settings.TextAt("vip", "ip"), Link: (string?)link.Name));
        foreach (var (text, link) in documents.Concat(old))
        {
            if (IPAddress.TryParse(text, out var address) && link is not null && NodeLinks.Names(node).Contains(link))
            {
                yield return (address, link);
            }
        }
    }
}
