using System.Net;
using Slipway.Agent;
using Slipway.Agent.Configuration;
using Slipway.Testing.Packets;
using Slipway.Xdp;

namespace Slipway.Machines.Tests.Agent;

/// <summary>The node that the corpus is sent to, as a configuration of the agent: its ports, and who is who. Nothing is limited.</summary>
internal static class TestNetworkConfig
{
    public const string StakePath = "/usr/local/etc/slipway/stake.json";

    /// <summary>A stakeholder that the corpus does not know.</summary>
    public static IPAddress OtherStakeholder { get; } = IPAddress.Parse("198.51.100.21");

    /// <summary>Lamports by address.</summary>
    public static string Stake { get; } =
        $"{{{Joined([TestNetwork.Staked.Ipv4, TestNetwork.Staked.Ipv6, OtherStakeholder], address => $"\"{address}\": 5000000000000")}}}";

    /// <param name="interfaces">Where the filter is to stand.</param>
    /// <param name="more">Further members of the object.</param>
    /// <param name="limits">The value of that key; null for none at all.</param>
    public static string Json(IEnumerable<string> interfaces, string more = "", string? limits = null) =>
        $$"""
            {
              "mode": "enforce", "status": {"everySeconds": 1}, "metrics": {"listen": "none"}, "learnPorts": false,
              "interfaces": [{{Joined(interfaces, name => $$"""{"name": "{{name}}"}""")}}],
              "ownAddresses": ["{{TestNetwork.NodeIpv4}}", "{{TestNetwork.SecondIpv4}}", "{{TestNetwork.NodeIpv6}}"],
              "ports": [{{Joined(Ports(), port => port)}}],
              "operators": [{{Addresses(TestNetwork.Operator)}}, "2001:db8:99::/48"], "clusterNodes": [{{Addresses(TestNetwork.Node)}}],
              "known": [{{Addresses(TestNetwork.Known)}}, "100.64.0.0/10"], "banned": [{{Addresses(TestNetwork.Banned)}}, "192.0.2.128/25"],
              "limits": {{limits ?? NoLimits}},
              "stake": {"file": "{{StakePath}}"}{{more}}
            }
            """;

    private static string NoLimits =>
        $"{{{Joined(["unknown", "known", "staked"], group => $$"""  "{{group}}": {"source": "none", "total": "none"}""")}}}";

    private static IEnumerable<string> Ports() =>
        TestNetwork
            .Tables.UdpRoles.Select(port => Port(port.Key, "udp", port.Value))
            .Concat(
                TestNetwork
                    .Tables.TcpRoles.Where(port =>
                        !PortConfig.NeverDropped.Any(safe => safe.Overlaps(new PortRange(TransportProtocol.Tcp, port.Key, port.Key)))
                    )
                    .Select(port => Port(port.Key, "tcp", port.Value))
            );

    private static string Port(ushort port, string protocol, PortRole role) =>
        $$"""{"ports": "{{port}}/{{protocol}}", "role": "{{EnumNames.Format(role)}}"}""";

    private static string Addresses(Sender sender) => $"\"{sender.Ipv4}\", \"{sender.Ipv6}\"";

    private static string Joined<T>(IEnumerable<T> items, Func<T, string> text) => string.Join(", ", items.Select(text));
}
