using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;

namespace Slipway.FaultInjection.Simulation;

/// <summary>Talos' firewall for new TCP connections, read from a machine config without Slipway's own parser.</summary>
internal sealed partial class Firewall(string config)
{
    private readonly Rule[] _rules =
    [
        .. from document in config.Split("\n---\n")
        where document.Contains("kind: NetworkRuleConfig", StringComparison.Ordinal)
        select new Rule(
            document.Contains("protocol: tcp", StringComparison.Ordinal),
            [.. Ports().Match(document).Groups[1].Captures.Select(range => Array.ConvertAll(range.Value.Split('-'), ParsePort))],
            ReadSources(document, "subnet"),
            ReadSources(document, "except")
        ),
    ];

    private readonly bool _blocks = config.Contains("ingress: block", StringComparison.Ordinal);

    /// <summary>The policy of Talos' ingress chain; null if there is no such chain.</summary>
    public string? Policy =>
        _blocks ? "drop"
        : _rules.Length > 0 ? "accept"
        : null;

    /// <summary>Under the default action block, the rules for a port add up. Without it, they intersect.</summary>
    public bool Admits(string source, int port)
    {
        var address = IPAddress.Parse(source);
        var rules = _rules.Where(rule => rule.IsTcp && rule.Ports.Any(range => range[0] <= port && port <= range[^1]));
        return _blocks ? rules.Any(ListsSource) : rules.All(ListsSource);

        bool ListsSource(Rule rule) =>
            rule.Subnets.Any(subnet => subnet.Contains(address)) && !rule.Except.Any(subnet => subnet.Contains(address));
    }

    private static int ParsePort(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static IPNetwork[] ReadSources(string document, string key) =>
        [
            .. Source()
                .Matches(document)
                .Where(match => match.Groups[1].Value == key)
                .Select(match => IPNetwork.Parse(match.Groups[2].Value)),
        ];

    [GeneratedRegex("""ports:(?:[-\s\[,"']+(\d+(?:-\d+)?))+""")]
    private static partial Regex Ports();

    [GeneratedRegex("""(subnet|except): ["']?([\da-f.:]+/\d+)""")]
    private static partial Regex Source();

    private sealed record Rule(bool IsTcp, int[][] Ports, IPNetwork[] Subnets, IPNetwork[] Except);
}
