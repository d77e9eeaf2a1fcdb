using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>A node may have the name of another target.</summary>
public sealed class TargetKindTests
{
    [Fact]
    public void Every_action_of_day_zero_says_what_its_target_is()
    {
        var desired = Sample.Desired(1, 1);

        var kinds = Planner.Plan(desired, Sample.Blank(desired)).Actions.ToLookup(action => action.TargetKind, action => action.Target);

        Assert.Equal(["cp1", "w1"], kinds[TargetKind.Node].Distinct());
        Assert.Equal(["etcd"], kinds[TargetKind.Etcd]);
        Assert.Equal(["release/cilium"], kinds[TargetKind.Release]);
        Assert.Equal(["kubeconfig", "secrets.yaml", "talosconfig"], kinds[TargetKind.File].Order(StringComparer.Ordinal));
        Assert.Equal(2, kinds[TargetKind.KubernetesObject].Count());
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("kubeconfig")]
    public void A_run_for_one_node_changes_nothing_else_of_its_name(string name)
    {
        var desired = WithWorker(name) with { Scope = new HashSet<string> { name } };

        var actions = Planner.Plan(desired, Sample.Blank(desired)).Actions;

        Assert.Equal([PhaseIds.Workers], actions.Select(action => action.Phase));
    }

    [Fact]
    public void The_install_of_a_node_named_etcd_approves_no_more_of_etcd()
    {
        var desired = WithWorker("etcd");
        var plan = Planner.Plan(desired, Sample.Blank(desired));
        var bootstrap = plan.Actions.Single(action => action.Phase == PhaseIds.Bootstrap);

        Assert.True(plan.Covers(bootstrap));
        Assert.False(plan.Covers(bootstrap with { Kind = ActionKind.Delete }));
    }

    [Fact]
    public void Unknown_members_of_etcd_are_not_taken_for_a_silent_node_of_that_name()
    {
        var desired = WithWorker("etcd");
        var seen = Sample.Converged(desired);

        var unknown = Assert.Single(UnknownParts.Find(desired, seen with { Cluster = seen.Cluster with { Etcd = null } }));

        Assert.Equal(("etcd", null), (unknown.Target, unknown.Node));
    }

    private static DesiredState WithWorker(string name)
    {
        var desired = Sample.Desired(1, 1);
        var nodes = desired.Spec.Nodes.Select(node => node.Name == "w1" ? node with { Name = name } : node).ToList();
        return desired with
        {
            Spec = desired.Spec with { Nodes = nodes },
            Configs = nodes.ToDictionary(node => node.Name, node => new Sensitive(Sample.Config(node))),
        };
    }
}
