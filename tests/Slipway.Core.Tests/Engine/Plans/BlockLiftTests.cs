using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>The emergency switch lifts the default block only if that changes nothing else.</summary>
public sealed class BlockLiftTests
{
    private static readonly ClusterSpec s_enforced = CreateSpec(policies => policies with { DenyCidrs = ["198.18.0.0/24"] });

    [Fact]
    public void An_unchanged_spec_has_no_obstacle() => Assert.Null(FindObstacle(policies => policies));

    [Fact]
    public void A_pending_deny_list_is_left_to_up() =>
        Assert.Contains(
            "would close port",
            FindObstacle(policies => policies with { DenyCidrs = ["9.0.0.0/8"] }),
            StringComparison.Ordinal
        );

    [Fact]
    public void A_pending_opening_is_left_to_up()
    {
        var open = new Dictionary<string, OpeningSpec>
        {
            ["draft"] = new() { Ports = ["8899/tcp"], From = ["203.0.113.0/24"] },
        };

        Assert.Equal(
            "the spec's rules would open port 8899/tcp to 203.0.113.0/24",
            FindObstacle(policies => policies with { Open = open })
        );
    }

    [Fact]
    public void A_pending_removal_from_the_deny_list_is_left_to_up() =>
        Assert.Equal("the spec's rules would no longer block 198.18.0.0/24", FindObstacle(policies => policies with { DenyCidrs = [] }));

    [Fact]
    public void A_pending_move_of_the_RPC_is_left_to_up() =>
        Assert.Equal(
            "the spec's rules would open the RPC port 8899 to anyone",
            FindObstacle(policies => policies with { Rpc = new(7899, 7900) })
        );

    [Fact]
    public void A_rule_that_would_drop_replies_keeps_the_block()
    {
        const string Rule = """
            apiVersion: v1alpha1
            kind: NetworkRuleConfig
            name: wide
            portSelector: {ports: [40000-45000], protocol: udp}
            ingress: [{subnet: 10.9.0.0/16}]
            """;

        Assert.Contains("the rule wide would drop replies", FindObstacle(policies => policies, Rule), StringComparison.Ordinal);
    }

    private static string? FindObstacle(Func<PolicySpec, PolicySpec> change, params string[] patches)
    {
        var node = s_enforced.Nodes[1];
        var audited = s_enforced with { Policies = change(s_enforced.Policies with { Audit = true }) };
        return new BlockLift(audited, node, Read(s_enforced), Read(audited)).FindObstacle(MemberAddresses.None);

        FirewallChain Read(ClusterSpec spec) => FirewallChain.Read(spec, new Sensitive(Render(spec, node, patches)));
    }
}
