using System.Net;
using System.Text;
using System.Text.Json;
using Slipway.Agent;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Agent.Stake;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Rules;
using Slipway.MachineConfig;
using Slipway.Testing.Specs;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;

namespace Slipway.Core.Tests.Spec;

public sealed class FilterKeysTests
{
    private const string Guard = "mode: guard, stake: {rpc: 'http://127.0.0.1:8899'}";
    private const string Apart = "cpus: {housekeeping: 0-1, network: 2-3, workload: 4-31}";

    [Fact]
    public void The_agent_gets_mode_feeds_and_limits()
    {
        var config = ReadByAgent(
            """
            mode: guard, stake: {rpc: "http://127.0.0.1:8899"}, known: [198.18.7.0/24, "2001:db8:7::/48"],
              limits: {staked: {total: none}, roles: {tvu: {known: {source: {packetsPerSecond: 70000, burst: 900}}}}}
            """
        );

        Assert.Equal(Slipway.Xdp.FilterMode.Guard, config.Mode);
        Assert.Equal([IPNetwork.Parse("198.18.7.0/24"), IPNetwork.Parse("2001:db8:7::/48")], config.Known);
        Assert.Equal(
            [
                new LimitOverride(null, PeerGroup.Staked, LimitScope.Total, null),
                new LimitOverride(PortRole.Tvu, PeerGroup.Known, LimitScope.Source, new RateLimit(70_000, 900)),
            ],
            config.Limits.Overrides.OrderBy(limit => limit.Role)
        );
    }

    [Fact]
    public void A_raised_limit_is_the_number_that_was_typed_and_lifts_no_other()
    {
        var config = ReadByAgent(
            """
            mode: observe, limits: {unknown: {total: {packetsPerSecond: 300000}},
              roles: {vote: {unknown: {newcomers: {packetsPerSecond: 9000}}, staked: {source: {packetsPerSecond: 50000}}}}}
            """
        );

        var limits = PlannedLimits.Create(config.Limits, [], isOurs: true, isCurrent: true).ToDictionary(one => (one.Role, one.Group));

        Assert.True(limits[(PortRole.TpuQuic, PeerGroup.Unknown)] is { TotalRate: 300_000, NewcomerRate: 5_000 });
        Assert.True(limits[(PortRole.Vote, PeerGroup.Unknown)] is { TotalRate: 300_000, NewcomerRate: 9_000 });
        Assert.True(limits[(PortRole.Vote, PeerGroup.Staked)] is { SourceRate: 50_000, IsFlat: true });
    }

    [Fact]
    public void The_highest_defaults_can_be_written_as_limits()
    {
        var defaults = LimitTable.Create([], []).Select(entry => entry.Limit).OfType<RateLimit>().ToList();
        var highest = new RateLimit(defaults.Max(limit => limit.PacketsPerSecond), defaults.Max(limit => limit.Burst));

        var config = ReadByAgent(
            $"mode: observe, limits: {{staked: {{total: {{packetsPerSecond: {highest.PacketsPerSecond}, burst: {highest.Burst}}}}}}}"
        );

        Assert.Equal(highest, Assert.Single(config.Limits.Overrides).Limit);
    }

    [Fact]
    public void Guard_needs_no_stake_source() => Assert.Equal(Slipway.Xdp.FilterMode.Guard, ReadByAgent("mode: guard").Mode);

    [Fact]
    public void The_roles_are_those_of_the_agent() => Assert.Equal(LimitTable.Roles.Select(EnumNames.Format), LimitKeys.Roles);

    [Theory]
    [InlineData("mode: guard", null)]
    [InlineData("known: [203.0.113.9/32]", "error: xdp.known[0]: 203.0.113.9/32 is within 203.0.113.0/24 in policies.denyCIDRs")]
    [InlineData("known: [203.0.0.0/16]", null)]
    [InlineData("known: [0.0.0.0/0]", "warning: xdp.known[0]: 0.0.0.0/0 is so large")]
    [InlineData("known: [feed.example.org]", "error: xdp.known[0]")]
    [InlineData("limits: {roles: {serve_repair: {}}}", "serve-repair")]
    [InlineData("limits: {roles: {tvu: {roles: {}}}}", "error: xdp.limits.roles.tvu")]
    [InlineData("limits: {known: {newcomers: none}}", "error: xdp.limits.known")]
    [InlineData("limits: {unknown: {source: 500}}", "{packetsPerSecond: 5000}, or none")]
    [InlineData("limits: {unknown: {source: {burst: 5}}}", "packetsPerSecond")]
    [InlineData("limits: {unknown: {source: {packetsPerSecond: 0}}}", "error: xdp.limits.unknown.source.packetsPerSecond")]
    [InlineData("limits: {known: {total: {packetsPerSecond: 10000, burst: 10}}}", "allows only 2500 packets per second")]
    [InlineData("limits: {known: {total: {packetsPerSecond: 10000, burst: 40}}}", null)]
    [InlineData("limits: {roles: {tvu: {known: {source: {packetsPerSecond: 9}, total: {packetsPerSecond: 8}}}}}", "can never reach")]
    public void Mistakes_are_found(string xdp, string? finding)
    {
        var findings = SpecReader.Read("c", Text(xdp)).Findings;

        Assert.Contains(finding ?? "", string.Join('\n', findings), StringComparison.Ordinal);
        Assert.Equal(finding is null ? 0 : 1, findings.Count);
    }

