using System.Globalization;
using System.Net;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Determines which new connections a node's firewall accepts (Talos:
/// internal/app/machined/pkg/controllers/network/nftables_chain_config.go).
/// </summary>
internal static class NodeFirewall
{
    /// <summary>False if the port is blocked for every source.</summary>
    public static bool IsOpen(NodeConfig config, int port) =>
        !Blocks(config) || Rules(config, port).Any(rule => rule is YamlSequenceNode { Children.Count: > 0 });

    public static bool Admits(NodeConfig config, IPAddress source, int port)
    {
        var rules = Rules(config, port).ToList();
        // When the default action is accept, a rule blocks its ports for all sources that it does not list.
        return Blocks(config) ? rules.Exists(Matches) : rules.TrueForAll(Matches);

        bool Matches(YamlNode? rule) =>
            (rule as YamlSequenceNode ?? []).Any(from =>
                Contains(from.TextAt("subnet"), source) && !Contains(from.TextAt("except"), source)
            );
    }

    public static bool Blocks(NodeConfig config) => config.Document("NetworkDefaultActionConfig").TextAt("ingress") == "block";

    /// <summary>Returns the ingress source list of each rule that covers this TCP port.</summary>
    private static IEnumerable<YamlNode?> Rules(NodeConfig config, int port) =>
        config
            .DocumentsOf("NetworkRuleConfig")
            .Where(rule => rule.TextAt("portSelector", "protocol") == "tcp")
            .Where(rule =>
                rule.TextsAt("portSelector", "ports")
                    .Select(ports => ports.Split('-').Select(end => int.Parse(end, CultureInfo.InvariantCulture)).ToList())
                    .Any(ends => ends[0] <= port && port <= ends[^1])
            )
            .Select(rule => rule.At("ingress"));

    private static bool Contains(string? subnet, IPAddress address) =>
        IPNetwork.TryParse(subnet, out var network) && network.Contains(address);
}
