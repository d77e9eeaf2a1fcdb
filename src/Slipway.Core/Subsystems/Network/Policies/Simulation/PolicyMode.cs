using System.ComponentModel;
using System.Net;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>The policy mode that results from Cilium's values.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PolicyMode
{
    private readonly Dictionary<string, IPAddress> _nodes = [];

    /// <summary>True if all traffic that no policy allows is denied (policyEnforcementMode: always).</summary>
    internal bool ClosesAll { get; private init; }

    /// <summary>True when no policy is enforced (policyEnforcementMode: never).</summary>
    internal bool ClosesNothing { get; private init; }

    /// <summary>True if CIDR rules also match nodes (policyCIDRMatchMode).</summary>
    internal bool RangesMeanNodes { get; private init; }

    /// <param name="values">The helm values of the release.</param>
    public static PolicyMode Read(ClusterSpec spec, JsonObject values)
    {
        var enforcement = $"{values["policyEnforcementMode"]}";
        var mode = new PolicyMode
        {
            ClosesAll = enforcement.Equals("always", StringComparison.OrdinalIgnoreCase),
            ClosesNothing = enforcement.Equals("never", StringComparison.OrdinalIgnoreCase),
            RangesMeanNodes = $"{values["policyCIDRMatchMode"]}".Contains("nodes", StringComparison.Ordinal),
        };
        foreach (var node in spec.Nodes)
        {
            if (spec.NetworkOf(node).KubeletAddresses is [var own, ..])
            {
                mode._nodes[node.Name] = own;
            }
            else if (IPAddress.TryParse(node.Address, out var address))
            {
                mode._nodes[node.Name] = address;
            }
        }

        return mode;
    }

    /// <summary>
    /// Returns the peer as the rules of <paramref name="subject"/> see it. An agent never applies CIDR rules to its own node.
    /// </summary>
    internal NetworkEnd See(NetworkEnd peer, NetworkEnd subject) =>
        peer switch
        {
            _ when peer.Kind != EndKind.Node || peer.On == subject.On => peer,
            { UnlistedAddress: { } address } => NetworkEnd.Outside(address) with { UnlistedAddress = address },
            _ when RangesMeanNodes => peer with { IsInRanges = true, Address = _nodes.GetValueOrDefault(peer.On ?? "") },
            _ => peer,
        };
}
