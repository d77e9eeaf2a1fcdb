using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Determines which new connections a node's firewall accepts (Talos:
/// internal/app/machined/pkg/controllers/network/nftables_chain_config.go).
/// </summary>
internal static class NodeFirewall
{
    /// <summary>Caches the parsed rules, because every API call is checked against them.</summary>
    private static readonly ConditionalWeakTable<NodeConfig, Rule[]> s_rules = [];

    /// <summary>False if the TCP port is blocked for every source.</summary>
    public static bool IsOpen(NodeConfig config, int port) => Evaluate(config, "tcp", port, rule => rule.Subnets.Length > 0);

    public static bool Admits(NodeConfig config, IPAddress source, int port, string protocol = "tcp") =>
        Evaluate(config, protocol, port, rule => Contains(rule.Subnets, source) && !Contains(rule.Except, source));

    public static bool Blocks(NodeConfig config) => config.Document("NetworkDefaultActionConfig").TextAt("ingress") == "block";

    /// <summary>True if Talos creates its nftables chains for this config.</summary>
    public static bool IsOn(NodeConfig config) => Blocks(config) || config.DocumentsOf("NetworkRuleConfig").Any();

    /// <summary>Lists the port ranges of a NetworkRuleConfig, and skips malformed entries.</summary>
    public static IEnumerable<(int First, int Last)> ReadPorts(YamlNode rule)
    {
        foreach (var ends in rule.TextsAt("portSelector", "ports").Select(ports => ports.Split('-', 2)))
        {
            if (
                ushort.TryParse(ends[0], CultureInfo.InvariantCulture, out var first)
                && ushort.TryParse(ends[^1], CultureInfo.InvariantCulture, out var last)
            )
            {
                yield return (first, last);
            }
        }
    }

    /// <summary>
    /// Under the default action block, a rule accepts the sources that it lists, so rules add up. Otherwise, a rule drops all other
    /// sources, so rules intersect.
    /// </summary>
    private static bool Evaluate(NodeConfig config, string protocol, int port, Func<Rule, bool> listsSource)
    {
        var rules = s_rules
            .GetValue(config, _ => [.. config.DocumentsOf("NetworkRuleConfig").Select(ReadRule)])
            .Where(rule => rule.Protocol == protocol && rule.Ports.Any(range => range.First <= port && port <= range.Last));
        return Blocks(config) ? rules.Any(listsSource) : rules.All(listsSource);
    }

    private static Rule ReadRule(YamlNode rule) =>
        new(
            rule.TextAt("portSelector", "protocol"),
            [.. ReadPorts(rule)],
            [.. ReadSources(rule, "subnet")],
            [.. ReadSources(rule, "except")]
        );

    private static IEnumerable<IPNetwork> ReadSources(YamlNode rule, string key)
    {
        foreach (var source in rule.ItemsAt("ingress"))
        {
            if (IPNetwork.TryParse(source.TextAt(key), out var network))
            {
                yield return network;
            }
        }
    }

    private static bool Contains(IPNetwork[] networks, IPAddress address) =>
        networks.Any(network => network.BaseAddress.AddressFamily == address.AddressFamily && network.Contains(address));

    /// <param name="Except">Applies to all subnets of the rule, and not only to the subnet next to which it is written.</param>
    private sealed record Rule(string? Protocol, (int First, int Last)[] Ports, IPNetwork[] Subnets, IPNetwork[] Except);
}
