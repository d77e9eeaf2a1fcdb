using Slipway.Core.Configs;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;
using static Slipway.Core.Tests.Engine.Plans.FirewallSpecs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

/// <summary>On a terminal, a plan describes a firewall change by its rules.</summary>
public sealed class FirewallDescriptionTests
{
    [Fact]
    public void A_brief_plan_lists_only_the_rules_that_change_and_no_documents()
    {
        var spec = CreateSpec(policies => policies);
        var moved = spec with { Network = spec.Network with { OperatorCidrs = ["198.51.100.0/24"] } };

        var action = DescribeChange(spec, moved);

        Assert.Empty(action.Changes);
        Assert.Equal(
            [
                "removes the firewall rule for 192.0.2.0/24: 50000-50001/tcp, 10250/tcp",
                "adds a firewall rule for operators: 50000-50001/tcp, 10250/tcp",
                "firewall change: tested for 1m first",
            ],
            action.Consequences
        );
    }

    [Fact]
    public void A_brief_plan_names_the_newly_blocked_network_among_many()
    {
        string[] denied = [.. Enumerable.Range(1, 5).Select(number => $"203.0.113.{number}/32")];

        var action = DescribeChange(
            CreateSpec(policies => policies with { DenyCidrs = denied[..4] }),
            CreateSpec(policies => policies with { DenyCidrs = denied })
        );

        Assert.Equal("adds a firewall exception that blocks 203.0.113.5/32: 8000-10000/udp, 8000-8002/tcp", action.Consequences[0]);
    }

    [Fact]
    public void Without_the_default_block_a_plan_says_what_a_new_rule_closes()
    {
        var open = new Dictionary<string, OpeningSpec>
        {
            ["mine"] = new() { Ports = ["9100/tcp"], From = ["203.0.113.60/32"] },
        };

        var action = DescribeChange(
            CreateSpec(policies => policies with { Audit = true }),
            CreateSpec(policies => policies with { Audit = true, Open = open })
        );

        Assert.Equal("closes these ports to everybody except 203.0.113.60/32: 9100/tcp", action.Consequences[0]);
    }

    [Fact]
    public void A_deny_list_is_not_described_as_an_opening()
    {
        var action = DescribeChange(
            CreateSpec(policies => policies with { HostFirewall = false }),
            CreateSpec(policies => policies with { Audit = true, DenyCidrs = ["203.0.113.66/32"] })
        );

        Assert.Contains("Talos' firewall blocks 203.0.113.66/32: 1-65535/tcp, 1-65535/udp", action.Consequences);
        Assert.DoesNotContain(action.Consequences, line => line.Contains("everybody (not", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("::/0", "0.0.0.0/0", "0.0.0.0/0")]
    [InlineData("::/0", "1.0.0.0/8 2.0.0.0/8 3.0.0.0/8 4.0.0.0/8 64.0.0.0/2", "1.0.0.0/8, 2.0.0.0/8, 3.0.0.0/8, 4.0.0.0/8, 64.0.0.0/2")]
    public void A_changed_rule_names_every_new_source(string before, string after, string expected)
    {
        var spec = CreateSpec(policies => policies);

        var lines = new FirewallText(spec, MemberAddresses.None).DescribeChange(Read(before), Read(after));

        Assert.Equal(["removes the firewall rule for ::/0: 9100/tcp", $"adds a firewall rule for {expected}: 9100/tcp"], lines);

        FirewallChain Read(string subnets) =>
            FirewallChain.Read(
                spec,
                new(
                    $$"""
                    {apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}
                    ---
                    apiVersion: v1alpha1
                    kind: NetworkRuleConfig
                    name: metrics
                    portSelector: {ports: [9100], protocol: tcp}
                    ingress: [{{string.Join(", ", subnets.Split(' ').Select(subnet => $"{{subnet: '{subnet}'}}"))}}]
                    """
                )
            );
    }

    [Fact]
    public void A_brief_plan_keeps_the_settings_that_change_beside_the_firewall()
    {
        var spec = CreateSpec(policies => policies);
        var moved = spec with { Network = spec.Network with { ServiceCidrs = ["10.112.0.0/12"] } };

        // A rollback restores the firewall and the other settings in one action.
        var open = Sample.Converged(Desired(CreateSpec(policies => policies with { HostFirewall = false })));
        var action = FirewallDescription.DescribeByRules(ConfigPlanner.Workers(Desired(moved), open)[1]);

        Assert.Contains(action.Changes, change => change.After?.Contains("10.112.0.0/12", StringComparison.Ordinal) == true);
        Assert.StartsWith($"change Talos' firewall and {action.Changes.Count} other setting", action.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_brief_plan_lists_all_rules_of_a_new_firewall()
    {
        var action = DescribeChange(CreateSpec(policies => policies with { HostFirewall = false }), CreateSpec(policies => policies));

        Assert.Equal(("change Talos' firewall", 0), (action.Summary, action.Changes.Count));
        Assert.Contains("  operators, nodes: 50000-50001/tcp", action.Consequences);
    }

    private static PlannedAction DescribeChange(ClusterSpec before, ClusterSpec after) =>
        FirewallDescription.DescribeByRules(
            Planner.Plan(Desired(after), Sample.Converged(Desired(before))).Actions.First(action => action.Target == "w2")
        );
}
