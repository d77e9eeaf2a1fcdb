using Slipway.Core.Ports;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Server;

/// <summary>A fleet with one node, which is the fake server.</summary>
internal sealed class FleetOf : IAsyncDisposable
{
    private readonly TalosFleet _fleet;

    public FleetOf(int port, PemPair? identity = null, string? fingerprint = null)
    {
        var pair = identity ?? TestPki.Cluster.EcdsaClient("os:admin");
        _fleet = new TalosFleet(
            TestPki.Time,
            TestPki.Cluster.Ca.Certificate,
            () => pair,
            new TalosChannelFactory { ConnectTimeout = TestChannels.Patient.ConnectTimeout, Deadlines = method => Deadlines(method) }
        );
        Node = _fleet.Node(
            new NodeSpec
            {
                Name = "cp-1",
                Address = "127.0.0.1",
                Port = port,
                Role = NodeRole.ControlPlane,
                Install = new InstallSpec { Disk = "/dev/vda" },
                MaintenanceFingerprint = fingerprint,
            }
        );
    }

    public ITalosNode Node { get; }

    /// <summary>By the name of the method. It is asked when a call begins, and again for the message of a call that failed.</summary>
    public Func<string, TimeSpan> Deadlines { get; set; } = TestChannels.Patient.Deadlines;

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();
}
