using System.Text;
using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Status;
using FilterMode = Slipway.Core.Spec.FilterMode;
using InterfaceSpec = Slipway.Core.Spec.InterfaceSpec;
using NodeSpec = Slipway.Core.Spec.NodeSpec;

namespace Slipway.Core.Tests.Subsystems.Network.Filter;

/// <summary>A run's judgement on what agents really write.</summary>
public sealed class FilterJudgeTests
{
    private static readonly DateTimeOffset s_now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly NodeSpec s_node = Sample.Desired().Spec.Nodes[^1] with { Interface = new InterfaceSpec { Name = "eth0" } };

    private static readonly AgentStatus s_well = new()
    {
        Version = "0.1.0",
        WrittenAt = s_now,
        StartedAt = s_now,
        EverySeconds = 5,
        Mode = Slipway.Xdp.FilterMode.Observe,
        Config = new ConfigStatus
        {
            Path = "/usr/local/etc/slipway/xdp.json",
            Generation = 1,
            Missing = false,
            LoadedAt = s_now,
        },
        Interfaces = [Link("eth0", "own", "driver-frags"), Link("eth1", "off", "none")],
    };

    [Fact]
    public void An_agent_that_guards_in_the_wanted_mode_has_no_problem() => Assert.Empty(Evaluate(s_well));

