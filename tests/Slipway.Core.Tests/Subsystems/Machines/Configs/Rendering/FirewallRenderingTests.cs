using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>Who reaches which port of a node, in both policy modes and with the user's own rules.</summary>
public sealed class FirewallRenderingTests
{
    private const string Outsider = "198.51.100.9/32";
    private const string Operator = "192.0.2.7/32";
    private const string Worker = "10.0.0.102/32";
    private const string Pod = "10.244.3.7/32";
    private const string Prometheus = "203.0.113.7/32";

    private static readonly string[] s_senders = [Outsider, "2001:db8::9/128", Operator, Worker, Pod, Prometheus];

    [Theory]
    [MemberData(nameof(NodesAndModes))]
    public void Internal_ports_are_closed_to_outsiders_on_every_node_in_every_mode(string node, bool audit)
    {
        var chain = Read(CreateSpec(policies => policies with { Audit = audit }), node);

        Assert.Equal([Operator, Worker, Pod], Reach(chain, 10250));
        Assert.All([4240, 4244, 9962, 9967, 8899, 8900], port => Assert.Equal([Worker, Pod], Reach(chain, port)));
        Assert.Equal([Worker], Reach(chain, 6081, "udp"));
        Assert.Equal(chain.Blocks ? [Operator, Worker] : s_senders, Reach(chain, 50000));
        Assert.Equal(node == "w1" && !audit, chain.Blocks);
    }

