using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>A Node or an etcd member has the name of a node in the spec, and belongs to another machine.</summary>
public sealed class NodeBindingTests
{
    private const string OtherAddress = "10.0.0.77";
    private const string OtherUuid = "00000000-0000-0000-0000-000000000077";

    private static readonly DesiredState s_desired = Sample.Desired();

    private ObservedState _observed = Sample.Converged(s_desired);

    [Theory]
    [InlineData(OtherAddress, null, true)]
    [InlineData(OtherAddress, "an earlier ID", true)]
    [InlineData(OtherAddress, "c3", false)]
    [InlineData("10.0.0.3", null, false)]
    [InlineData("10.0.0.3", "an earlier ID", true)]
    public void A_departure_removes_only_the_etcd_member_of_its_own_machine(string memberAddress, string? ownId, bool isRefused)
    {
        var member = new EtcdMember("c3", "cp3", [$"https://{memberAddress}:2380"], IsLearner: false);
        _observed = _observed with { Cluster = _observed.Cluster with { Etcd = [.. _observed.Cluster.Etcd!.SkipLast(1), member] } };
        ChangeMachine("cp3", machine => machine with { EtcdMemberId = ownId });

        var refusal = RefuseReset("cp3");

        Assert.Equal(isRefused, refusal?.Contains("does not belong to the machine at 10.0.0.3", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(OtherAddress, OtherUuid, true)]
    [InlineData("10.0.0.101", OtherUuid, true)]
    [InlineData(OtherAddress, "00000000-0000-0000-0000-000000000000", true)]
    [InlineData(OtherAddress, "00000000-0000-0000-0000-000000000101", false)]
    public void The_Node_of_another_machine_is_neither_drained_nor_deleted(string address, string uuid, bool isRefused)
    {
        ChangeMachine("w1", machine => machine with { BootId = "this boot" });
        Register("w1", address, uuid);

        Assert.Equal(isRefused, ChangeRefusals.Find(s_desired, _observed).Any(refusal => NamesSecondMachine(refusal.Message)));
        Assert.Equal(isRefused, NamesSecondMachine(RefuseReset("w1")));

        static bool NamesSecondMachine(string? text) => text?.Contains("a second machine", StringComparison.Ordinal) == true;
    }

    [Theory]
    [InlineData("w1", false)]
    [InlineData("fra-02", true)]
    public void A_hostname_that_was_changed_by_hand_is_restored_if_the_machine_has_a_Node_of_the_wanted_name(string name, bool isRefused)
    {
        var renamed = new Sensitive(Sample.Config(s_desired.Spec.Nodes[3] with { Name = "fra-02" }));
        ChangeMachine("w1", machine => machine with { Hostname = "fra-02", Config = renamed });
        Register(name, "10.0.0.101", s_desired.Spec.Nodes[3].Identity.Uuid!);

        var refusals = ChangeRefusals.Find(s_desired, _observed);

        Assert.Equal(isRefused, refusals.Any(refusal => refusal.Message.Contains("cannot be renamed", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(OtherAddress, OtherUuid, true)]
    [InlineData(OtherAddress, "00000000-0000-0000-0000-000000000101", false)]
    [InlineData("10.0.0.101", OtherUuid, false)]
    public void A_successor_that_is_down_is_not_taken_for_the_dead_machine_in_the_spec(string address, string uuid, bool isRefused)
    {
        ChangeMachine("w1", _ => new() { Name = "w1", Mode = NodeMode.Unreachable });
        var nodes = _observed.Cluster.Nodes!.Select(node => node.Name == "cp1" ? node with { InternalAddresses = ["10.0.0.1"] } : node);
        _observed = _observed with { Cluster = _observed.Cluster with { Nodes = [.. nodes] } };
        Register("w1", address, uuid, isReady: false);
        var spec = s_desired.Spec;

        var refusal = DepartureRefusals.Find(Departure.ForDeadRemoval(spec.Nodes.Single(node => node.Name == "w1")), spec, spec, _observed);

        Assert.Equal(isRefused ? new ManualStep.EditSpec("w1", "address", OtherAddress) : null, refusal?.Step.Manual);
    }

    [Fact]
    public async Task A_dry_run_refuses_to_drain_the_Node_of_another_machine()
    {
        using var world = new FakeCluster(controlPlanes: 1, workers: 2);
        Register("w1", OtherAddress, OtherUuid);
        var facts = new FactStore { Cluster = _observed.Cluster };
        facts.Nodes["w1"] = _observed.Nodes["w1"];
        var run = world.Context(new ReadOnlyJournal(""));
        var survey = new DrainSurvey(run.Kubernetes, KubernetesFacts.For(run), s_desired.Spec, facts, new());
        var plan = new Plan([PlannedAction.Execute("w1", "drain and reboot", ActionCost.Reboot)], []);

        var (_, refusal) = await survey.DescribeAsync(plan, TestContext.Current.CancellationToken);

        Assert.Contains("a second machine", refusal?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dry_run_of_a_reboot_reads_the_Nodes_that_the_drain_will_check()
    {
        using var world = new FakeCluster(controlPlanes: 1, workers: 2);
        await world.UpAsync(TestContext.Current.CancellationToken);
        var run = world.Context(new ReadOnlyJournal(""));
        var proposal = await RebootOperation.Create([world.Nodes["w1"].Spec])(run, TestContext.Current.CancellationToken);

        await ProposalPreview.CompleteAsync(run, proposal, predictRefusal: true, TestContext.Current.CancellationToken);

        Assert.NotNull(run.Facts.Cluster.NodeFor(world.Nodes["w1"].Spec));
    }

    [Fact]
    public void A_machine_that_was_given_the_hostname_of_another_node_stays_its_own_node()
    {
        var w1 = s_desired.Spec.Nodes[3];
        ChangeMachine("w1", machine => machine with { Hostname = "w2" });
        Register("w1", w1.Address, w1.Identity.Uuid!, isReady: false);

        Assert.Equal(NodeState.Running, NodeCondition.Decide(s_desired, w1, _observed).State);
    }

    private void ChangeMachine(string name, Func<NodeObservation, NodeObservation> change) =>
        _observed = _observed with
        {
            Nodes = new Dictionary<string, NodeObservation>(_observed.Nodes) { [name] = change(_observed.Nodes[name]) },
        };

    /// <summary>Replaces the Node of w1.</summary>
    private void Register(string name, string address, string uuid, bool isReady = true)
    {
        var node = new KubernetesNode(name, isReady, null, "v1.34.1", [address]) { SystemUuid = uuid, BootId = "another boot" };
        var others = _observed.Cluster.Nodes!.Where(other => other.Name != "w1");
        _observed = _observed with { Cluster = _observed.Cluster with { Nodes = [.. others, node] } };
    }

    private string? RefuseReset(string name)
    {
        var spec = s_desired.Spec;
        return DepartureRefusals.Find(new Departure(spec.Nodes.Single(node => node.Name == name)), spec, spec, _observed)?.Message;
    }
}