    [Fact]
    public void An_agent_from_before_mode_guard_is_named_first_with_what_to_do()
    {
        const string Refusal = "xdp.json:3:11: mode: found \"guard\"; expected one of off, observe, enforce";

        var problems = Evaluate(s_well with { Config = s_well.Config with { Findings = [Refusal] }, Problems = [Refusal] });

        Assert.StartsWith("its agent is too old for mode guard and stays in mode observe: build", problems[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Each_thing_that_is_not_so_is_said()
    {
        Assert.Equal(["the agent's mode is off, not observe"], Evaluate(s_well with { Mode = Slipway.Xdp.FilterMode.Off }));
        Assert.Equal(["the running agent has version 0.0.9, but the image has 0.1.0"], Evaluate(s_well with { Version = "0.0.9" }));
        Assert.Equal(
            ["the agent started without a configuration"],
            Evaluate(s_well with { Config = s_well.Config with { Missing = true } })
        );
        Assert.Equal(
            ["the agent rejected its configuration: xdp.json:1:1: no"],
            Evaluate(s_well with { Mode = Slipway.Xdp.FilterMode.Off, Config = s_well.Config with { Findings = ["xdp.json:1:1: no"] } })
        );
        Assert.Equal(
            ["the filter is not attached to eth0: the slot is another's"],
            Evaluate(s_well with { Interfaces = [Link("eth0", "own", "none")] })
        );
        Assert.Equal(
            [
                "the filter is attached to eth0 by tcx, not by XDP: the slot is another's; "
                    + "'slipway doctor' checks driver and firmware; to accept that, write 'xdpSlot: tcx' in the node's profile",
            ],
            Evaluate(s_well with { Interfaces = [Link("eth0", "own", "tcx")] })
        );
        Assert.Empty(Evaluate(s_well with { Interfaces = [Link("eth0", "tcx", "tcx")] }));
        Assert.Equal(["the filter is not attached to any interface"], Evaluate(s_well with { Interfaces = [] }));
        Assert.Equal(
            ["the filter is not attached to any interface"],
            Evaluate(s_well with { Interfaces = [Link("lo", "own", "generic")] })
        );
        Assert.Equal(["the filter is not attached to eth0"], Evaluate(s_well with { Interfaces = [Link("eth7", "own", "driver")] }));
        Assert.Equal(
            ["the filter lost contact with its agent and passes unknown senders"],
            Evaluate(s_well with { HeartbeatStale = true })
        );
        Assert.Equal(["no memory"], Evaluate(s_well with { Problems = ["no memory", "affinity: only a warning"] }));
        Assert.Equal(
            ["the last status of the agent is 16 s old (expected every 5 s)"],
            Evaluate(s_well with { WrittenAt = s_now.AddSeconds(-16) })
        );
        Assert.Empty(Evaluate(s_well with { WrittenAt = s_now.AddSeconds(-15) }));
        Assert.Empty(Evaluate(s_well with { WrittenAt = s_now.AddSeconds(15) }));
        Assert.Equal(
            ["the last status of the agent is dated 2099-01-01 00:00:00Z, which is yet to come"],
            Evaluate(s_well with { WrittenAt = new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero) })
        );
        Assert.StartsWith(
            "cannot read /run/slipway/xdp/status.json",
            Assert.Single(Evaluate(s_well with { Schema = 2 })),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("a program that cannot be joined", 1)]
    public void A_filter_that_follows_may_be_at_tc_only_while_the_slot_is_free(string owner, int problems) =>
        Assert.Equal(problems, Evaluate(s_well with { Interfaces = [Link("eth0", "follow", "tcx") with { Owner = owner }] }).Count);

    [Theory]
    [InlineData("[null]")]
    [InlineData("""[{"name":"eth0"},null]""")]
    [InlineData("""[{"name":null,"slot":"own","attach":"driver"}]""")]
    public void Nulls_make_a_status_unreadable(string interfaces) =>
        Assert.Null(FilterStatus.Read($$"""{"schema":1,"version":"0.1.0","config":{},"interfaces":{{interfaces}}}"""));

    [Theory]
    [InlineData("none", null, null)]
    [InlineData("driver", null, "the filter is attached to eth0")]
    [InlineData("none", "the kernel says no", "the kernel says no")]
    [InlineData("none", "metrics: 0.0.0.0:9967: Address already in use", null)]
    [InlineData("none", "the configuration cannot be kept for a start with a bad one: No space left on device", null)]
    public void Mode_off_counts_only_when_the_filter_has_left_the_kernel(string attach, string? problem, string? found)
    {
        var status = s_well with
        {
            Mode = Slipway.Xdp.FilterMode.Off,
            Interfaces = [Link("eth0", "own", attach)],
            Problems = problem is null ? [] : [problem],
        };

        Assert.Equal(found, FilterJudge.FindOtherSettings(Read(status), FilterMode.Off));
    }

    [Theory]
    [InlineData("all links are blind", 30_000, 0, true)]
    [InlineData("one of four links is blind", 7_500, 22_500, true)]
    [InlineData("a quiet link gets only ARP, LLDP and LACP", 40, 0, false)]
    [InlineData("a busy link gets much ARP", 300, 30_000, false)]
    [InlineData("the filter was mended", 0, 30_000, false)]
    public void A_blind_filter_shows_in_the_growth_of_its_counters(string situation, ulong notIp, ulong read, bool isBlind)
    {
        const ulong Old = 1_000_000_000;
        var before = Read(s_well with { Counters = Count(Old, 0) });
        var after = Read(
            s_well with
            {
                WrittenAt = s_now.AddSeconds(600),
                Counters = Count(Old + (notIp * 600), read * 600),
                Observation = new()
                {
                    Since = s_now,
                    Seconds = 600,
                    SecondsWithStake = 0,
                    Lost = new(),
                    Counters = Count(notIp * 600, read * 600),
                },
            }
        );

        Assert.All([UnparsedPacketDetector.Find(after), UnparsedPacketDetector.Find(before, after)], found =>
            Assert.True(isBlind == (found is not null), situation)
        );

        static CounterStatus[] Count(ulong notIp, ulong read) =>
            [Cell(Slipway.Xdp.Reason.NotIp, notIp), Cell(Slipway.Xdp.Reason.Accepted, read)];

        static CounterStatus Cell(Slipway.Xdp.Reason reason, ulong packets) =>
            new()
            {
                Role = default,
                Group = default,
                Verdict = default,
                Reason = reason,
                Packets = packets,
                Bytes = 0,
            };
    }

    [Fact]
    public void The_alert_for_a_blind_filter_has_the_same_rule()
    {
        var reason = Slipway.Agent.EnumNames.Format(Slipway.Xdp.Reason.NotIp);

        Assert.Matches(
            FormattableString.Invariant(
                $@"reason=.{reason}.* > {UnparsedPacketDetector.MinRate}\)\n.* > {UnparsedPacketDetector.MinShare}\n"
            ),
            File.ReadAllText(Path.Combine(SourceTree.Root, "src/Slipway.Cli/Monitoring/prometheus/rules.yaml"))
        );
    }

    [Fact]
    public void The_image_comes_before_the_service_and_the_service_before_the_agent()
    {
        var word = FileContent.FromText(Encoding.UTF8.GetString(StatusJson.Write(s_well)));
        ExtensionObservation extension = new(FilterExtension.Name, "0.1.0");
        ServiceObservation service = new(FilterExtension.Service, "Running", null, "");

        Assert.Equal(
            ["its image has no extension slipway-xdp (found: nvme-cli)"],
            FilterJudge.Problems(s_node, FilterMode.Observe, null, [new("nvme-cli", "1")], [], word, s_now)
        );
        Assert.Equal(
            ["its image has slipway-xdp 0.1.0, not v0.2.0"],
            FilterJudge.Problems(s_node, FilterMode.Observe, new ReleaseVersion(0, 2, 0), [extension], [service], word, s_now)
        );
        Assert.Equal(
            ["service ext-slipway-xdp is missing"],
            FilterJudge.Problems(s_node, FilterMode.Observe, null, [extension], [], word, s_now)
        );
        Assert.Equal(
            ["ext-slipway-xdp is Waiting: for cri"],
            FilterJudge.Problems(
                s_node,
                FilterMode.Observe,
                null,
                [extension],
                [service with { State = "Waiting", Message = "for cri" }],
                word,
                s_now
            )
        );
        Assert.Equal(
            ["its agent has not written /run/slipway/xdp/status.json"],
            FilterJudge.Problems(s_node, FilterMode.Observe, null, [extension], [service], FileContent.Absent, s_now)
        );
        Assert.Empty(FilterJudge.Problems(s_node, FilterMode.Observe, new ReleaseVersion(0, 1, 0), [extension], [service], word, s_now));
    }

    private static FilterStatus Read(AgentStatus status) => FilterStatus.Read(Encoding.UTF8.GetString(StatusJson.Write(status)))!;

    private static IReadOnlyList<string> Evaluate(AgentStatus status) =>
        FilterJudge.Problems(
            s_node,
            FilterMode.Observe,
            null,
            [new(FilterExtension.Name, "0.1.0")],
            [new(FilterExtension.Service, "Running", null, "")],
            FileContent.FromText(Encoding.UTF8.GetString(StatusJson.Write(status))),
            s_now
        );

    private static InterfaceStatus Link(string name, string slot, string attach) =>
        new()
        {
            Name = name,
            Index = 2,
            Mac = "02:00:00:00:00:01",
            Driver = "veth",
            Mtu = 1500,
            Up = true,
            Slot = slot,
            Attach = attach,
            Owner = "",
            Why = "the slot is another's",
            RxPackets = 0,
            RxBytes = 0,
            TxPackets = 0,
            TxBytes = 0,
            RxErrors = 0,
            TxErrors = 0,
        };
}
