using System.Collections.ObjectModel;
using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>Allowed clients of a validator's RPC besides the Jupiter API pods.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum RpcClient
{
    Operators,

    /// <summary>The cluster's nodes, including pods with host networking.</summary>
    Nodes,
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PolicySpec
{
    /// <summary>
    /// The minimum number of gossip ports. Agave refuses a smaller range (agave: net-utils, MINIMUM_VALIDATOR_PORT_RANGE_WIDTH; 26 since
    /// 4.1), and does not use the last port of --dynamic-port-range.
    /// </summary>
    internal const int MinGossipPorts = 27;

    public bool Enabled { get; init; } = true;

    /// <summary>
    /// True keeps Cilium in audit mode, in which it evaluates the policies but drops nothing. This is the default for the first rollout.
    /// </summary>
    public bool Audit { get; init; } = true;

    /// <summary>
    /// True makes Talos' firewall block by default on all nodes, and false turns it off. See <see cref="Policies.TalosFirewall"/>.
    /// </summary>
    public bool? HostFirewall { get; init; }

    /// <summary>The UDP ports of gossip and the other peer-to-peer protocols, inclusive.</summary>
    public PortRange Gossip { get; init; } = new(8000, 8002);

    /// <summary>TCP ports of RPC and its websocket, inclusive.</summary>
    public PortRange Rpc { get; init; } = new(8899, 8900);

    /// <summary>RPC clients besides the Jupiter API pods. Empty by default.</summary>
    public IReadOnlyList<RpcClient> RpcClients { get; init; } = [];

    /// <summary>Additional ports to open on validator nodes, by name.</summary>
    public IReadOnlyDictionary<string, OpeningSpec> Open { get; init; } = ReadOnlyDictionary<string, OpeningSpec>.Empty;

    /// <summary>Labels of validators that run as ordinary pods, in any namespace; none when empty.</summary>
    public IReadOnlyDictionary<string, string> ValidatorPods { get; init; } =
        new Dictionary<string, string> { [Policies.ValidatorNodes.LabelKey] = Policies.ValidatorNodes.LabelValue };

    /// <summary>The namespace of the Jupiter API pods, which may reach the RPC.</summary>
    public string JupiterNamespace { get; init; } = "jupiter";

    /// <summary>Labels of the Jupiter API pods.</summary>
    public IReadOnlyDictionary<string, string> JupiterLabels { get; init; } = new Dictionary<string, string> { ["app"] = "jupiter-api" };

    /// <summary>Clients of Jupiter pods besides nodes and the same namespace: namespaces, and networks as CIDR.</summary>
    public IReadOnlyList<string> JupiterClients { get; init; } = [];

    /// <summary>DNS names (Cilium matchPattern) that pods in the Jupiter namespace may look up and reach.</summary>
    public IReadOnlyList<string> AllowedDomains { get; init; } = ["*.solana.com", "*.jup.ag"];

    /// <summary>Source networks that Talos' firewall, enforced network policies and the XDP filter drop.</summary>
    public IReadOnlyList<string> DenyCidrs { get; init; } = [];
}

/// <summary>A range of ports, including both ends.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PortRange(int First, int Last)
{
    /// <summary><c>8000-8002</c>, or a single port.</summary>
    internal string Text => First == Last ? $"{First}" : $"{First}-{Last}";

    internal int Count => Last - First + 1;

    internal bool Overlaps(PortRange other) => First <= other.Last && other.First <= Last;

    /// <summary>Sorts the ranges, and merges those that overlap.</summary>
    internal static List<PortRange> Merge(IEnumerable<PortRange> ranges)
    {
        var merged = new List<PortRange>();
        foreach (var range in ranges.OrderBy(range => range.First))
        {
            if (merged is [.., var last] && last.Overlaps(range))
            {
                merged[^1] = last with { Last = Math.Max(last.Last, range.Last) };
            }
            else
            {
                merged.Add(range);
            }
        }

        return merged;
    }

    /// <summary>Cuts the ports from the lowest to the highest into segments, none of which is partly inside one of the ranges.</summary>
    internal static IEnumerable<PortRange> Split(IEnumerable<PortRange> ranges)
    {
        var starts = ranges.SelectMany(range => new[] { range.First, range.Last + 1 }).Distinct().Order().ToList();
        return starts.Zip(starts.Skip(1), (first, next) => new PortRange(first, next - 1));
    }

    internal static List<PortRange> Without(IEnumerable<PortRange> ranges, IEnumerable<PortRange> taken) =>
        [.. taken.Aggregate(ranges, (rest, one) => rest.SelectMany(range => range.Without(one)))];

    /// <summary>Subtracts a range, which leaves zero, one or two ranges.</summary>
    public IEnumerable<PortRange> Without(PortRange taken) =>
        ((PortRange[])[this with { Last = Math.Min(Last, taken.First - 1) }, this with { First = Math.Max(First, taken.Last + 1) }]).Where(
            rest => rest.First <= rest.Last
        );
}
