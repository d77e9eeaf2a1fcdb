using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Rehearsal.Nodes;
using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.Integration.Tests.Talos.Rehearsed;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Adapters;
using Slipway.Talos.Pki;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Api;

/// <summary>Slipway's port to a node, where Talos' source shows that a field means less or more than its name says.</summary>
public sealed class RehearsedPortTests
{
    private static CancellationToken Cancel => ControlPlane.Cancel;

    [Theory]
    [InlineData(128, 128)]
    [InlineData(288, null)]
    public async Task A_socket_with_more_threads_than_SMBIOS_counts_is_counted_by_the_kernel(int cores, int? reported)
    {
        await using var bench = await RehearsalBench.StartAsync("v1.12.6", options => options with { Workers = 0, Cores = cores });

        await WithPortAsync(bench, async port =>
        {
            var seen = await port.ObserveAsync(ObservationDepth.Full, Cancel);

            Assert.Equal((2 * cores, reported), (seen.Threads, seen.Cores));
        });
    }

    [Fact]
    public async Task Talos_1_12_checks_etcd_before_it_upgrades_a_member()
    {
        await using var plane = await ControlPlane.RunningAsync("v1.12.6", controlPlanes: 2);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => WithPortAsync(plane.Bench, port => UpgradeAsync(port, "v1.12.9")));

        Assert.Contains("error validating etcd for upgrade", $"{error.Message} {error.Found}", StringComparison.Ordinal);
        Assert.Equal(MachineStage.Running, plane.Node.Stage);
    }

    [Theory]
    [InlineData("v1.10.9")]
    [InlineData("v1.12.6")]
    public async Task A_control_plane_is_upgraded_before_it_has_an_etcd(string talos)
    {
        await using var bench = await RehearsalBench.StartAsync(talos);
        await bench.ConfigureAsync("cp1", bench.ControlPlaneConfig("cp1"));
        var boot = bench.Node("cp1").BootId;

        await WithPortAsync(bench, port => UpgradeAsync(port, talos));

        await bench.Until(() => bench.Node("cp1").BootId != boot);
    }

    private static async Task UpgradeAsync(ITalosNode port, string talos)
    {
        await port.ObserveAsync(ObservationDepth.Full, Cancel);
        await port.UpgradeAsync(new PulledImage($"registry.example/installer:{talos}", DoesTheRest: true), _ => { }, Cancel);
    }

    private static async Task WithPortAsync(RehearsalBench bench, Func<ITalosNode, Task> use)
    {
        var identity = ClientIdentity.Mint(ConfigText.Secrets.Os, ["os:admin"], TimeSpan.FromDays(1), TimeProvider.System.GetUtcNow()).Pair;
        await using var fleet = new TalosFleet(bench.Clock, ConfigText.Secrets.Os.Certificate, () => identity, TestChannels.Patient);
        using (bench.Clock.Busy())
        {
            await use(
                fleet.Node(
                    new NodeSpec
                    {
                        Name = "cp1",
                        Address = bench.Node("cp1").Info.Address.ToString(),
                        Role = NodeRole.ControlPlane,
                        Install = new InstallSpec { Disk = "/dev/nvme0n1" },
                    }
                )
            );
        }
    }
}
