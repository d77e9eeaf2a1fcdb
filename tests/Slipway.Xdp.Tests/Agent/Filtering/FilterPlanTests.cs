using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Agent.Filtering;

public sealed class FilterPlanTests
{
    private const ulong Sol = StakeJoin.LamportsPerSol;

    [Theory]
    [InlineData(0ul, 0)]
    [InlineData(7_812ul, 0)]
    [InlineData(15_625ul, 1)]
    [InlineData(499_999ul, 5)]
    [InlineData(500_000ul, 6)]
    [InlineData(1_000_000ul, 7)]
    [InlineData(18_000_000_000ul, 7)]
    public void Weight_doubles_with_stake(ulong sol, int weight) => Assert.Equal(weight, FilterPlan.WeightOf(sol * Sol));

    [Fact]
    public void Learnt_roles_win_over_configured_ones_but_never_reach_a_protected_port()
    {
        var contact = ContactAt("192.0.2.9");
        IReadOnlyList<IPAddress> addresses = [IPAddress.Parse("192.0.2.9")];
        var config = AgentConfig.Default;
        var plan = FilterPlan.Create(config, StakeTable.Empty, addresses, contact);

        Assert.Equal(PortRole.Tvu, plan.RoleOf(TransportProtocol.Udp, 8001));
        Assert.Equal(PortRole.Guarded, plan.RoleOf(TransportProtocol.Udp, 8002));
        Assert.Equal(PortRole.Rpc, plan.RoleOf(TransportProtocol.Tcp, 8899));
        Assert.Equal(PortRole.None, plan.RoleOf(TransportProtocol.Tcp, 6443));
        Assert.Equal(50093, plan.ShredVersion);
        // It may change at any moment, by set-identity.
        Assert.True(PlannedPolicy.Create(plan, config).Identity.IsEmpty);
        var unlearnt = FilterPlan.Create(config with { LearnPorts = false }, StakeTable.Empty, addresses, contact);
        Assert.Equal(PortRole.Guarded, unlearnt.RoleOf(TransportProtocol.Udp, 8001));
    }

    /// <summary>A spare with the same identity: what runs here listens elsewhere.</summary>
    [Fact]
    public void Nothing_is_learnt_of_the_same_identity_at_another_address()
    {
        var plan = FilterPlan.Create(AgentConfig.Default, StakeTable.Empty, [IPAddress.Parse("192.0.2.9")], ContactAt("192.0.2.8"));

        Assert.Equal(PortRole.Guarded, plan.RoleOf(TransportProtocol.Udp, 8001));
        Assert.Equal(0, plan.ShredVersion);
    }

    [Fact]
    public void Everyone_who_is_known_is_a_peer_once_for_each_reason()
    {
        var config = AgentConfig.Default with
        {
            Operators = [IPNetwork.Parse("198.51.100.0/24")],
            Banned = [IPNetwork.Parse("203.0.113.0/24")],
        };
        var stake = StakeTable.Empty with
        {
            Stakes =
            [
                StakedAddress.Create(IPAddress.Parse("192.0.2.1"), 1_000_000 * Sol),
                StakedAddress.Create(IPAddress.Parse("192.0.2.2"), 0),
            ],
        };

        var plan = FilterPlan.Create(
            config,
            stake,
            [IPAddress.Parse("192.0.2.9"), IPAddress.Parse("127.0.0.1"), IPAddress.Parse("::ffff:192.0.2.9")]
        );

        Assert.Equal(
            [
                ("198.51.100.0/24", PeerClass.Operator, 0),
                ("192.0.2.9/32", PeerClass.Own, 0),
                ("203.0.113.0/24", PeerClass.Banned, 0),
                ("192.0.2.1/32", PeerClass.Staked, 7),
                ("192.0.2.2/32", PeerClass.Known, 0),
            ],
            plan.Peers.Select(peer => (peer.Network, peer.Class, peer.Weight))
        );
        Assert.Equal([IPAddress.Parse("192.0.2.9")], plan.OwnAddresses);
    }

    /// <summary>Anybody can be in gossip, and an RPC can invent stake.</summary>
    [Fact]
    public void Stake_lifts_no_ban_of_a_network()
    {
        var config = AgentConfig.Default with { Banned = [IPNetwork.Parse("192.0.2.0/31")] };

        var plan = FilterPlan.Create(config, TableOf(3, 2, 1), []);

        Assert.Equal(["192.0.2.0/31", "192.0.2.2/32"], plan.Peers.Select(peer => peer.Network));
    }

