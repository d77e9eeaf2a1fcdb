using System.Net.Sockets;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>A validator starts behind a filter that enforces, with the roles of its ports learnt from its last life.</summary>
public sealed class PortCheckTests : IDisposable
{
    /// <summary>TVU, vote and repair by QUIC, repair's and ancestor hashes' clients: gossip tells nobody of these.</summary>
    private static readonly int[] s_untold = [8003, 8007, 8008, 8012, 8013];

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public PortCheckTests() => _home = new AgentHome(_wire.Node);

    [Fact]
    public void An_entrypoint_reaches_every_port_that_the_validator_binds()
    {
        _home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "stake": {"rpc": "http://127.0.0.1:8899",
            "refreshSeconds": 3600}
            """
        );
        using var agent = Learn();
        // The content rules are in force: this is no gossip.
        using (var gossip = new UdpInbox(_wire, 8001))
        {
            gossip.Send(50, bytes: 2);
            _home.Until(status =>
                status.Counters.Where(cell => cell is { Role: PortRole.Gossip, Verdict: Verdict.Drop }).Sum(cell => (long)cell.Packets)
                == 50
            );
            Assert.Equal(0, gossip.Waiting);
        }

        using var check = new PortCheck(_wire);
        var told = SolanaCluster.Ports.Where(port => port.Name is not ("rpc" or "pubsub")).Select(port => port.Port);
        Assert.Empty(check.Unreached(ProtocolType.Udp, [.. told, .. s_untold]));
        Assert.Empty(check.Unreached(ProtocolType.Tcp, [8001, 8899, 8900]));
    }

    public void Dispose()
    {
        _home.Dispose();
        _wire.Dispose();
    }

    /// <summary>The validator's RPC tells the agent of its ports, and ends with it.</summary>
    private AgentProcess Learn()
    {
        using var rpc = new SolanaRpc(_wire.Node, "127.0.0.1:8899", new SolanaCluster("45.0.0"));
        return _home.StartUntil(status =>
            AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { ShredVersion: SolanaCluster.ShredVersion }
        );
    }
}
