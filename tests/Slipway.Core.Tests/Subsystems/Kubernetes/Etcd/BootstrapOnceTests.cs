using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;

public sealed class BootstrapOnceTests : RunningEtcd
{
    private readonly BootstrapFile _file;

    public BootstrapOnceTests()
    {
        ControlPlanes.ForEach(node => node.EtcdMember = false);
        Fake.Options = Fake.Options with { BootstrapTimeout = TimeSpan.FromSeconds(5), ConnectTimeout = TimeSpan.FromSeconds(5) };
        _file = new(Fake.Folder);
        _file.AllowBootstrap();
    }

    [Theory]
    [InlineData("a ready API", true)]
    [InlineData("a member list", true)]
    [InlineData("a confirmed record", true)]
    [InlineData("a member ID", true)]
    [InlineData("an unreachable control plane", null)]
    [InlineData("a configured node", null)]
    [InlineData("nothing", false)]
    public void Any_sign_of_an_earlier_bootstrap_keeps_it_out_of_the_plan(string sign, bool? hasHappened)
    {
        var blank = Sample.Blank(Fake.Desired);
        var cp2 = blank.Nodes["cp2"];
        var observed = sign switch
        {
            "a ready API" => blank with { Cluster = new() { ApiReady = true } },
            "a member list" => blank with { Cluster = new() { Etcd = [new("1", "cp1", [], IsLearner: false)] } },
            "a confirmed record" => blank with { Local = new() { Bootstrap = new("cp1", Confirmed: true) } },
            "a member ID" => With(cp2 with { EtcdMemberId = "1" }),
            "an unreachable control plane" => With(cp2 with { Mode = NodeMode.Unreachable }),
            "a configured node" => With(cp2 with { Mode = NodeMode.Configured }),
            _ => blank,
        };

        Assert.Equal(hasHappened, EtcdBootstrap.HasHappened(Fake.Desired.Spec, observed));
        Assert.Equal(hasHappened == false ? 1 : 0, BootstrapPlanner.Plan(Fake.Desired, observed).Count);

        ObservedState With(NodeObservation node) =>
            blank with
            {
                Nodes = new Dictionary<string, NodeObservation>(blank.Nodes) { [node.Name] = node },
            };
    }

    [Theory]
    [InlineData("c a b", "cp2")]
    [InlineData("a a a", "cp1")]
    public void Every_operator_chooses_the_lowest_UUID_and_then_the_lowest_address(string uuids, string chosen)
    {
        var controlPlanes = Fake.Desired.Spec.ControlPlanes.ToList();
        var seen = controlPlanes.Zip(uuids.Split(' '), (node, uuid) => Sample.Maintenance(node) with { Uuid = uuid });
        var nodes = seen.ToDictionary(node => node.Name);
        controlPlanes.Reverse();

        Assert.Equal(chosen, EtcdBootstrap.Choose(controlPlanes, nodes).Name);
    }

    [Fact]
    public async Task A_bootstrap_with_an_unknown_outcome_leaves_a_record_of_its_node()
    {
        Cp1.BootstrapsToForget = int.MaxValue;

        await AssertFailsAsync("etcd did not start", BootstrapAsync);

        Assert.Equal(new BootstrapRecord("cp1", Confirmed: false), _file.Read());
    }

    [Fact]
    public async Task The_record_of_a_bootstrap_is_confirmed_at_once_and_the_flag_does_not_reset_it()
    {
        await BootstrapAsync();
        _file.AllowBootstrap();

        Assert.True(_file.Read()?.Confirmed);
    }

    [Fact]
    public async Task No_other_node_is_bootstrapped_when_the_recorded_one_has_left_the_spec()
    {
        _file.Write(new("cp4", Confirmed: false));

        await AssertFailsAsync("on cp4, which is no longer in the spec", BootstrapAsync);

        Assert.Equal(0, Cp1.Bootstraps);
    }

    [Fact]
    public async Task Nothing_is_bootstrapped_when_a_control_plane_has_become_unreachable()
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => BootstrapAsync(afterPlan: () => Cp2.IsDead = true));

        Assert.Equal("cp2", error.Node);
        Assert.Equal(0, Cp1.Bootstraps);
    }

    [Fact]
    public async Task Nothing_is_bootstrapped_when_another_run_was_faster()
    {
        Cp2.HidesMemberId = true;

        await BootstrapAsync(afterPlan: () => Cp2.EtcdMember = true);

        Assert.Equal(0, Cp1.Bootstraps);
    }

    [Theory]
    [InlineData(true, "cp1 cp2 cp3", true)]
    [InlineData(true, "cp1 cp2", false)]
    [InlineData(false, "cp1 cp2 cp3", false)]
    public void A_cluster_is_new_only_before_Cilium_and_if_all_control_planes_were_blank(bool awaitsCilium, string blank, bool isNew)
    {
        var local = new LocalObservation { Bootstrap = new("cp1", Confirmed: true) { AwaitsCilium = awaitsCilium } };

        Assert.Equal(isNew, EtcdBootstrap.IsCreatedByThisRun(Fake.Desired.Spec, local, blank.Split(' ').ToHashSet()));
    }

    private Task BootstrapAsync() => BootstrapAsync(afterPlan: () => { });

    private async Task BootstrapAsync(Action afterPlan)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = await ObserveAsync(Fake.Context(journal));
        afterPlan();
        var phases = new RunPhases([UpPhases.Phases.Single(phase => phase.Id == PhaseIds.Bootstrap)])
        {
            Remaining = (_, _) => new Plan([], []),
        };
        await new Runner(run, phases).RunAsync(Cancel);
    }
}