    [Fact]
    public void The_same_peers_are_the_same_table_wherever_they_were_read_and_another_stake_is_another()
    {
        Assert.True(PeersOf(4, 7).IsSameAs(PeersOf(4, 7)));
        Assert.False(PeersOf(4, 7).IsSameAs(PeersOf(5, 7)));
        Assert.False(PeersOf(4, 7).IsSameAs(PeersOf(4)));
        Assert.False(
            PeersOf(4)
                .IsSameAs(
                    FilterPlan.Create(AgentConfig.Default with { Known = [IPNetwork.Parse("198.51.100.0/24")] }, TableOf(4), []).Peers
                )
        );
    }

    [Theory]
    [InlineData("192.0.2.1")]
    [InlineData("255.255.255.255")]
    [InlineData("2001:db8::6")]
    [InlineData("::1")]
    [InlineData("ff00:ffff:ffff:ffff:ffff:ffff:ffff:ffff")]
    public void An_address_of_the_table_is_the_one_that_was_put_into_it(string text) =>
        Assert.Equal(text, StakedAddress.Create(IPAddress.Parse(text), 1).Address.ToString());

    [Fact]
    public void Configured_own_addresses_replace_the_interfaces()
    {
        var config = AgentConfig.Default with { OwnAddresses = [IPAddress.Parse("192.0.2.50")] };

        Assert.Equal(
            [IPAddress.Parse("192.0.2.50")],
            FilterPlan.Create(config, StakeTable.Empty, [IPAddress.Parse("192.0.2.9")]).OwnAddresses
        );
    }

    [Fact]
    public void Unknown_senders_get_the_pool_of_peers_unless_the_table_lists_all_validators_or_the_configuration_has_limits()
    {
        var configured = new LimitsConfig
        {
            Overrides =
            [
                new(null, PeerGroup.Unknown, LimitScope.Source, new RateLimit(10, 30)),
                new(null, PeerGroup.Unknown, LimitScope.Total, new RateLimit(50, 60)),
            ],
        };
        var ours = TableOf(4) with { IsCurrent = true };

        Assert.Equal((4_096, 16_000), RatesOf(new LimitsConfig(), ours, "192.0.2.0"));
        Assert.Equal((4_096, 80_000), RatesOf(new LimitsConfig(), ours with { IsCurrent = false }, "192.0.2.0"));
        // Another cluster's, or none: everybody may be a stakeholder.
        Assert.Equal((4_096, 80_000), RatesOf(new LimitsConfig(), ours, "198.51.100.1"));
        Assert.Equal((4_096, 80_000), RatesOf(new LimitsConfig(), StakeTable.Empty, "192.0.2.0"));
        Assert.Equal((10, 50), RatesOf(configured, StakeTable.Empty, "192.0.2.0"));
        Assert.Equal((10, 50), RatesOf(configured, ours, "192.0.2.0"));
    }

    [Theory]
    [InlineData(FilterMode.Guard)]
    [InlineData(FilterMode.Enforce)]
    public void Without_a_stake_source_the_mode_holds_and_only_the_limits_for_validators_grow(FilterMode mode)
    {
        var plan = FilterPlan.Create(AgentConfig.Default with { Mode = mode }, StakeTable.Empty, []);

        Assert.Equal(mode, plan.Mode);
        Assert.True(ForUnknown(plan, PortRole.Gossip) is { TotalRate: 80_000, NewcomerRate: 2184, NewcomerBurst: 16_384 });
        Assert.True(ForUnknown(plan, PortRole.Rpc) is { TotalRate: 3000, NewcomerBurst: 400 });
    }

    [Theory]
    [InlineData(FilterMode.Guard, 50, 80_000)]
    [InlineData(FilterMode.Guard, 500_000, 500_000)]
    [InlineData(FilterMode.Enforce, 50, 50)]
    public void The_guard_suspends_limits_that_are_too_low_for_validators_while_their_stake_table_is_missing(
        FilterMode mode,
        int configured,
        int expected
    )
    {
        var limits = new LimitsConfig
        {
            Overrides = [new(null, PeerGroup.Unknown, LimitScope.Total, new RateLimit(configured, configured))],
        };
        var config = AgentConfig.Default with { Mode = mode, Limits = limits, Stake = new StakeConfig() };

        var missing = FilterPlan.Create(config, StakeTable.Empty, []);
        var present = FilterPlan.Create(config, TableOf(4), [IPAddress.Parse("192.0.2.0")]);
        var unwanted = FilterPlan.Create(config with { Stake = null }, StakeTable.Empty, []);

        Assert.Equal(expected, ForUnknown(missing, PortRole.Gossip).TotalRate);
        Assert.Equal(configured, ForUnknown(missing, PortRole.Rpc).TotalRate);
        Assert.Equal(configured, ForUnknown(present, PortRole.Gossip).TotalRate);
        Assert.Equal(configured, ForUnknown(unwanted, PortRole.Gossip).TotalRate);
    }

