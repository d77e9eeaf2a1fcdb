using System.Security.Cryptography;
using Slipway.Core.Failures;
using Slipway.Integration.Tests.Talos.Rehearsed;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Api;

namespace Slipway.Integration.Tests.Talos.Api;

[Collection(SharedControlPlanesCollection.Name)]
public sealed class EtcdTests(SharedControlPlanes planes)
{
    private static CancellationToken Cancel => ControlPlane.Cancel;

    [Theory]
    [InlineData("v1.10.7")]
    [InlineData("v1.14.0")]
    public async Task The_only_member_leads_and_is_the_one_in_the_list(string talos)
    {
        var etcd = new EtcdApi((await planes.GetAsync(talos)).Reader);
        var member = Assert.Single(await etcd.MembersAsync(local: false, Cancel));
        var status = await etcd.StatusAsync(Cancel);
        Assert.Equal(member.Id, status.MemberId);
        Assert.Equal(member.Id, status.LeaderId);
        Assert.Equal("cp1", member.Hostname);
        Assert.InRange(status.DatabaseBytesInUse, 1, status.DatabaseBytes);
        Assert.InRange(status.RaftAppliedIndex, 0UL, status.RaftIndex);
        Assert.False(status.IsLearner);
        Assert.Empty(status.Errors);
    }

    [Fact]
    public async Task A_snapshot_is_a_bolt_database_and_not_for_readers()
    {
        var plane = await planes.GetAsync("v1.12.6");
        using var backup = new MemoryStream();
        await new EtcdApi(plane.As("os:etcd:backup")).SnapshotAsync(backup, Cancel);
        Assert.Equal(0xED0CDAEDu, BitConverter.ToUInt32(backup.GetBuffer(), 16));
        var (data, hash) = (backup.ToArray()[..^32], backup.ToArray()[^32..]);
        Assert.Equal(SHA256.HashData(data), hash);

        using var nothing = new MemoryStream();
        await ControlPlane.Refused(FailureReason.PermissionDenied, () => new EtcdApi(plane.Reader).SnapshotAsync(nothing, Cancel));
        Assert.Equal(0, nothing.Length);
    }

    [Fact]
    public async Task A_member_that_is_not_there_cannot_be_removed_and_readers_remove_none()
    {
        var plane = await planes.GetAsync("v1.13.2");
        await ControlPlane.Refused(FailureReason.NotFound, () => new EtcdApi(plane.Admin).RemoveMemberAsync("1", Cancel));
        await ControlPlane.Refused(FailureReason.PermissionDenied, () => new EtcdApi(plane.Reader).RemoveMemberAsync("1", Cancel));
        Assert.Single(await new EtcdApi(plane.Reader).MembersAsync(local: false, Cancel));
    }

    [Theory]
    [InlineData("")]
    [InlineData("cp1")]
    [InlineData("11112222333344445")]
    public async Task An_id_that_is_none_is_told_before_anything_is_sent(string id)
    {
        var plane = await planes.GetAsync("v1.13.2");
        var error = await ControlPlane.Refused(FailureReason.BadInput, () => new EtcdApi(plane.Admin).RemoveMemberAsync(id, Cancel));
        Assert.Equal($"'{id}'", error.Found);
    }

    [Fact]
    public async Task A_second_bootstrap_finds_data_and_begins_nothing()
    {
        var plane = await planes.GetAsync("v1.12.6");
        await ControlPlane.Refused(FailureReason.AlreadyDone, () => new EtcdApi(plane.Admin).BootstrapAsync(Cancel));
        await ControlPlane.Refused(FailureReason.PermissionDenied, () => new EtcdApi(plane.Reader).BootstrapAsync(Cancel));
        Assert.Equal(1, plane.Count(LedgerKind.EtcdBootstrapped));
    }

    [Fact]
    public async Task Before_the_bootstrap_etcd_tells_nothing_yet_and_after_it_has_a_member()
    {
        await using var plane = await ControlPlane.BlankAsync("v1.13.2");
        await plane.Bench.ConfigureAsync("cp1", plane.Bench.ControlPlaneConfig("cp1"));
        await plane.Bench.Until(() => plane.Node.WaitsForEtcd);
        var etcd = new EtcdApi(plane.Admin);
        await ControlPlane.Refused(FailureReason.TimedOut, () => etcd.StatusAsync(Cancel));
        await ControlPlane.Refused(FailureReason.TimedOut, () => etcd.MembersAsync(local: false, Cancel));
        await etcd.BootstrapAsync(Cancel);
        Assert.Equal(1, plane.Count(LedgerKind.BootstrapRequested));
        await plane.Bench.Until(() => plane.Node.Stage == MachineStage.Running);
        Assert.Equal("cp1", Assert.Single(await etcd.MembersAsync(local: false, Cancel)).Hostname);
    }