    [Theory]
    [InlineData(true, Apart, "0-1")]
    [InlineData(true, "cpus: {housekeeping: 0-11, network: 12-13, workload: 14-31}", "4-11")]
    [InlineData(true, "cpus: {housekeeping: 0-1, workload: 2-31}", "")]
    [InlineData(false, Apart, "")]
    public void The_quarantine_has_a_limit_and_CPUs_that_serve_neither_NIC_nor_validator(bool isOn, string profile, string cpus)
    {
        var config = ReadByAgent(WithValidator($"{Guard}, quarantine: {(isOn ? "true" : "false")}", $"client: agave, {profile}"));

        var policy = PlannedPolicy.Create(FilterPlan.Create(config, StakeTable.Empty, []), config);

        Assert.Equal(cpus, new CpuSet(policy.QuarantineCpus).ToString());
        Assert.Equal(
            cpus.Length > 0 ? [BucketLimit.Create(5000, 500)] : [],
            policy.Limits.Where(limit => limit.Key == (PortRole.None, PeerGroup.Unknown)).Select(limit => limit.Value.Total)
        );
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(", nic: {features: {rxvlan: false}}", true)]
    public void A_VLAN_has_a_quarantine_only_if_the_NIC_leaves_its_tag(string nic, bool hasOne)
    {
        var node = WithValidator(Guard, $"client: agave, {Apart}{nic}", ", vlan: {id: 7, addresses: [10.0.0.21/24]}").Nodes[^1];

        Assert.Equal(hasOne, NodeQuarantine.ChooseCpus(node) is not null);
    }

    [Fact]
    public void The_emergency_switch_takes_the_quarantine_out_as_the_spec_would()
    {
        var switched = FilterSettings.Observing(Config("guard"))!.Reveal();

        Assert.DoesNotContain("quarantine", switched, StringComparison.Ordinal);
        Assert.Empty(ConfigDiff.Between(switched, Config("observe").Reveal()));

        static Sensitive Config(string mode)
        {
            var spec = WithValidator($"mode: {mode}, stake: {{rpc: 'http://127.0.0.1:8899'}}, quarantine: true", $"client: agave, {Apart}");
            var content = JsonSerializer.Serialize(AgentConfigJson.Render(spec, spec.Nodes[^1]));
            var file = $"{{mountPath: {FilterExtension.ConfigFile}, content: {content}}}";
            return new($"{{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: slipway-xdp, configFiles: [{file}]}}");
        }
    }

    [Fact]
    public void The_agent_gets_the_marks()
    {
        var marks = ReadByAgent("marks: {stakedDscp: 46, knownDscp: 10, unknownDscp: 0, metadata: true}").Marks;

        Assert.Equal([0, 10, 46], LimitTable.Groups.Select(group => marks.Dscp[group]));
        Assert.True(marks.Metadata);
    }

    [Theory]
    [InlineData(Guard + ", quarantine: true, marks: {stakedDscp: 46}", "client: agave, " + Apart, null)]
    [InlineData(
        Guard + ", quarantine: true",
        "client: agave",
        "warning: xdp.quarantine: excess packets from unknown senders are dropped instead of quarantined on v1: the profile"
    )]
    [InlineData(Guard + ", quarantine: true", "client: agave, xdpSlot: tcx, " + Apart, "a filter at the tc hook")]
    [InlineData(Guard + ", quarantine: true", "client: firedancer, " + Apart, "AF_XDP")]
    [InlineData(Guard + ", quarantine: true, version: 0.3.0", "client: agave, " + Apart, "error: xdp.quarantine: the extension")]
    [InlineData("mode: observe, quarantine: true", "client: agave, " + Apart, "nothing is quarantined")]
    [InlineData("marks: {metadata: true}", "client: agave", "the XDP filter is off")]
    [InlineData("mode: observe, marks: {knownDscp: 10}", "client: agave, xdpSlot: tcx", "no packet is marked on v1")]
    public void A_quarantine_or_mark_that_cannot_work_is_named(string xdp, string profile, string? finding)
    {
        var spec = WithValidator(xdp, profile);

        var findings = FilterRules.CheckQuarantine(spec, "c").Concat(FilterRules.CheckMarks(spec, "c")).ToList();

        Assert.Contains(finding ?? "", string.Join('\n', findings), StringComparison.Ordinal);
        Assert.Equal(finding is null ? 0 : 1, findings.Count);
    }

