using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.MachineConfig;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Talos.Tls;
using Slipway.Talos.Wire.Machine;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Adapters;

/// <summary>
/// Somebody answers at a control plane's address with a certificate of the cluster's own CA: the owner of any worker gets one from trustd.
/// He must not get the config, which holds all CA keys.
/// </summary>
public sealed class ControlPlaneImpostorTests
{
    private static readonly ApplyRequest Request = new(new Sensitive("all CA keys"), ApplyMode.Auto, Maintenance: false);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static TheoryData<string> Configs =>
        new(
            TestPki.MachineConfig(key: null),
            TestPki.MachineConfig(TestPki.Stranger.Ca.Key!.Reveal()),
            TestPki.MachineConfig("-----BEGIN ED25519 PRIVATE KEY-----\nAAAA\n-----END ED25519 PRIVATE KEY-----\n"),
            "version: v1alpha1\nmachine: " + new string('[', 200_000),
            ""
        );

    [Theory]
    [MemberData(nameof(Configs))]
    public async Task Who_cannot_show_the_ca_key_gets_no_config(string config)
    {
        await using var server = await FakeTalosServer.StartAsync(
            ScriptedNode.Configured().With(CosiKinds.MachineConfig, "v1alpha1", config)
        );
        await using var fleet = new FleetOf(server.Port);

        foreach (var request in new[] { Request, Request with { DryRun = true }, Request with { Mode = ApplyMode.Try } })
        {
            var error = await Assert.ThrowsAsync<SlipwayException>(() => fleet.Node.ApplyConfigurationAsync(request, Cancel));

            Assert.Equal((FailureReason.Unsafe, "cp-1"), (error.Reason, error.Node));
        }

        Assert.DoesNotContain(server.Node.Calls, call => call.Request is ApplyConfigurationRequest);
    }

    [Fact]
    public async Task Who_takes_the_address_after_the_key_was_shown_is_not_spoken_to()
    {
        var server = await FakeTalosServer.StartAsync(ScriptedNode.Configured());
        var identity = TlsIdentity.FromPem(TestPki.Cluster.EcdsaClient("os:admin"), "the test");
        var credentials = TalosCredentials.Cluster(TestPki.Cluster.Ca.Certificate, identity, TestPki.Time);
        using var connection = TestChannels.Patient.Connect(
            new TalosTarget
            {
                Name = "cp-1",
                Host = "127.0.0.1",
                Port = server.Port,
            },
            credentials with
            {
                OnlyFirstKey = true,
            }
        );
        await new SystemApi(connection).VersionAsync(Cancel);
        await server.DisposeAsync();

        await using var impostor = await FakeTalosServer.StartAsync(ScriptedNode.Configured(), server.Port);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var error = await Assert.ThrowsAsync<SlipwayException>(() => new SystemApi(connection).VersionAsync(Cancel));
            Assert.Equal(FailureReason.UntrustedPeer, error.Reason);
        }

        Assert.Empty(impostor.Node.Calls);
    }
}
