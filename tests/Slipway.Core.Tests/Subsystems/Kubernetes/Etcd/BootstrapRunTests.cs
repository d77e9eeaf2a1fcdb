using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;

public sealed class BootstrapRunTests : RunTestBase
{
    [Fact]
    public async Task A_bootstrap_that_the_node_forgot_is_asked_again_of_the_same_node()
    {
        Fake.Nodes["cp1"].BootstrapsToForget = 2;

        await UpAsync();

        Assert.Equal([3, 0, 0], Fake.Nodes.Values.Where(node => node.Spec.Role == NodeRole.ControlPlane).Select(node => node.Bootstraps));
        Assert.Equal(new BootstrapRecord("cp1", Confirmed: true), new BootstrapFile(Fake.Folder).Read());
    }

    [Fact]
    public async Task A_bootstrap_is_confirmed_by_the_member_itself_while_etcd_has_no_leader()
    {
        // Longer than a bootstrap may take: no member lists the others without a leader, not even for itself.
        Fake.EtcdLeaderFrom = Fake.Time.GetUtcNow() + TimeSpan.FromMinutes(15);

        await UpAsync();

        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
    }

    [Fact]
    public async Task A_run_after_a_crash_in_the_bootstrap_asks_the_node_that_was_written_down()
    {
        new BootstrapFile(Fake.Folder).Write(new BootstrapRecord("cp3", Confirmed: false));

        await UpAsync();

        Assert.Equal([0, 0, 1], Fake.Nodes.Values.Where(node => node.Spec.Role == NodeRole.ControlPlane).Select(node => node.Bootstraps));
    }

    [Fact]
    public async Task A_cluster_that_lost_all_its_etcd_members_is_not_bootstrapped_a_second_time()
    {
        await UpAsync();
        foreach (var node in Fake.Nodes.Values)
        {
            node.EtcdMember = false;
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.TimedOut, PhaseIds.Etcd), (error.Reason, error.Phase));
        Assert.Contains("bootstrapped on cp1", error.Found, StringComparison.Ordinal);
        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
    }

    [Fact]
    public async Task The_record_of_a_bootstrap_is_written_again_when_its_folder_was_lost()
    {
        await UpAsync();
        File.Delete(Path.Combine(Fake.Folder.Path, "bootstrap.json"));

        await UpAsync();

        Assert.True(new BootstrapFile(Fake.Folder).Read()!.Confirmed);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{\"node\":")]
    public async Task A_damaged_record_of_a_bootstrap_is_told_kept_aside_and_written_again(string content)
    {
        await UpAsync();
        var record = Path.Combine(Fake.Folder.Path, "bootstrap.json");
        await File.WriteAllTextAsync(record, content, Cancel);

        var status = await ClusterStatus.GatherAsync(Fake.Context(new ReadOnlyJournal("/nowhere")), Cancel);
        await UpAsync();

        Assert.Contains(status.Pending.Warnings, warning => warning.StartsWith($"{record} is damaged", StringComparison.Ordinal));
        Assert.True(status.Pending.IsEmpty);
        Assert.Equal(content, await File.ReadAllTextAsync($"{record}.damaged", Cancel));
        Assert.True(new BootstrapFile(Fake.Folder).Read()!.Confirmed);
        Assert.Equal(1, Fake.Nodes.Values.Sum(node => node.Bootstraps));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task With_folder_and_members_lost_nothing_is_bootstrapped_unless_an_operator_says_so(bool allowed, int bootstraps)
    {
        await UpAsync();
        File.Delete(Path.Combine(Fake.Folder.Path, "bootstrap.json"));
        foreach (var node in Fake.Nodes.Values)
        {
            node.EtcdMember = false;
        }

        if (allowed)
        {
            new BootstrapFile(Fake.Folder).AllowBootstrap();
            await UpAsync();
        }
        else
        {
            var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
            Assert.Equal((FailureReason.Unsafe, PhaseIds.Bootstrap), (error.Reason, error.Phase));
            Assert.Contains("--bootstrap-etcd", error.Hint, StringComparison.Ordinal);
        }

        Assert.Equal(bootstraps, Fake.Nodes.Values.Sum(node => node.Bootstraps));
    }

    [Fact]
    public async Task A_member_that_was_taken_out_of_the_spec_is_named_and_stops_nothing()
    {
        await UpAsync();
        TakeOut("cp3");

        var report = await UpAsync();

        Assert.Contains(report.Warnings, warning =>
            warning.Contains("is a node of the cluster and an etcd member, but not in the spec", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Members_outside_the_spec_that_carry_the_quorum_end_the_run_with_the_way_out()
    {
        await UpAsync();
        TakeOut("cp2", "cp3");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unsafe, PhaseIds.Etcd), (error.Reason, error.Phase));
        Assert.Contains(
            "cp3 is an etcd member, but not in the spec: add it to the spec, or remove it with 'slipway node remove cp3'",
            error.Found,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Control_planes_that_do_not_answer_are_no_reason_to_restore_etcd()
    {
        var run = Fake.Context(new ReadOnlyJournal(""));
        run.Facts.Local = new LocalObservation { Bootstrap = new BootstrapRecord("cp1", Confirmed: true) };
        foreach (var node in Fake.Nodes.Values)
        {
            node.IsDead = true;
        }

        var verdict = await Assert.Single(EtcdPhase.For(run).Verify().Conditions).Check(Cancel);

        Assert.Contains("check power and network", verdict.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("restore", verdict.Reason, StringComparison.Ordinal);
    }

    private void TakeOut(params string[] names) =>
        Fake.Desired = Fake.Desired with
        {
            Spec = Fake.Desired.Spec with { Nodes = [.. Fake.Desired.Spec.Nodes.Where(node => !names.Contains(node.Name))] },
        };
}
