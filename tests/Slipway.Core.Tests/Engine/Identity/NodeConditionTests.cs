using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Identity;

public sealed class NodeConditionTests
{
    private const string NewKey = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=";

    private static readonly DesiredState s_desired = Sample.Desired();

    [Theory]
    [InlineData("w1", "", "Running", null)]
    [InlineData("w1", "blank lost", "Wiped", "'slipway reprovision w1'")]
    [InlineData("cp2", "blank lost", "Wiped", "'slipway reprovision cp2 --trust-fingerprint cp2=FINGERPRINT'")]
    [InlineData("cp2", "blank no-quorum", "Wiped", "the remaining data, run 'slipway etcd restore'")]
    [InlineData("cp2", "blank no-quorum no-state", "Wiped", "the remaining data, run 'slipway etcd restore'")]
    [InlineData("w1", "blank unregistered", "New", "'slipway up --trust-fingerprint w1=FINGERPRINT'")]
    [InlineData("w1", "blank no-quorum", "New", "when Kubernetes responds")]
    [InlineData("w1", "blank other-uuid lost", "Stranger", "'slipway node replace w1'")]
    [InlineData("w1", "other-cluster", "Stranger", "check the secrets file")]
    [InlineData("w1", "silent elsewhere", "Moved", "'slipway node replace w1 --with 10.0.0.200'")]
    [InlineData("w1", "silent elsewhere successor", "Stranger", "use the current spec")]
    [InlineData("w2", "called-w1", "Stranger", "correct the address or the identity of w2")]
    [InlineData("w1", "silent elsewhere nat", "Unknown", "check the console")]
    [InlineData("w1", "silent lost", "Dead", "'slipway node remove w1 --dead'")]
    [InlineData("w1", "late lost", "Dead", "'slipway node replace w1 --with ADDRESS'")]
    [InlineData("w1", "late no-cni", "Unknown", "if the machine is only slow")]
    [InlineData("w1", "late", "Unknown", "check the console and the network of w1")]
    [InlineData("w1", "silent lost in-progress", "Unknown", "check the console")]
    [InlineData("cp2", "silent no-quorum", "Unknown", "'slipway etcd restore --dead cp2'")]
    public void The_facts_decide_the_condition_and_its_fix(string name, string facts, string state, string? fix)
    {
        var condition = NodeCondition.Decide(s_desired, Node(name), Observe(name, facts));

        Assert.Equal(state, $"{condition.State}");
        Assert.Equal(fix is null, condition.Fix is null);
        Assert.Contains(fix ?? "", condition.Fix ?? "", StringComparison.Ordinal);
        Assert.DoesNotContain(NewKey, condition.Problem + condition.Fix, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w1", "silent lost", true)]
    [InlineData("cp2", "blank lost", true)]
    [InlineData("cp2", "silent no-quorum", false)]
    [InlineData("w1", "other-uuid", false)]
    public void Work_goes_on_without_a_node_unless_etcd_needs_it_or_the_spec_mixes_up_nodes(string name, string facts, bool goesOn) =>
        Assert.Equal(goesOn, NodeCondition.Decide(s_desired, Node(name), Observe(name, facts)).CanBeSpared);

    [Theory]
    [InlineData("blank lost")]
    [InlineData("blank other-uuid lost")]
    [InlineData("other-uuid")]
    public void A_plan_has_nothing_for_a_machine_that_is_not_taken_for_the_node_and_calls_it_the_same(string facts)
    {
        var observed = Observe("w1", facts);
        var condition = NodeCondition.Decide(s_desired, Node("w1"), observed);

        var plan = Planner.Plan(s_desired, observed);

        Assert.Empty(plan.Actions);
        Assert.Equal(condition.Problem, Assert.Single(plan.Unknown).Reason);
        Assert.Equal(condition, NodeCondition.Decide(s_desired, Node("w1"), WrongMachines.Exclude(s_desired, observed)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_operator_networks_are_named_when_all_nodes_time_out_behind_a_firewall(bool hasFirewall)
    {
        var observed = Observe("w1", "late no-quorum");
        var nodes = observed.Nodes.Keys.ToDictionary(name => name, name => observed.Nodes["w1"] with { Name = name });
        var spec = s_desired.Spec with
        {
            Policies = new() { HostFirewall = hasFirewall },
            Network = s_desired.Spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
        };

        var fix = NodeCondition.Decide(spec, Node("cp1"), observed with { Nodes = nodes }).Fix!;

        Assert.StartsWith("no node responds", fix, StringComparison.Ordinal);
        Assert.Equal(hasFirewall, fix.Contains("operatorCIDRs (192.0.2.0/24)", StringComparison.Ordinal));
    }

    private static NodeSpec Node(string name) => s_desired.Spec.Nodes.Single(node => node.Name == name);

    private static ObservedState Observe(string name, string facts)
    {
        var (words, observed) = (facts.Split(' '), Sample.Converged(s_desired));
        var nodes = observed.Nodes.ToDictionary();
        var registered = observed.Cluster.Nodes!.ToDictionary(
            known => known.Name,
            known => known with { InternalAddresses = words.Contains("nat") ? [] : [Node(known.Name).Address] }
        );
        var (cluster, local) = (observed.Cluster, words.Contains("no-state") ? new() : observed.Local);
        foreach (var word in words)
        {
            nodes[name] = word switch
            {
                "blank" => Sample.Maintenance(Node(name)) with { Fingerprint = NewKey },
                "other-uuid" => nodes[name] with { Uuid = "11111111-0000-0000-0000-000000000000" },
                "called-w1" => nodes[name] with { Hostname = "w1" },
                "silent" => Unreachable(new(FailureReason.Unreachable, "connection refused")),
                "late" => Unreachable(new(FailureReason.TimedOut, "no answer in time") { IsLate = true }),
                "other-cluster" => Unreachable(new(FailureReason.UntrustedPeer, "another CA") { IsOfOtherCluster = true }),
                _ => nodes[name],
            };
            registered[name] = word switch
            {
                "lost" => registered[name] with { Ready = false, NotReadyReason = "Kubelet stopped posting node status." },
                "no-cni" => registered[name] with { Ready = false, NotReadyReason = "cni plugin not initialized" },
                "elsewhere" => registered[name] with { InternalAddresses = ["10.0.0.200"] },
                "successor" => registered[name] with { SystemUuid = "22222222-0000-0000-0000-000000000000" },
                _ => registered[name],
            };
        }

        cluster = words.Contains("no-quorum")
            ? ClusterObservation.Nothing
            : cluster with
            {
                Nodes = [.. registered.Values.Where(known => known.Name != name || !words.Contains("unregistered"))],
            };
        return new(nodes, cluster, words.Contains("in-progress") ? local with { InProgress = new HashSet<string> { name } } : local);

        NodeObservation Unreachable(NodeFailure failure) =>
            new()
            {
                Name = name,
                Mode = NodeMode.Unreachable,
                Failure = failure,
            };
    }
}