    [Fact]
    public void A_control_plane_closes_etcd_and_keeps_its_APIs_open()
    {
        var chain = Read(CreateSpec(policies => policies), "cp1");

        Assert.All([2379, 2380, 2381, 2383], port => Assert.Empty(Reach(chain, port)));
        Assert.All([6443, 50000, 50001], port => Assert.Equal(s_senders, Reach(chain, port)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wide_gossip_range_opens_no_internal_port_and_loses_none_of_its_own(bool audit)
    {
        var chain = Read(CreateSpec(policies => policies with { Audit = audit, Gossip = new(8000, 11000) }), "w1");

        Assert.All([8899, 9962, 10250], port => Assert.DoesNotContain(Outsider, Reach(chain, port)));
        // The cluster has no tunnel, so the validator may use its port.
        Assert.Equal(s_senders, Reach(chain, 8472, "udp"));
    }

    [Theory]
    [MemberData(nameof(NodesAndModes))]
    public void A_denied_address_reaches_nothing_even_inside_an_opening(string node, bool audit)
    {
        var geyser = new OpeningSpec { From = ["198.51.100.0/24"], To = [OpeningTarget.Workers, OpeningTarget.ControlPlanes] };
        var spec = CreateSpec(policies => Open(policies, "geyser", geyser) with { Audit = audit, DenyCidrs = [Outsider] });

        var chain = Read(spec, node, Rule("own", "443", "0.0.0.0/0"));

        Assert.All([443, 6443, 8001, 10000, 50000], port => Assert.DoesNotContain(Outsider, Reach(chain, port)));
        Assert.False(chain.Admits("udp", 8001, Outsider));
        Assert.All([443, 10000], port => Assert.True(chain.Admits("tcp", port, "198.51.100.10/32")));
        Assert.False(chain.Admits("tcp", 10000, Prometheus));
        Assert.True(chain.Blocks || chain.Admits("tcp", 50000, "2001:db8::9/128"));
    }

    [Fact]
    public void An_opening_on_control_planes_adds_its_source_to_an_internal_port()
    {
        var metrics = new OpeningSpec
        {
            Ports = ["2381/tcp", "9962-9963/tcp"],
            From = [Prometheus],
            To = [OpeningTarget.ControlPlanes],
        };
        var spec = CreateSpec(policies => Open(policies, "prometheus", metrics));

        var chain = Read(spec, "cp1");

        Assert.Equal([Prometheus], Reach(chain, 2381));
        Assert.Equal([Worker, Pod, Prometheus], Reach(chain, 9963));
        Assert.Equal([Worker, Pod], Reach(chain, 9964));
        Assert.Empty(Reach(chain, 2380));
        Assert.Equal([Worker, Pod], Reach(Read(spec, "w1"), 9963));
    }

    [Theory]
    [InlineData("10250")]
    [InlineData("50000")]
    [InlineData("8899")]
    [InlineData("9100")]
    [InlineData("9000-9999")]
    public void A_port_with_an_own_rule_admits_the_same_sources_in_both_modes(string ports)
    {
        var rule = Rule("own", ports, Prometheus);
        var port = int.Parse(ports.Split('-')[0], null) + (ports.Contains('-') ? 962 : 0);

        var audited = Reach(Read(CreateSpec(policies => policies with { Audit = true }), "w1", rule), port);

        Assert.Equal(Reach(Read(CreateSpec(policies => policies), "w1", rule), port), audited);
        Assert.Contains(Prometheus, audited);
        Assert.DoesNotContain(Outsider, audited);
    }

    [Fact]
    public void An_own_deny_list_opens_nothing_and_is_rejected_where_the_node_would_block()
    {
        var deny = Rule("deny", "1-65535", "0.0.0.0/0, except: 203.0.113.7/32", "'::/0'");
        var enforced = CreateSpec(policies => policies);

        var audited = Read(CreateSpec(policies => policies with { Audit = true }), "w1", deny);
        var fault = Assert.Single(NodeRenderer.Check(Request(enforced, enforced.Nodes[1], deny)), finding => finding.Stops is not null);

        Assert.Equal([Operator, Worker, Pod], Reach(audited, 10250));
        Assert.DoesNotContain(Prometheus, Reach(audited, 8001));
        Assert.Contains("policies.denyCIDRs", fault.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_deny_list_opens_nothing_under_the_users_own_default_block()
    {
        const string Block = "{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}";
        var spec = CreateSpec(policies => policies with { DenyCidrs = [Prometheus] });

        var chain = Read(spec, "plain", Block, Rule("talos", "50000", "0.0.0.0/0"));

        Assert.Empty(Reach(chain, 9100));
        Assert.Equal([Outsider, Operator, Worker, Pod], Reach(chain, 50000));
    }

    [Fact]
    public void Own_rules_that_intersect_on_a_running_node_are_not_made_to_add_up()
    {
        string[] rules = [Rule("site", "9000-9200", "203.0.113.0/24"), Rule("exporter", "9100", Prometheus)];
        var before = Desired(CreateSpec(policies => policies with { HostFirewall = false }), rules);

        var refusal = FirewallRefusals.Find(Desired(CreateSpec(policies => policies), rules), Sample.Converged(before)).First();

        Assert.StartsWith("port 9100/tcp would open to 203.0.113.0/24", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(13, true)]
    [InlineData(14, false)]
    public void An_opening_restricts_ephemeral_ports_only_where_Talos_passes_replies(int minor, bool staysOpen)
    {
        var feed = new OpeningSpec { Ports = ["32000-49999/tcp"], From = [Prometheus] };
        var spec = CreateSpec(policies => Open(policies, "feed", feed) with { Audit = true }) with
        {
            Talos = new ReleaseVersion(1, minor, 0),
        };

        var chain = Read(spec, "w1");

        Assert.Equal((false, staysOpen), (chain.Admits("tcp", 32000, Outsider), chain.Admits("tcp", 40000, Outsider)));
        Assert.Equal(staysOpen, PolicySet.Check(spec, "c").Any(finding => finding.Path == "policies.open.feed"));
    }

    private static PolicySpec Open(PolicySpec policies, string name, OpeningSpec opening) =>
        policies with
        {
            Open = new Dictionary<string, OpeningSpec> { [name] = opening },
        };

    private static string Rule(string name, string ports, params string[] subnets) =>
        $"{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: {name}, portSelector: {{ports: [{ports}], protocol: tcp}}, "
        + $"ingress: [{string.Join(", ", subnets.Select(subnet => $"{{subnet: {subnet}}}"))}]}}";

    private static FirewallChain Read(ClusterSpec spec, string node, params string[] patches) =>
        FirewallChain.Read(spec, new Sensitive(Render(spec, spec.Nodes.Single(other => other.Name == node), patches)));

    private static string[] Reach(FirewallChain chain, int port, string protocol = "tcp") =>
        Array.FindAll(s_senders, sender => chain.Admits(protocol, port, sender));

    public static MatrixTheoryData<string, bool> NodesAndModes => new(["cp1", "w1", "plain"], [true, false]);
}