    [Fact]
    public async Task A_control_plane_without_data_starts_from_a_snapshot_and_not_from_a_damaged_one()
    {
        await using var plane = await ControlPlane.RunningAsync("v1.13.2");
        var etcd = new EtcdApi(plane.Admin);
        using var snapshot = new MemoryStream();
        await etcd.SnapshotAsync(snapshot, Cancel);
        snapshot.Position = 0;
        await ControlPlane.Refused(FailureReason.AlreadyDone, () => new EtcdApi(plane.ForFailingUpload()).RecoverAsync(snapshot, Cancel));

        var boots = plane.Count(LedgerKind.Booted);
        var wipe = new ResetOptions
        {
            Graceful = false,
            Reboot = true,
            Partitions = ["EPHEMERAL"],
        };
        await new LifecycleApi(plane.Admin).ResetAsync(wipe, Cancel);
        await plane.Bench.Until(() =>
            plane.Count(LedgerKind.Booted) == boots + 1 && plane.Node is { Api: NodeApiMode.Cluster, WaitsForEtcd: true }
        );
        await ControlPlane.Refused(FailureReason.PermissionDenied, () => new EtcdApi(plane.Reader).RecoverAsync(snapshot, Cancel));

        var damaged = snapshot.ToArray();
        damaged[100]++;
        await etcd.RecoverAsync(new MemoryStream(damaged), Cancel);
        await plane.Bench.Until(() => plane.Node.Services.Any(service => service is { Id: "etcd", State: "Failed" }));
        Assert.Equal(0, plane.Count(LedgerKind.EtcdRecovered));

        snapshot.Position = 0;
        await etcd.RecoverAsync(snapshot, Cancel);
        await plane.Bench.Until(() => plane.Node is { StaticPodsUp: true, Stage: MachineStage.Running });
        Assert.Equal("cp1", Assert.Single(await etcd.MembersAsync(local: false, Cancel)).Hostname);
        Assert.Equal((1, 1), (plane.Count(LedgerKind.EtcdBootstrapped), plane.Count(LedgerKind.EtcdRecovered)));
    }

    [Fact]
    public async Task A_removed_member_is_gone_from_the_list()
    {
        await using var plane = await ControlPlane.RunningAsync("v1.12.6", controlPlanes: 2);
        var etcd = new EtcdApi(plane.Admin);
        var other = Assert.Single(await etcd.MembersAsync(local: false, Cancel), member => member.Hostname == "cp2");
        await etcd.RemoveMemberAsync(other.Id, Cancel);
        Assert.Equal("cp1", Assert.Single(await etcd.MembersAsync(local: false, Cancel)).Hostname);
    }

    [Fact]
    public async Task The_last_member_cannot_leave_and_another_can()
    {
        await using var plane = await ControlPlane.RunningAsync("v1.13.2", controlPlanes: 2);
        var etcd = new EtcdApi(plane.Admin);
        await new EtcdApi(plane.To("cp2")).LeaveAsync(Cancel);
        Assert.Equal("cp1", Assert.Single(await etcd.MembersAsync(local: false, Cancel)).Hostname);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => etcd.LeaveAsync(Cancel));
        Assert.Contains("not enough started members", error.Message, StringComparison.Ordinal);
        Assert.Single(await etcd.MembersAsync(local: false, Cancel));
    }

    [Fact]
    public async Task A_worker_has_no_etcd()
    {
        await using var plane = await ControlPlane.BlankAsync("v1.12.6", workers: 1);
        await plane.Bench.ConfigureAsync("cp1", plane.Bench.ControlPlaneConfig("cp1"));
        await plane.Bench.ConfigureAsync("w1", plane.Bench.WorkerConfig("w1"));
        var worker = plane.To("w1");
        var error = await Assert.ThrowsAsync<SlipwayException>(() => new EtcdApi(worker).MembersAsync(local: false, Cancel));
        Assert.Equal(FailureReason.NotSupported, error.Reason);
        Assert.Contains("control planes", error.Hint, StringComparison.Ordinal);
        Assert.Equal("w1\n", await new FilesApi(worker).ReadTextAsync("/etc/hostname", Cancel));
    }
}