    [Fact]
    public void Without_a_pool_or_a_table_an_unknown_sender_has_no_limit_of_its_own()
    {
        var limits = new LimitsConfig { Overrides = [new(null, PeerGroup.Unknown, LimitScope.Total, null)] };

        Assert.Equal((null, null), RatesOf(limits, StakeTable.Empty, "192.0.2.0"));
        Assert.Equal((4_096, null), RatesOf(limits, TableOf(4), "192.0.2.0"));
    }

    [Fact]
    public void Only_a_role_with_several_UDP_ports_protects_quiet_ports()
    {
        var plan = FilterPlan.Create(AgentConfig.Default, StakeTable.Empty, []);

        Assert.Equal([PortRole.Guarded], plan.Limits.Where(limit => limit.ProtectsQuietPorts).Select(limit => limit.Role).Distinct());
    }

    [Fact]
    public void A_role_that_the_validator_does_not_name_leaves_no_room_on_the_other_ports()
    {
        var plan = FilterPlan.Create(AgentConfig.Default, StakeTable.Empty, [IPAddress.Parse("192.0.2.9")], ContactAt("192.0.2.9"));

        var guarded = plan.Limits.Single(limit => limit is { Role: PortRole.Guarded, Group: PeerGroup.Staked });

        Assert.Equal((12_000, 344_000), (guarded.SourceRate, guarded.TotalRate));
    }

    [Fact]
    public void A_configured_gossip_port_keeps_its_role_only_until_the_validator_names_another()
    {
        var config = AgentConfig.Default with
        {
            Ports = [new() { Ports = new(TransportProtocol.Udp, 8020, 8020), Role = PortRole.Gossip }],
        };
        IPAddress[] own = [IPAddress.Parse("192.0.2.9")];

        var before = FilterPlan.Create(config, StakeTable.Empty, own);
        var after = FilterPlan.Create(config, StakeTable.Empty, own, new(0, [new(own[0], TransportProtocol.Udp, 8001, PortRole.Gossip)]));

        Assert.Equal(PortRole.Gossip, before.RoleOf(TransportProtocol.Udp, 8020));
        Assert.Equal(PortRole.Guarded, after.RoleOf(TransportProtocol.Udp, 8020));
    }

    [Fact]
    public void The_validator_is_asked_on_the_RPC_port_whatever_the_stake_source_is()
    {
        var rpc = new PortConfig { Ports = new(TransportProtocol.Tcp, 7899, 7900), Role = PortRole.Rpc };
        var config = AgentConfig.Default with { Ports = [rpc] };
        var remote = config with { Stake = new StakeConfig { Rpc = new Uri("https://rpc.example") } };

        Assert.All([config, remote], one => Assert.Equal("http://127.0.0.1:7899", one.Validator?.Source));
        Assert.Null((config with { Mode = FilterMode.Off }).Validator);
    }

    private static LimitStatus ForUnknown(FilterPlan plan, PortRole role) =>
        plan.Limits.Single(limit => limit.Role == role && limit.Group == PeerGroup.Unknown);

    private static OwnContact ContactAt(string address) =>
        new(
            50093,
            [
                new LearntPort(IPAddress.Parse(address), TransportProtocol.Udp, 8001, PortRole.Tvu),
                new LearntPort(IPAddress.Parse(address), TransportProtocol.Tcp, 6443, PortRole.Rpc),
            ]
        );

    private static (int? Source, int? Total) RatesOf(LimitsConfig limits, StakeTable stake, string own)
    {
        var limit = FilterPlan
            .Create(AgentConfig.Default with { Limits = limits }, stake, [IPAddress.Parse(own)])
            .Limits.Single(limit => limit is { Role: PortRole.Gossip, Group: PeerGroup.Unknown });
        return (limit.SourceRate, limit.TotalRate);
    }

    private static PlannedPeers PeersOf(params IEnumerable<ulong> stakes) =>
        FilterPlan.Create(AgentConfig.Default, TableOf([.. stakes]), []).Peers;

    private static StakeTable TableOf(params IReadOnlyList<ulong> stakes) =>
        StakeTable.Empty with
        {
            Stakes = [.. stakes.Select((stake, index) => StakedAddress.Create(new IPAddress([192, 0, 2, (byte)index]), stake))],
        };
}
