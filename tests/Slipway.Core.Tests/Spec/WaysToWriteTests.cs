using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Editing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Specs;

namespace Slipway.Core.Tests.Spec;

/// <summary>A value in another common spelling is read, or the hint has the text to write.</summary>
public sealed class WaysToWriteTests
{
    private const string Merged = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.12.4}
        kubernetes: {version: v1.30.9}
        network: {operatorCIDRs: [192.0.2.0/24]}
        cilium: {values: {a: &a {b: 1}, c: {<<: *a, d: 2}}}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}}
          - &worker
            name: w1
            address: 10.0.0.21
            role: worker
            install: {disk: /dev/sda}
            labels: &labels {rack: a, site: b}
          - <<: *worker
            name: w2
            address: 10.0.0.22
            labels: {<<: [{site: c}, *labels], rack: d}

        """;

    [Theory]
    [InlineData(
        "interface: {name: a, gateway: [10.0.0.1, 'fe80::1']}",
        "the IPv6 gateway has its own key: write gateway: 10.0.0.1 and gateway6: \"fe80::1\""
    )]
    [InlineData(
        "interface: {name: a, gateway: 'fe80::1, 10.0.0.1'}",
        "the IPv6 gateway has its own key: write gateway: 10.0.0.1 and gateway6: \"fe80::1\""
    )]
    [InlineData("interface: {name: a, gateway: '[fe80::1]'}", "write \"fe80::1\", without brackets")]
    [InlineData("interface: {name: a, addresses: [10.0.0.11/255.255.255.248]}", "write 10.0.0.11/29")]
    [InlineData("interface: {name: a, addresses: [10.0.0.11 netmask 255.255.255.0]}", "write 10.0.0.11/24")]
    [InlineData("interface: {name: a, addresses: [10.0.0.11/255.0.255.0]}", null)]
    [InlineData("identity: {mac: 0C42.A100.00FF}", "write '0c:42:a1:00:00:ff'")]
    public void Addresses_of_a_node(string keys, string? hint) =>
        AssertHint(hint, GoodSpecs.Minimal.Replace("role:", $"{keys}, role:", StringComparison.Ordinal));

    [Theory]
    [InlineData("policies: {denyCIDRs: [198.51.100.0-198.51.100.127]}", "write 198.51.100.0/25")]
    [InlineData("policies: {denyCIDRs: [198.51.100.1-198.51.100.126]}", null)]
    [InlineData("policies: {denyCIDRs: ['198.51.*.*']}", "write 198.51.0.0/16")]
    [InlineData("policies: {jupiter: {clients: [198.51.100.0]}}", "add the prefix length, such as 198.51.100.0/24")]
    [InlineData("policies: {open: {relayer: {from: [0.0.0.0]}}}", "for all addresses, write 0.0.0.0/0")]
    [InlineData("policies: {rpc: 8899/udp}", "write 8899")]
    [InlineData("policies: {gossip: '8000:8030'}", "write 8000-8030")]
    [InlineData("policies: {gossip: 8000 – 8030/udp}", "write 8000-8030")]
    [InlineData("policies: {gossip: [8000, 8030]}", "write 8000-8030")]
    [InlineData("policies: {open: {a: {ports: [UDP/9898], from: [nodes]}}}", "write 9898/udp")]
    [InlineData("policies: {open: {a: {ports: [53/tcp/udp], from: [nodes]}}}", "write two entries: 53/udp and 53/tcp")]
    [InlineData("policies: {open: {a: {ports: [53/udp], from: [any]}}}", "write everybody")]
    [InlineData("xdp: {limits: {known: {total: {packetsPerSecond: 2.5M}}}}", "write 2500000")]
    [InlineData("xdp: {limits: {known: {total: {packetsPerSecond: 1_000_000}}}}", "write 1000000")]
    [InlineData("xdp: {limits: {known: {total: {packetsPerSecond: '50,000'}}}}", "write 50000")]
    [InlineData("xdp: {limits: {known: {total: {packetsPerSecond: 1e6}}}}", "write 1000000")]
    [InlineData("xdp: {limits: {known: {total: 50k pps}}}", "write {packetsPerSecond: 50000}")]
    [InlineData("xdp: {limits: {known: {total: unlimited}}}", "to remove the rate limit, write none")]
    [InlineData(
        "x-worker: &worker {role: worker}",
        "a spec cannot have a key that only holds anchors: put the anchor where the value is first used"
    )]
    [InlineData("policies: {<<: audit}", "write <<: *name, where &name is the anchor of a mapping")]
    public void Networks_ports_and_limits(string line, string? hint) => AssertHint(hint, $"{GoodSpecs.Minimal}\n{line}");

    [Theory]
    [InlineData("policies: {denyCIDRs: [@]}", "198.51.100.7", "198.51.100.7/32")]
    [InlineData("policies: {jupiter: {clients: [@, cafe, '12']}}", "198.51.100.7", "198.51.100.7/32")]
    [InlineData("policies: {open: {shredstream: {from: [@]}}}", "198.51.100.7", "198.51.100.7/32")]
    [InlineData("xdp: {known: ['@']}", "2001:DB8::7", "2001:db8::7/128")]
    [InlineData("policies:\n  open:\n    exporter: @", "", "{}")]
    [InlineData("policies: {gossip: @}", "8000-8030/udp", "8000-8030")]
    [InlineData("policies: {rpc: @}", "9899/TCP", "9899")]
    [InlineData("policies: {audit: @}", "No", "false")]
    [InlineData("policies: {audit: @}", "'ON'", "true")]
    [InlineData("xdp: {mode: @}", "false", "off")]
    [InlineData("cilium: {masquerade: @}", "eBPF", "ebpf")]
    [InlineData("cilium: {masquerade: @}", "no", "none")]
    public void A_spelling_with_one_meaning_is_read(string line, string typed, string meant)
    {
        Assert.Equivalent(Read(meant), Read(typed), strict: true);

        ClusterSpec Read(string value) =>
            Assert.IsType<ClusterSpec>(
                SpecReader.Read("c", $"{GoodSpecs.Minimal}\n{line.Replace("@", value, StringComparison.Ordinal)}").Spec
            );
    }

    [Fact]
    public void Rules_judge_an_address_as_they_judge_a_network() =>
        AssertHint(
            "this would lock you out or disconnect nodes",
            GoodSpecs.Minimal.Replace("192.0.2.0/24", "192.0.2.7", StringComparison.Ordinal) + "\npolicies: {denyCIDRs: [192.0.2.7]}"
        );

    [Fact]
    public void A_protocol_may_be_in_capitals()
    {
        var spec = SpecReader.Read("c", GoodSpecs.Minimal + "\npolicies: {open: {a: {ports: [9898/UDP, GRE], from: [nodes]}}}").Spec!;

        Assert.Equal(["9898/udp", "gre"], spec.Policies.Open["a"].Ports);
    }

    [Fact]
    public void A_merge_key_brings_what_a_mapping_lacks()
    {
        var spec = SpecReader.Read("c", Merged).Spec!;

        Assert.Equal(("w2", NodeRole.Worker, "/dev/sda"), (spec.Nodes[2].Name, spec.Nodes[2].Role, spec.Nodes[2].Install.Disk));
        Assert.Equal(("d", "c"), (spec.Nodes[2].Labels["rack"], spec.Nodes[2].Labels["site"]));
        Assert.Equal("""{"d":2,"b":1}""", UserValues.Read(spec.Cilium, "c", []).Values["c"]!.ToJsonString());
        Assert.Equal(["cp1", "w1", "w2"], SpecAccess.Read("c", Merged, []).Nodes.Select(node => node.Name));
    }

    [Fact]
    public void Merges_count_against_the_limits_on_aliases()
    {
        var levels = Enumerable.Range(1, 30).Select(i => $"a{i}: &a{i} {{<<: [*a{i - 1}, *a{i - 1}]}}\n");

        var finding = Assert.Single(SpecReader.Read("c", "a0: &a0 {b: 1}\n" + string.Concat(levels)).Findings);

        Assert.Contains("when aliases are followed", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_edit_of_one_node_never_reaches_another()
    {
        var changed = SpecReader.Read("c", NodeStanzas.Changed("c", Merged, "w2", [("install", "{serial: B}")])!).Spec!;

        Assert.Equal([null, null, "B"], changed.Nodes.Select(node => node.Install.Serial));
        Assert.Equal(2, SpecReader.Read("c", NodeStanzas.Without("c", Merged, ["w2"])!).Spec!.Nodes.Count);
        Assert.Null(NodeStanzas.Changed("c", Merged, "w1", [("install", "{serial: B}")]));
        Assert.Null(NodeStanzas.Without("c", Merged, ["w1"]));
    }

    [Theory]
    [InlineData("v1.12.3", true)]
    [InlineData("v1.12.4", false)]
    public void A_version_that_no_node_follows_is_named(string own, bool warns)
    {
        var text = GoodSpecs.Minimal.Replace("role:", $"talos: {{version: {own}}}, role:", StringComparison.Ordinal);

        Assert.Equal(
            warns,
            SpecReader.Read("c", text).Findings.Any(one => one.Message.StartsWith("no node gets", StringComparison.Ordinal))
        );
    }

    private static void AssertHint(string? hint, string spec) =>
        Assert.Equal(hint, Assert.Single(SpecReader.Read("c", spec).Findings, one => one.Severity == Severity.Error).Hint);
}
