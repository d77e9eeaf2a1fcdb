using Grpc.Core;
using Slipway.Cli.Composition;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.MachineConfig;
using Slipway.Talos.Adapters;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Pki;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Adapters;

public sealed class PinnedConnectionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_may_carry_keys_never_reconnects_to_another_machine(bool isEndpoint)
    {
        var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        var identity = TestPki.Cluster.Ed25519Client("os:admin");
        var credentials = new ClientCredentials(TestPki.Time, TestPki.Cluster.Ca.Certificate, () => identity);
        var routes = new RouteFinder(TalosEndpoints.None, credentials, TestChannels.Patient);
        var node = TalosconfigNodes.NodeAt("127.0.0.1") with { Port = server.Port };
        using var connections = new NodeConnections(node, credentials, TestChannels.Patient, routes);
        using var connection = isEndpoint ? routes.Connect(new(node.Address, node.Port)) : await connections.ToControlPlaneAsync(Cancel);
        await new SystemApi(connection).VersionAsync(Cancel);
        await server.DisposeAsync();
        await using var other = await FakeTalosServer.StartAsync(ScriptedNode.Configured(), server.Port);

        // The first call may only notice that the old connection is closed.
        await Assert.ThrowsAsync<SlipwayException>(() => new SystemApi(connection).VersionAsync(Cancel));
        var error = await Assert.ThrowsAsync<SlipwayException>(() => new SystemApi(connection).VersionAsync(Cancel));

        Assert.Equal(FailureReason.UntrustedPeer, error.Reason);
        Assert.Empty(other.Node.Calls);
    }

    [Fact]
    public async Task A_stream_checks_the_fingerprint_of_a_blank_machine_again()
    {
        var machine = ScriptedNode.InMaintenance();
        await using var server = await FakeTalosServer.StartAsync(machine);
        await using var fleet = new FleetOf(server.Port, fingerprint: SpkiFingerprint.Compute(machine.Tls.Identity.Chain[0]));
        await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);
        machine.Tls = ScriptedNode.InMaintenance().Tls;

        var error = await Assert.ThrowsAsync<SlipwayException>(async () =>
            await fleet.Node.LogAsync("apid", past: 1, follow: false, Cancel).AnyAsync(Cancel)
        );

        Assert.Equal(FailureReason.UntrustedPeer, error.Reason);
    }

    [Fact]
    public async Task A_blank_machine_gets_no_config_without_a_fingerprint()
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.InMaintenance());
        await using var fleet = new FleetOf(server.Port);
        var request = new ApplyRequest(new Sensitive("all CA keys"), ApplyMode.Auto, Maintenance: true);

        await Assert.ThrowsAsync<ArgumentException>(() => fleet.Node.ApplyConfigurationAsync(request, Cancel));

        Assert.Empty(server.Node.Calls);
    }

    [Fact]
    public async Task A_new_fingerprint_gets_new_connections()
    {
        await using var fleet = new TalosFleet(TestPki.Time, TestPki.Cluster.Ca.Certificate, () => TestPki.Cluster.Ca);
        var node = TalosconfigNodes.NodeAt("127.0.0.1");

        Assert.NotSame(fleet.Node(node), fleet.Node(node with { MaintenanceFingerprint = "another" }));
    }

    [Fact]
    public async Task Warnings_and_errors_of_a_node_do_not_repeat_the_secrets_of_its_config()
    {
        await using var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        await using var fleet = new FleetOf(server.Port);
        // The fake node always warns with these words.
        var request = new ApplyRequest(new Sensitive("machine: {token: old field}"), ApplyMode.Auto, Maintenance: false);

        var outcome = await fleet.Node.ApplyConfigurationAsync(request, Cancel);
        server.Node.Outcome = new Status(StatusCode.InvalidArgument, "bad token: old field");
        var error = await Assert.ThrowsAsync<SlipwayException>(() => fleet.Node.ApplyConfigurationAsync(request, Cancel));

        Assert.Equal([Sensitive.Mask], outcome.Warnings);
        Assert.Contains("bad token: ***", error.Message, StringComparison.Ordinal);
    }
}
