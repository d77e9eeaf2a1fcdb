using System.Net;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>Floods to other ports of the role guarded, from the voter's own address, take nothing from its votes.</summary>
public sealed class PortLimitTests
{
    private const string Voter = "10.77.0.2";

    private const int Votor = 8011,
        RepairAnswers = 8007,
        Burst = 100,
        Flood = 3 * Burst,
        Votes = 50;

    private static readonly ushort[] s_unread = [8006, 8009];

    /// <param name="allowances">That the three flooded ports get together: the unread ones share a total.</param>
    [Theory]
    [InlineData("staked", "source", 3)]
    [InlineData("known", "total", 2)]
    [InlineData("unknown", "source", 3)]
    [InlineData("unknown", "total", 2)]
    public void Every_vote_arrives_while_other_ports_are_over_their_limit(string group, string scope, int allowances)
    {
        using var wire = new VethPair();
        using var home = new AgentHome(wire.Node);
        using var votes = new UdpInbox(wire, Votor, Voter);
        using var repair = new UdpInbox(wire, RepairAnswers, Voter);
        using var sender = new FrameSender(wire);
        File.WriteAllText(home.PathOf("stake.json"), $$"""{"{{(group == "staked" ? Voter : "45.0.0.1")}}": 100000000000000}""");
        var known = group == "known" ? $"\"{Voter}\"" : "";
        home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "ports": [{"ports": "8000-8030/udp", "role": "guarded"}],
            "stake": {"file": "{{home.PathOf("stake.json")}}"}, "known": [{{known}}],
            "limits": {"weights": false, "{{group}}": {"{{scope}}": {"packetsPerSecond": 1, "burst": {{Burst}} } } }
            """
        );
        using var agent = home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { Staked: 1 });

        foreach (
            var port in s_unread.SelectMany(port => Enumerable.Repeat(port, Flood)).Concat(Enumerable.Repeat((ushort)RepairAnswers, Flood))
        )
        {
            sender.Send(Frames.Udp(IPAddress.Parse(Voter), IPAddress.Parse("10.77.0.1"), 8016, port, new byte[40]));
        }

        // A datagram that finds the link's queue full is lost without an error.
        home.Until(status => CountGuarded(status) == 3 * Flood);
        votes.Send(Votes);

        Assert.Equal(Votes, votes.Receive(Votes));
        var counted = home.Until(status => CountGuarded(status) == 3 * Flood + Votes);
        var passed = counted.Counters.Single(cell => cell is { Role: PortRole.Guarded, Verdict: Verdict.Pass }).Packets - Votes;
        Assert.Equal(allowances, (int)Math.Round(passed / (double)Burst));
    }

    private static long CountGuarded(AgentStatus status) =>
        status.Counters.Where(cell => cell.Role == PortRole.Guarded).Sum(cell => (long)cell.Packets);
}
