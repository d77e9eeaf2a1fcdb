using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>The ingress rules for a validator, whether it runs in the host network or as an ordinary pod.</summary>
internal static class ValidatorTraffic
{
    private const string Tcp = "TCP";

    /// <param name="udp">The UDP ports that are open to everybody.</param>
    /// <param name="additionalTcp">The TCP ports that are open to everybody, apart from those of gossip.</param>
    public static IEnumerable<JsonNode> Rules(ClusterSpec spec, IEnumerable<PortRange> udp, IEnumerable<PortRange>? additionalTcp = null)
    {
        var policies = spec.Policies;
        var tcp = GossipOnTcp(policies).Concat(additionalTcp ?? []);
        yield return Icmp();

        // The gossip port also needs TCP: other validators use it to learn their public address and to test that their ports are reachable.
        yield return PolicyJson.From(
            "fromEntities",
            PolicyJson.Texts("all"),
            [.. udp.Select(range => PolicyJson.Port(range, "UDP")), .. tcp.Select(range => PolicyJson.Port(range, Tcp))]
        );
        yield return PolicyJson.From(
            "fromEndpoints",
            new JsonArray(PolicyJson.Pods(policies.JupiterNamespace, policies.JupiterLabels)),
            PolicyJson.Port(policies.Rpc, Tcp)
        );
        var operators = policies.RpcClients.Contains(RpcClient.Operators) ? spec.Network.OperatorCidrs : [];
        if (operators.Count > 0)
        {
            yield return PolicyJson.From("fromCIDR", PolicyJson.Texts(operators), PolicyJson.Port(policies.Rpc, Tcp));
        }

        if (policies.RpcClients.Contains(RpcClient.Nodes))
        {
            yield return PolicyJson.From("fromEntities", PolicyJson.Texts("host", "remote-node"), PolicyJson.Port(policies.Rpc, Tcp));
        }
    }

    /// <summary>
    /// Returns the gossip range without the RPC and the control ports. Agave's default range, 8000 to 10000, includes some.
    /// </summary>
    public static IReadOnlyList<PortRange> GossipOnTcp(PolicySpec policies) =>
        PortRange.Without([policies.Gossip], [InternalPorts.Rpc(policies), .. HostPolicy.ControlPorts]);

    /// <summary>
    /// Allows ICMP echo, destination unreachable (needed for path MTU discovery) and time exceeded. Also allows neighbor discovery, without
    /// which IPv6 does not work.
    /// </summary>
    private static JsonObject Icmp()
    {
        int[] ipv4 = [0, 3, 8, 11];
        int[] ipv6 = [1, 2, 3, 128, 129, 133, 134, 135, 136];
        var fields = ipv4.Select(type => Field("IPv4", type)).Concat(ipv6.Select(type => Field("IPv6", type)));
        // This is a separate rule, because the agent rejects icmps together with toPorts.
        return new JsonObject
        {
            ["fromEntities"] = PolicyJson.Texts("all"),
            ["icmps"] = new JsonArray(new JsonObject { ["fields"] = PolicyJson.List(fields) }),
        };

        static JsonNode Field(string family, int type) => new JsonObject { ["family"] = family, ["type"] = type };
    }
}
