using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.Talos.Cosi;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Integration.Tests.Talos.Adapters;

public sealed class TalosNodeUpgradeTests
{
    private const string Image = "registry.example/installer:v1.13.9";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>Talos gives all of these one code (internal/app/lifecycle/lifecycle.go).</summary>
    [Theory]
    [InlineData("another installation/upgrade is already in progress", FailureReason.NotYet)]
    [InlineData("machine is not installed", FailureReason.Rejected)]
    [InlineData("upgrade is not supported in container mode", FailureReason.Rejected)]
    public async Task Only_a_running_installer_is_a_refusal_to_wait_out(string refusal, FailureReason reason)
    {
        var node = ScriptedNode.Configured();
        node.Outcome = new Status(StatusCode.FailedPrecondition, refusal);
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            fleet.Node.UpgradeAsync(new(Image, DoesTheRest: false), _ => { }, Cancel)
        );

        Assert.Equal(reason, error.Reason);
        Assert.Contains(refusal, $"{error.Message} {error.Found}", StringComparison.Ordinal);
        Assert.Equal(reason == FailureReason.NotYet, await fleet.Node.RunsInstallerAsync(Cancel));
    }

    [Theory]
    [InlineData("controlplane", "etcd", "Running", false)]
    [InlineData("controlplane", "etcd", "Preparing", true)]
    [InlineData("controlplane", "etcd", "Failed", true)]
    [InlineData("controlplane", "kubelet", "Running", true)]
    [InlineData("worker", "kubelet", "Running", false)]
    public async Task Only_a_control_plane_without_a_running_etcd_is_forced(string type, string service, string state, bool isForced)
    {
        var node = ScriptedNode.Configured().With(CosiKinds.MachineType, type);
        node.Services.Add(new ServiceInfo { Id = service, State = state });
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        await fleet.Node.UpgradeAsync(new PulledImage(Image, DoesTheRest: true), _ => { }, Cancel);

        var request = node.Calls.Select(call => call.Request).OfType<UpgradeRequest>().Single();
        Assert.Equal((isForced, false), (request.Force, request.Preserve));
    }
}