    [Theory]
    [InlineData("bond: {members: [{name: a}, {name: b}]}", "a b")]
    [InlineData("bond: {members: [{pci: '0000:81:00.0'}, {pci: '0000:81:00.1'}]}", "eth0")]
    [InlineData(
        "bond: {members: [{mac: '02:00:00:00:00:01'}, {mac: '02:00:00:00:00:02'}]}, vlan: {id: 7, addresses: [10.0.0.21/24]}",
        "eth0"
    )]
    public void The_slot_reaches_every_member_of_a_bond_however_it_is_chosen(string link, string names) =>
        Assert.All(["client: firedancer", "client: agave, xdpSlot: follow"], profile =>
        {
            var spec = WithValidator(Guard, profile, $", {link}");

            Assert.Equal(
                names.Split(' ').Select(name => $"{name} Follow"),
                ReadByAgent(spec).Interfaces.Select(nic => $"{nic.Name} {nic.Slot}")
            );
            Assert.Single(new FilterStatus { Interfaces = [new("a", "follow", "tcx", null)] }.FindUnguarded(spec.Nodes[^1]));
        });

    [Fact]
    public void Firedancer_without_an_interface_is_warned_of()
    {
        var spec = WithValidator("mode: observe", "client: firedancer");

        Assert.Empty(FilterRules.CheckValidators(spec, "c"));
        var finding = Assert.Single(FilterRules.CheckValidators(spec with { Nodes = [spec.Nodes[^1] with { Interface = null }] }, "c"));
        Assert.Contains("XDP slot of every NIC of v1", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Guard, true, 0)]
    [InlineData("mode: guard, stake: {rpc: 'http://127.0.0.1:9000'}", true, 1)]
    [InlineData("mode: guard, stake: {rpc: 'http://127.0.0.1:9000'}", false, 0)]
    [InlineData("mode: enforce, stake: {rpc: 'https://rpc.example'}", true, 0)]
    public void A_local_stake_source_must_use_the_port_of_the_specs_validators(string xdp, bool hasValidator, int warnings)
    {
        var validators = SpecReader.Read("c", GoodSpecs.Complete).Spec!.Validators;
        var spec = WithValidator(xdp, "client: agave") with { Validators = hasValidator ? validators : [] };

        Assert.Equal(warnings, FilterRules.CheckValidators(spec, "c").Count(one => one.Path == "xdp.stake"));
    }

    [Theory]
    [InlineData("client: agave", false)]
    [InlineData("client: agave, extensions: [example/slipway-xdp]", true)]
    public void Mode_off_names_no_NIC_and_is_rendered_only_for_an_image_with_the_filter(string profile, bool isRendered)
    {
        var spec = WithValidator("mode: off", profile);

        Assert.Equal(isRendered, AgentConfigJson.IsRendered(spec, spec.Nodes[^1]));
        Assert.True(
            ConfigReader.Read(Encoding.UTF8.GetBytes(AgentConfigJson.RenderOff(spec.Nodes[^1]))).Config
                is { Mode: Slipway.Xdp.FilterMode.Off, Interfaces: [{ Name: "lo", Slot: Slipway.Xdp.Attaching.SlotPolicy.Off }] }
        );
    }

    private static ClusterSpec WithValidator(string xdp, string profile, string link = "")
    {
        var read = SpecReader.Read(
            "c",
            $$"""
            {{GoodSpecs.Minimal}}
              - {name: v1, address: 10.0.0.21, role: worker, profile: big, interface: {name: eth0{{link}} }, install: {disk: /dev/sda} }
            profiles: {big: {installer: 'registry.example/installer:v1', {{profile}} } }
            xdp: { {{xdp}} }
            """
        );
        Assert.True(read.Spec is not null, string.Join('\n', read.Findings));
        return read.Spec;
    }

    private static string Text(string xdp) => $"{GoodSpecs.Minimal}\npolicies: {{denyCIDRs: [203.0.113.0/24]}}\nxdp: {{{xdp}}}\n";

    private static AgentConfig ReadByAgent(string xdp) => ReadByAgent(SpecReader.Read("c", Text(xdp)).Spec!);

    private static AgentConfig ReadByAgent(ClusterSpec spec)
    {
        var read = ConfigReader.Read(Encoding.UTF8.GetBytes(AgentConfigJson.Render(spec, spec.Nodes[^1])));
        Assert.Empty(read.Findings);
        return read.Config!;
    }
}
