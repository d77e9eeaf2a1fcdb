using Slipway.Core.Etcd.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;

namespace Slipway.Core.Tests.Engine.Rollout;

/// <summary>The waits and the backup around a change of a control plane.</summary>
public sealed class EtcdGateTests : RunningEtcd
{
    public EtcdGateTests() => Fake.Options = Fake.Options with { EtcdTimeout = TimeSpan.FromSeconds(5) };

    [Theory]
    [InlineData("member ID")]
    [InlineData("record")]
    [InlineData("service")]
    public async Task Without_a_member_list_any_sign_of_etcd_blocks_a_reboot(string sign)
    {
        LoseQuorum();
        ControlPlanes.ForEach(node => node.HidesMemberId = true);
        Cp2.HidesMemberId = sign != "member ID";
        new BootstrapFile(Fake.Folder).Write(new("cp1", Confirmed: sign == "record"));
        Cp1.Services = sign == "service" ? [new("etcd", "Running", Healthy: false, "")] : [];
        var guard = QuorumGuard.For(await ObserveAsync(CreateContext()));

        await AssertFailsAsync("no control plane lists etcd's members", () => guard.AwaitAsync(Cp1.Spec, Cancel));
    }

    [Fact]
    public async Task A_member_that_failed_after_the_last_observation_blocks_a_reboot()
    {
        var guard = QuorumGuard.For(await ObserveAsync(CreateContext()));
        await guard.AwaitAsync(Cp1.Spec, Cancel);
        Cp2.HidesMemberId = true;

        await AssertFailsAsync("cp2: not up", () => guard.AwaitAsync(Cp1.Spec, Cancel));
    }

    [Fact]
    public async Task A_control_plane_is_not_back_while_its_etcd_lags_or_has_no_quorum()
    {
        var guard = QuorumGuard.For(await ObserveAsync(CreateContext()));

        Cp1.RaftIndex = 0;
        await AssertFailsAsync("10000 entries behind", () => guard.AwaitReturnAsync(Cp1.Spec, Cancel));
        LoseQuorum();
        await AssertFailsAsync("no control plane lists etcd's members", () => guard.AwaitReturnAsync(Cp1.Spec, Cancel));
    }

    [Theory]
    [InlineData("stale", "cp3 is no longer a member")]
    [InlineData("learner", "so far cp1, cp2")]
    public async Task A_stale_member_or_a_learner_does_not_pass_the_verification_of_etcd(string state, string reason)
    {
        Cp3.HasOldEtcd = state == "stale";
        Cp3.IsLearner = state == "learner";
        var phase = EtcdPhase.For(await ObserveAsync(CreateContext()));

        var verdict = await Assert.Single(phase.Verify().Conditions).Check(Cancel);

        Assert.StartsWith(reason, verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_backup_is_required_while_it_is_unknown_whether_etcd_was_bootstrapped()
    {
        ControlPlanes.ForEach(node => node.EtcdMember = false);
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var backup = EtcdBackup.For(await ObserveAsync(Fake.Context(journal)));

        await AssertFailsAsync("etcd could not be saved first", () => backup.SaveAsync(Cancel));
    }

    [Theory]
    [InlineData("a checksum that does not match its data")]
    [InlineData("another kind of file")]
    [InlineData("end without a checksum")]
    public async Task A_damaged_snapshot_does_not_replace_a_file(string damage)
    {
        var intact = Cp1.Snapshot;
        Cp1.Snapshot = damage switch
        {
            "another kind of file" => new byte[intact.Length],
            "end without a checksum" => intact[..^32],
            _ => [.. intact[..^32], .. new byte[32]],
        };

        await AssertFailsAsync(damage, () => SnapshotFile.SaveAsync(Cp1, SnapshotPath, replace: true, Cancel));

        Assert.Equal(intact, await File.ReadAllBytesAsync(SnapshotPath, Cancel));
    }

    [Fact]
    public async Task A_snapshot_does_not_replace_a_file_by_default() =>
        await AssertFailsAsync("already exists", () => SnapshotFile.SaveAsync(Cp1, SnapshotPath, replace: false, Cancel));
}
