using System.Net;
using System.Net.Sockets;
using System.Numerics;
using Slipway.Core.Configs.Final;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Kernel.Tests.Firewall;

/// <summary>
/// Renders the firewall documents of a machine config as input for nft, as Talos 1.13.9 does
/// (internal/app/machined/pkg/controllers/network/nftables_chain_config.go). The rules for host DNS and ICMP timestamps are omitted.
/// </summary>
internal static class TalosChains
{
    private const string Trusted = """iifname { "lo", "siderolink", "kubespan" } counter accept""";

    private static readonly (string Name, string Protocol, AddressFamily Family)[] s_families =
    [
        ("ip", "ipv4", AddressFamily.InterNetwork),
        ("ip6", "ipv6", AddressFamily.InterNetworkV6),
    ];

    /// <param name="addresses">The node's own addresses.</param>
    public static string Write(ClusterSpec spec, string config, params string[] addresses)
    {
        var firewall = FirewallChain.Read(spec, new Sensitive(config));
        Assert.True(firewall.IsOn, "the config has no firewall");
        var rules = firewall.Rules.SelectMany(rule => WriteRule(rule, firewall.Blocks)).ToList();
        string[] lines =
        [
            "table inet talos {",
            "chain ingress {",
            $"type filter hook input priority -140; policy {(firewall.Blocks ? "drop" : "accept")};",
            Trusted,
            .. firewall.Blocks ? WriteExemptions(spec) : [],
            .. rules,
            "}",
            "chain prerouting {",
            "type filter hook prerouting priority -110; policy accept;",
            Trusted,
            .. Match("daddr", addresses, except: [], invert: true).Select(match => $"{match} counter accept"),
            .. rules.Select(rule => $"ct state new {rule}"),
            firewall.Blocks ? "ct state new meta l4proto { tcp, udp } counter drop" : "",
            "}",
            "}",
        ];
        return string.Join('\n', lines) + "\n";
    }

    /// <summary>The rules that precede the config's rules under the default action block.</summary>
    private static IEnumerable<string> WriteExemptions(ClusterSpec spec)
    {
        string[] kubernetes = [.. spec.Network.PodCidrs, .. spec.Network.ServiceCidrs];
        return
        [
            "ct state { established, related } counter accept",
            "ct state invalid counter drop",
            "meta l4proto icmp limit rate 5/second counter accept",
            "meta l4proto ipv6-icmp limit rate 5/second counter accept",
            .. Match("saddr", kubernetes, except: [], invert: false)
                .Zip(Match("daddr", kubernetes, except: [], invert: false), (from, to) => $"{from} {to} counter accept"),
        ];
    }

    private static IEnumerable<string> WriteRule(FirewallOpening rule, bool blocks)
    {
        var ports = string.Join(", ", rule.Ports.Select(range => range.From == range.To ? $"{range.From}" : $"{range.From}-{range.To}"));
        return Match("saddr", rule.Subnets, rule.Except, invert: !blocks)
            .Select(match => $"{match} {rule.Protocol} dport {{ {ports} }} counter {(blocks ? "accept" : "drop")}");
    }

    /// <summary>Returns one expression for each address family that can match (Talos: adapters/network/nftables_rule.go).</summary>
    private static IEnumerable<string> Match(string field, IEnumerable<string> subnets, IEnumerable<string> except, bool invert)
    {
        List<IPNetwork> excluded = [.. Cidrs.ParseAll(except)];
        var ranges = Cidrs.ParseAll(subnets).SelectMany(subnet => Cidrs.Without(subnet, excluded)).ToList();
        foreach (var (name, protocol, family) in s_families)
        {
            var set = ranges.FindAll(range => range.BaseAddress.AddressFamily == family);
            var isAll = set.Exists(range => range.PrefixLength == 0);
            if (set.Count > 0 && !isAll)
            {
                yield return $"{name} {field} {(invert ? "!= " : "")}{{ {string.Join(", ", Merge(set))} }}";
            }
            else if (isAll != invert)
            {
                yield return $"meta nfproto {protocol}";
            }
        }
    }

    /// <summary>Merges ranges that overlap or touch, as Talos does.</summary>
    private static IEnumerable<string> Merge(List<IPNetwork> ranges)
    {
        var length = ranges[0].BaseAddress.GetAddressBytes().Length;
        List<(BigInteger First, BigInteger Last)> merged = [];
        foreach (var (first, last) in ranges.Select(ToInterval).Order())
        {
            if (merged is [.., var previous] && first <= previous.Last + 1)
            {
                merged[^1] = (previous.First, BigInteger.Max(previous.Last, last));
            }
            else
            {
                merged.Add((first, last));
            }
        }

        return merged.Select(range => range.First == range.Last ? Write(range.First) : $"{Write(range.First)}-{Write(range.Last)}");

        (BigInteger First, BigInteger Last) ToInterval(IPNetwork range)
        {
            var first = new BigInteger(range.BaseAddress.GetAddressBytes(), isUnsigned: true, isBigEndian: true);
            return (first, first + (BigInteger.One << ((length * 8) - range.PrefixLength)) - 1);
        }

        string Write(BigInteger number)
        {
            var bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
            return $"{new IPAddress([.. new byte[length - bytes.Length], .. bytes])}";
        }
    }
}
