using System.Net;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>The ports of the role guarded share their limits. The floods come from the voter's own address.</summary>
public sealed class PortLimitTests : IDisposable
{
    private const string Voter = "10.77.0.2";
    private const int Votor = 8011;
    private const int Burst = 1600;

    /// <summary>What may pass beside the empty pool: half of the burst of quiet ports.</summary>
    private const int QuietBurst = Burst / 32;

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public PortLimitTests() => _home = new AgentHome(_wire.Node);

    public void Dispose()
    {
        _home.Dispose();
        _wire.Dispose();
    }

    [Theory]
    [InlineData("staked", "source")]
    [InlineData("known", "total")]
    [InlineData("unknown", "source")]
    [InlineData("unknown", "total")]
    public void A_flood_to_all_ports_gets_one_allowance(string group, string scope)
    {
        using var agent = Start(group, scope);

        var status = Flood(ports: 31, packets: 3 * Burst);

        Assert.Equal(1, (int)Math.Round(Count(status, cell => cell.Verdict == Verdict.Pass) / (double)Burst));
    }

    /// <summary>The flooded port counts as quiet for its first packets. The test waits until their debt has drained.</summary>
    [Theory]
    [InlineData("known")]
    [InlineData("unknown")]
    public void Every_vote_arrives_while_another_port_keeps_the_pool_empty(string group)
    {
        const int Rate = 200;
        using var votes = new UdpInbox(_wire, Votor, Voter);
        using var agent = Start(group, "total", Rate);
        using var flood = new SteadyStream(_wire, Voter, 8000) { Rate = 10 * Rate };
        _home.Until(status => Count(status, cell => cell.Verdict == Verdict.Drop) > 2 * Burst);

        votes.Send(QuietBurst / 2);

        Assert.Equal(QuietBurst / 2, votes.Receive(QuietBurst / 2));
    }

    private static long Count(AgentStatus status, Func<CounterStatus, bool> matches) =>
        status.Counters.Where(cell => cell.Role == PortRole.Guarded && matches(cell)).Sum(cell => (long)cell.Packets);

    private AgentProcess Start(string group, string scope, int rate = 1)
    {
        var stakeFile = _home.PathOf("stake.json");
        File.WriteAllText(stakeFile, $$"""{"{{(group == "staked" ? Voter : "45.0.0.1")}}": 100000000000000}""");
        var known = group == "known" ? $"\"{Voter}\"" : "";
        _home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "ports": [{"ports": "8000-8030/udp", "role": "guarded"}],
            "stake": {"file": "{{stakeFile}}"}, "known": [{{known}}],
            "limits": {"weights": false, "{{group}}": {"{{scope}}": {"packetsPerSecond": {{rate}}, "burst": {{Burst}} } } }
            """
        );
        return _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { Staked: 1 });
    }

    private AgentStatus Flood(int ports, int packets)
    {
        using var sender = new FrameSender(_wire);
        for (var number = 0; number < packets; number++)
        {
            var port = (ushort)(8000 + number % ports);
            sender.Send(Frames.Udp(IPAddress.Parse(Voter), IPAddress.Parse("10.77.0.1"), 8016, port, new byte[40]));
        }

        return _home.Until(status => Count(status, _ => true) == packets);
    }
}
