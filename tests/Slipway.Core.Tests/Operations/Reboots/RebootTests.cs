using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Reboots;

public sealed class RebootTests : RunTestBase
{
    private RunContext Look => Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));

    [Fact]
    public async Task A_control_plane_that_etcd_needs_is_not_drained()
    {
        await UpAsync();
        Fake.Nodes["cp2"].RaftIndex = 100;

        var error = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));

        Assert.Equal((FailureReason.Unsafe, "cp1"), (error.Reason, error.Node));
        Assert.Empty(Fake.Work.Log);
    }

    [Fact]
    public async Task A_dead_control_plane_is_named_at_once_both_as_the_target_and_as_the_member_that_etcd_lacks()
    {
        await UpAsync();
        Fake.Nodes["cp3"].IsDead = true;
        var began = Fake.Time.GetUtcNow();

        var beside = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));
        var itself = await Assert.ThrowsAsync<SlipwayException>(() => NodeReboots.PrepareAsync(Look, [Find("cp3")], Cancel));

        Assert.Equal(began, Fake.Time.GetUtcNow());
        Assert.All([beside, itself], error => Assert.StartsWith("cp3 is down", error.Found, StringComparison.Ordinal));
        Assert.All([beside, itself], error => Assert.Contains("'slipway node replace cp3 ", error.Hint, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_control_plane_whose_etcd_runs_and_tells_no_member_id_is_saved_and_guarded()
    {
        await UpAsync();
        Fake.Nodes["cp1"].HidesMemberId = true;
        Fake.Nodes["cp1"].Services = [new("etcd", "Running", false, "context deadline exceeded")];
        Fake.Nodes["cp2"].RaftIndex = 100;

        var error = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));

        Assert.Contains("could lose quorum", error.Message, StringComparison.Ordinal);
        Assert.Single(Directory.GetFiles(Fake.Folder.Runs, "etcd-reboot.db", SearchOption.AllDirectories));
        Assert.Empty(Fake.Work.Log);

        Fake.Nodes["cp2"].RaftIndex = Fake.Nodes["cp1"].RaftIndex;
        var late = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));
        Assert.Equal(FailureReason.TimedOut, late.Reason);
        Assert.Equal(["cp1 cordoned", "cp1 reboots"], Fake.Work.Log);
    }

    [Fact]
    public async Task A_node_that_stays_up_after_its_drain_takes_pods_again()
    {
        await UpAsync();

        // It was never upgraded and has no other system.
        await RefusedAsync(await NodeReboots.PrepareOtherEntryAsync(Look, Find("w1"), Cancel));

        Assert.Equal(["w1 cordoned", "w1 uncordoned"], Fake.Work.Log);
    }

    [Fact]
    public async Task A_drain_that_is_turned_off_is_not_planned()
    {
        await UpAsync();
        Fake.Options = Fake.Options with { Drain = new() { Skip = true } };

        var reboots = await NodeReboots.PrepareAsync(Look, [Find("w1")], Cancel);

        Assert.Equal("reboot without a drain", Assert.Single(reboots.Plan.Actions).Summary);
    }

    [Theory]
    [InlineData("cp1", true, 1)]
    [InlineData("cp1", false, 0)]
    [InlineData("w1", false, 0)]
    public async Task Etcd_is_saved_before_a_member_reboots(string node, bool isMember, int snapshots)
    {
        await UpAsync();
        Fake.Nodes[node].EtcdMember = isMember;
        int? saved = null;
        Fake.OnReboot = _ => saved = Directory.GetFiles(Fake.Folder.Runs, "etcd-reboot.db", SearchOption.AllDirectories).Length;
        var reboots = await NodeReboots.PrepareAsync(Look, [Find(node)], Cancel);

        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), reboots.Phases).RunAsync(Cancel);

        Assert.Equal(snapshots, saved);
    }

    [Theory]
    [InlineData("w2", "Sw1", true)]
    [InlineData("w9", "Sw9", true)]
    [InlineData("talos-a1b", "Sw1", false)]
    public async Task Without_an_identity_in_the_spec_another_node_at_the_address_is_not_rebooted(
        string hostname,
        string disk,
        bool isOther
    )
    {
        await UpAsync();
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Select(node => node with { Identity = new() })] } };
        var reboots = await NodeReboots.PrepareAsync(Look, [Find("w1")], Cancel);
        Fake.Nodes["w1"].Hostname = hostname;
        Fake.Nodes["w1"].Disks = [new("/dev/sda", disk, null, "disk", 500_000_000_000, IsSystemDisk: true, ReadOnly: false)];

        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var error = await Record.ExceptionAsync(() => new Runner(Fake.Context(journal), reboots.Phases).RunAsync(Cancel));

        Assert.Equal(isOther ? FailureReason.WrongNode : null, (error as SlipwayException)?.Reason);
        Assert.Equal(isOther ? [] : ["w1 cordoned", "w1 reboots", "w1 uncordoned"], Fake.Work.Log);
    }

    [Fact]
    public async Task The_next_node_is_drained_when_the_agent_is_ready_by_a_status_from_after_the_reboot()
    {
        await UpAsync();
        var reboots = await NodeReboots.PrepareAsync(Look, [Find("w1"), Find("w2")], Cancel);
        Dictionary<string, DateTimeOffset> rebooted = [];
        Fake.OnReboot = node => rebooted[node.Spec.Name] = Fake.Time.GetUtcNow();
        Fake.Agent = pod =>
            (rebooted.TryGetValue(pod.Node, out var at) ? (Fake.Time.GetUtcNow() - at).TotalMinutes : 0) switch
            {
                < 3 => pod with { Started = "before" },
                < 5 => pod with { Started = "after", Ready = false },
                _ => pod with { Started = "after" },
            };

        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), reboots.Phases).RunAsync(Cancel);

        // The agent is ready after 5 minutes, and the next poll sees it.
        Assert.Equal((5 * 60) + 7, (int)(rebooted.Values.Max() - rebooted.Values.Min()).TotalSeconds);
        Assert.Equal((5 * 60) + 7, (int)(Fake.Time.GetUtcNow() - rebooted.Values.Max()).TotalSeconds);
    }

    [Fact]
    public async Task An_agent_that_does_not_come_back_stops_this_run_and_the_next()
    {
        await UpAsync();
        Fake.OnReboot = _ => Fake.Agent = pod => pod.Node == "w1" ? pod with { Ready = false, Problem = "CrashLoopBackOff" } : pod;

        var first = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("w1"), Find("w2")], Cancel));
        var again = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("w1"), Find("w2")], Cancel));
        var other = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("w2")], Cancel));

        Assert.All([first, again, other], error => Assert.Equal(("w1", "pod cilium-w1: CrashLoopBackOff"), (error.Node, error.Found)));
        Assert.DoesNotContain("uncordon", other.Hint, StringComparison.Ordinal);
        Assert.Equal(["w1 cordoned", "w1 reboots", "w1 reboots"], Fake.Work.Log);
    }

    [Fact]
    public async Task An_agent_that_was_broken_before_is_not_waited_for()
    {
        await UpAsync();
        Fake.Agent = pod => pod with { Ready = false };
        var reboots = await NodeReboots.PrepareAsync(Look, [Find("w1")], Cancel);

        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), reboots.Phases).RunAsync(Cancel);

        Assert.Equal(["w1 cordoned", "w1 reboots", "w1 uncordoned"], Fake.Work.Log);
    }

    [Fact]
    public async Task A_control_plane_that_stays_unready_is_explained_by_its_API_server()
    {
        await UpAsync();
        Fake.OnReboot = node =>
        {
            node.HidesMemberId = true;
            node.Pods = () => [new("kube-apiserver", "1", default, null, false, null)];
            node.KubeletLog = ["""{"msg":"Failed to create sandbox for pod","pod":{"name":"kube-apiserver-cp1"},"err":"no runtime"}"""];
        };

        var error = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("cp1")], Cancel));

        Assert.EndsWith("does not run; kubelet: Failed to create sandbox for pod: no runtime", error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_node_reboots_while_it_cannot_be_drained()
    {
        await UpAsync();
        Fake.ApiProblem = "connection refused";

        var error = await RefusedAsync(await NodeReboots.PrepareAsync(Look, [Find("w1")], Cancel));

        Assert.EndsWith("so no node can be drained", error.Message);
        Assert.Empty(Fake.Work.Log);
    }

    [Fact]
    public async Task A_previous_Talos_that_cannot_read_the_config_is_not_booted()
    {
        await UpAsync();
        using (var journal = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            // HostnameConfig documents exist since Talos 1.12.
            var seen = await Fake.Nodes["w1"].ObserveAsync(ObservationDepth.Full, Cancel);
            FormerFiles.KeepTalos(Fake.Context(journal).Effects, seen with { Talos = new(1, 11, 5), Boot = new() });
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(() => NodeReboots.PrepareOtherEntryAsync(Look, Find("w1"), Cancel));

        Assert.EndsWith("cannot read its machine config", error.Message);
    }

    [Theory]
    [InlineData(2, false, "the identity first moves to w2")]
    [InlineData(2, true, "w2 is not ready now")]
    [InlineData(1, false, "w2 has no StatefulSet of main")]
    public async Task The_plan_says_whether_the_spare_can_take_the_identity(int statefulSets, bool isSpareDead, string expected)
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Validators = [PairBench.Validator] } };
        foreach (var set in PairBench.Sets.Take(statefulSets))
        {
            await Fake.ApplyAsync(set, Cancel);
        }

        Fake.Nodes["w2"].IsDead = isSpareDead;

        var reboots = await NodeReboots.PrepareAsync(Look, [Find("w1")], Cancel);

        Assert.Contains(expected, string.Join('\n', Assert.Single(reboots.Plan.Actions).Consequences), StringComparison.Ordinal);
    }

    private NodeSpec Find(string name) => Fake.Desired.Spec.Nodes.First(node => node.Name == name);

    private async Task<SlipwayException> RefusedAsync(NodeReboots reboots)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        return await Assert.ThrowsAsync<SlipwayException>(() => new Runner(Fake.Context(journal), reboots.Phases).RunAsync(Cancel));
    }
}
