using Slipway.Core.Etcd;
using Slipway.Core.Fit;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Rollbacks;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>A node that a run skips is still in the spec.</summary>
public sealed class SkippedNodeTests
{
    private static readonly DesiredState s_desired = Sample.Desired(controlPlanes: 3, workers: 1);
    private static readonly ObservedState s_observed = Sample.Converged(s_desired) with
    {
        Nodes = new Dictionary<string, NodeObservation>(),
    };

    [Fact]
    public void The_endpoint_still_belongs_to_a_skipped_node()
    {
        var cp1 = s_desired.Spec.Nodes[0];
        var desired = s_desired with { Spec = s_desired.Spec with { Endpoint = new Uri($"https://{cp1.Address}:6443") } };

        Assert.Null(UnassignedEndpoint.Find(desired.Without([cp1]), s_observed));
    }

    [Fact]
    public void A_later_run_keeps_skipping_nodes_and_does_not_suggest_removing_them()
    {
        var desired = s_desired.Without([.. s_desired.Spec.ControlPlanes.Skip(1)]).WithoutWorkersOutOfScope();

        Assert.Equal(["cp1", "w1"], desired.ActiveNodes.Select(node => node.Name));
        Assert.Null(RemovedControlPlanes.Find(desired, s_observed));
        Assert.Empty(Leftovers.Find(desired.Spec, s_observed.Cluster));
    }

    [Fact]
    public void A_rollback_skips_a_node_that_is_down_and_does_not_suggest_removing_it()
    {
        var nodes = Sample.Converged(s_desired).Nodes.ToDictionary();
        nodes["w1"] = new() { Name = "w1", Mode = NodeMode.Unreachable };

        var target = RollbackTarget.Create(s_desired, s_observed with { Nodes = nodes }, new FormerState());

        Assert.Empty(Leftovers.Find(target.Spec, s_observed.Cluster));
        Assert.Contains(target.Spec.Nodes, node => node.Name == "w1");
        Assert.Equal("w1", Assert.Single(target.LeftOut).Name);
    }
}
