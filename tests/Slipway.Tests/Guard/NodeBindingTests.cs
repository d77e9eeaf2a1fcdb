using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.MachineConfig;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Guard;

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
    [InlineData(OtherAddress, OtherUuid, true, true)]
    [InlineData("10.0.0.101", OtherUuid, false, true)]
    [InlineData(OtherAddress, "00000000-0000-0000-0000-000000000000", false, true)]
    [InlineData(OtherAddress, "00000000-0000-0000-0000-000000000101", false, false)]
    public void The_Node_of_another_machine_is_neither_drained_nor_deleted(string address, string uuid, bool stopsUp, bool stopsReset)
    {
        ChangeMachine("w1", machine => machine with { BootId = "this boot" });
        Register("w1", address, uuid);

        Assert.Equal(stopsUp, ChangeRefusals.Find(s_desired, _observed).Any(refusal => NamesSecondMachine(refusal.Message)));
        Assert.Equal(stopsReset, NamesSecondMachine(RefuseReset("w1")));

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

    private void ChangeMachine(string name, Func<NodeObservation, NodeObservation> change) =>
        _observed = _observed with
        {
            Nodes = new Dictionary<string, NodeObservation>(_observed.Nodes) { [name] = change(_observed.Nodes[name]) },
        };

    /// <summary>Replaces the Node of w1.</summary>
    private void Register(string name, string address, string uuid)
    {
        var node = new KubernetesNode(name, Ready: true, null, "v1.34.1", [address]) { SystemUuid = uuid, BootId = "another boot" };
        var others = _observed.Cluster.Nodes!.Where(other => other.Name != "w1");
        _observed = _observed with { Cluster = _observed.Cluster with { Nodes = [.. others, node] } };
    }

    private string? RefuseReset(string name)
    {
        var spec = s_desired.Spec;
        return DepartureRefusals.Find(new Departure(spec.Nodes.Single(node => node.Name == name)), spec, spec, _observed)?.Message;
    }
}
