using System.Net;
using System.Net.Sockets;
using Slipway.Core.Doctor;
using Slipway.Core.Ports;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.Integration.Tests.Talosctl;
using Slipway.Talos.Adapters;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Talos.Wire.Common;
using Slipway.Talos.Wire.Machine;
using Slipway.Talos.Wire.Storage;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talos.Adapters;

/// <summary>Answers that Talos' source and its recordings show.</summary>
public sealed class RealTalosOdditiesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Doctor_fails_the_recorded_volumes_with_Talos_reason_and_one_that_is_ready_but_not_mounted()
    {
        var node = ScriptedNode.Configured();
        foreach (var volume in Recordings.Read("worker", "volumestatus"))
        {
            node.With(CosiKinds.VolumeStatus, volume.Metadata("id"), volume.GetProperty("spec").GetRawText());
        }

        node.With(CosiKinds.VolumeStatus, "u-logs", "phase: ready").With(CosiKinds.VolumeStatus, "u-snapshots", "phase: ready");
        node.With(CosiKinds.MountStatus, "u-snapshots", "target: /var/mnt/snapshots");
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var subject = Subjects.Worker() with { Detail = new NodeDetail { Volumes = await fleet.Node.VolumesAsync(Cancel) } };

        Assert.Equal(
            [
                ("accounts", CheckOutcome.Fail, "failed: no disks matched for volume (1 matched selector): 1 have not enough space"),
                ("ledger", CheckOutcome.Fail, "waiting"),
                ("logs", CheckOutcome.Fail, "ready, but not mounted"),
                ("snapshots", CheckOutcome.Pass, "mounted at /var/mnt/snapshots"),
            ],
            subject.Lines("disk.volume").Select(line => (line.Subject!, line.Outcome, line.Got!.Split(", 0 have")[0]))
        );
    }

    [Fact]
    public async Task A_loop_device_is_no_disk_and_a_CD_drive_cannot_be_written()
    {
        var node = ScriptedNode.InMaintenance();
        node.Disks =
        [
            new Disk { DeviceName = "/dev/loop0", Readonly = true },
            new Disk { DeviceName = "/dev/nvme0n1", Type = Disk.Types.DiskType.Nvme },
            new Disk { DeviceName = "/dev/sr0", Type = Disk.Types.DiskType.Cd },
        ];
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);

        Assert.Equal([("/dev/nvme0n1", false), ("/dev/sr0", true)], seen.Disks.Select(disk => (disk.Device, disk.ReadOnly)));
    }

    [Theory]
    [InlineData(Code.Fatal, "no disks matched the expression: false", true)]
    [InlineData(Code.Fatal, "unix.Reboot(4321fedc)", false)]
    [InlineData(Code.Canceled, "context canceled", false)]
    public void An_install_that_ends_by_rebooting_has_not_failed(Code code, string cause, bool hasFailed)
    {
        var message = $"sequence failed: error running phase 2 in install sequence: task 1/1: failed, {cause}";
        var sequence = new SequenceEvent
        {
            Sequence = "install",
            Error = new Error { Code = code, Message = message },
        };

        Assert.Equal(hasFailed ? cause : null, EventText.Describe(new Slipway.Talos.Api.NodeEvent("", "", sequence)).InstallFailure);
    }

    [Fact]
    public async Task A_read_without_an_answer_in_time_is_made_again_and_names_the_flag_that_raises_the_time()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var fleet = new FleetOf(((IPEndPoint)listener.LocalEndpoint).Port);
        // Connections cannot be counted instead: on a busy machine a call can run out of time before it has dialled.
        var beginningsAndFailures = 0;
        fleet.Deadlines = _ =>
        {
            Interlocked.Increment(ref beginningsAndFailures);
            return TimeSpan.FromSeconds(0.5);
        };

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Stage, Cancel);

        Assert.True(seen.Failure!.IsLate);
        Assert.Contains("--request-timeout", seen.Failure.Message, StringComparison.Ordinal);
        Assert.Equal(2 + 2, beginningsAndFailures);
    }

    [Theory]
    [InlineData("status -f -")]
    [InlineData("rehearse")]
    public async Task A_request_timeout_that_is_no_duration_is_bad_input(string command)
    {
        var variables = new Dictionary<string, string> { ["SLIPWAY_REQUEST_TIMEOUT"] = "soon" };

        var run = await CliRun.StartAsync(variables, Path.GetTempPath(), "name: lab", command.Split(' '));

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("SLIPWAY_REQUEST_TIMEOUT", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_request_timeout_is_the_time_of_reads_and_shortens_no_long_call()
    {
        var channels = TalosChannelFactory.Create(TimeSpan.FromMinutes(1));

        Assert.Equal(
            (30, 60, 60, 900),
            (channels.ConnectTimeout.TotalSeconds, Seconds("EtcdStatus"), Seconds("Bootstrap"), Seconds("EtcdSnapshot"))
        );

        double Seconds(string call) => channels.Deadlines($"/machine.MachineService/{call}").TotalSeconds;
    }
}
