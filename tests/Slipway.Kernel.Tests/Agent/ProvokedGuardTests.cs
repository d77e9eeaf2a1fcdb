using System.Net;
using System.Net.Sockets;
using Slipway.Core.Evidence;
using Slipway.Core.Filter;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Probe;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>The commands and the judgement of 'verify --provoke-guard', with the real probe, agent and filter.</summary>
[Collection(nameof(Alone))]
public sealed class ProvokedGuardTests
{
    [Fact]
    public async Task The_provocation_arms_the_guard_and_costs_the_stranger_packets_and_the_stakeholder_nothing()
    {
        // The validator has every port of the default range.
        var policies = new PolicySpec();
        using var wire = new VethPair();
        using var home = new AgentHome(wire.Node);
        using var rpc = new SolanaRpc(wire.Node, "127.0.0.1:8899", new SolanaCluster("10.77.0", Validators: 2));
        using var first = new UdpInbox(wire, 8000);
        using var gossip = new UdpInbox(wire, 8001);
        using var third = wire.Node.Inside(() => new UdpClient(8002, AddressFamily.InterNetwork));
        // The stakeholder is 10.77.0.2; the probe's connections come from a stranger.
        wire.World.Ip("addr", "add", "10.77.0.9/24", "dev", VethPair.WorldLink);
        wire.World.Ip("route", "add", "10.77.0.1/32", "dev", VethPair.WorldLink, "src", "10.77.0.9");
        home.Configure(
            $$"""
            "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}],
            "quarantine": {"cpus": "0", "packetsPerSecond": 50},
            "limits": {"roles": {"gossip": {"unknown": {"source": {"packetsPerSecond": 200} } } } },
            "ports": [{"ports": "{{policies.Gossip.Text}}/udp", "role": "guarded"}, {"ports": "{{policies.Rpc.Text}}/tcp", "role": "rpc"}]
            """
        );
        using var agent = home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { Stale: null });
        var before = ReadStatus(home);
        Assert.Null(GuardTrial.FindObstacle(before));

        var overflowing = Task.Run(() => Probes.Run(wire.Node, GuardTrial.Overflow(policies).Arguments));
        var node = IPAddress.Parse("10.77.0.1");
        var tables = ReadLimits(home);
        // This quarantine is so narrow that the load needs no share for it.
        var loading = Task.Run(() => Probes.Run(wire.World, PriorityTrial.PlanLoad(tables, node, hasQuarantine: false)!.Arguments));
        var reading = Task.Factory.StartNew(() => ReadUntilDone(gossip, loading), TaskCreationOptions.LongRunning);
        first.Send(200);
        Assert.Equal(200, first.Receive(200));
        var knock = Probes.Run(wire.World, GuardTrial.Knock(policies, node).Arguments);
        var load = await loading;
        var overflow = await overflowing;
        var ended = DateTimeOffset.UtcNow;
        home.Until(status => status.WrittenAt > ended);

        Assert.True(overflow.Packets > 0, overflow.Problem);
        var trial = new GuardTrial(before, ReadStatus(home), knock.Packets!.Value)
        {
            Datagrams = load.Packets,
            Overflowed = overflow.Packets!.Value,
        };
        Assert.Matches(
            @"the guard armed; a pod sent [\d,]+ datagrams, and [\d,]+ of [\d,]+ from",
            $"{trial.JudgeStranger(hasOwnLimits: true)}"
        );
        Assert.Matches(
            @"the guard armed; a pod began [\d,]+ connections, and [\d,]+ of [\d,]+ from",
            $"{(trial with { Datagrams = null }).JudgeStranger(hasOwnLimits: false)}"
        );
        Assert.Equal(Verdict.Pass("staked senders lost 0 of 200 packets in the filter meanwhile"), trial.JudgeStakeholders());
        var priority = PriorityTrial.Judge(trial);
        Assert.True(priority.Outcome == Outcome.Passed, load.Problem ?? priority.Reason);
        Assert.StartsWith("staked senders lost 0 of 200 UDP packets", priority.Reason, StringComparison.Ordinal);
        Assert.InRange(await reading, 1, load.Packets!.Value * 0.9);
    }

    [Fact]
    public async Task The_provocation_needs_neither_a_validator_nor_a_stake_source()
    {
        var policies = new PolicySpec();
        var node = IPAddress.Parse("10.77.0.1");
        using var wire = new VethPair();
        using var home = new AgentHome(wire.Node);
        home.Configure(
            $$"""
            "mode": "guard", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": null,
            "ports": [{"ports": "{{policies.Gossip.Text}}/udp", "role": "guarded"}, {"ports": "{{policies.Rpc.Text}}/tcp", "role": "rpc"}]
            """
        );
        using var agent = home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        var before = ReadStatus(home);
        Assert.Null(GuardTrial.FindObstacle(before));
        Assert.Null(PriorityTrial.PlanLoad(ReadLimits(home), node, hasQuarantine: false));

        var overflowing = Task.Run(() => Probes.Run(wire.Node, GuardTrial.Overflow(policies).Arguments));
        var knock = Probes.Run(wire.World, GuardTrial.Knock(policies, node).Arguments);
        var overflow = await overflowing;
        var ended = DateTimeOffset.UtcNow;
        home.Until(status => status.WrittenAt > ended);

        var trial = new GuardTrial(before, ReadStatus(home), knock.Packets!.Value) { Overflowed = overflow.Packets!.Value };
        var verdict = trial.JudgeStranger(hasOwnLimits: false);
        Assert.True(verdict.Outcome == Outcome.Passed, verdict.Reason);
    }

    private static PortLimits ReadLimits(AgentHome home) =>
        PortLimits.Read(File.ReadAllText(Path.Combine(home.StatusFolder, "tables.json")))!;

    /// <summary>Reads like a validator. An unread socket would overflow with the datagrams that pass before the guard arms.</summary>
    private static int ReadUntilDone(UdpInbox inbox, Task load)
    {
        var received = 0;
        while (!load.IsCompleted)
        {
            received += inbox.Waiting;
            Thread.Sleep(10);
        }

        return received + inbox.Waiting;
    }

    private static FilterStatus ReadStatus(AgentHome home) =>
        FilterStatus.Read(File.ReadAllText(Path.Combine(home.StatusFolder, "status.json")))!;
}
