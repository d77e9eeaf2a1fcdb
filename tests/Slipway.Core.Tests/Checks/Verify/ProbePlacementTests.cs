using Slipway.Core.Evidence;
using Slipway.Core.Observing;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Verify;

public sealed class ProbePlacementTests
{
    [Theory]
    [InlineData("cp1 w1 w2", "cp1", "w2", "w1", "cp1")]
    [InlineData("cp1 w1 w2", "cp1 w2", "w1", "w2", "cp1")]
    [InlineData("cp1 w1", "cp1", "w1", "cp1", null)]
    [InlineData("cp1 w1", "w1", "cp1", "w1", null)]
    [InlineData("cp1", "cp1", "cp1", "cp1", null)]
    public void Clients_run_where_pods_can_be_scheduled(string names, string tainted, string client, string server, string? third)
    {
        var spec = ProvenCluster.Desired.Spec;
        spec = spec with { Nodes = [.. spec.Nodes.IntersectBy(names.Split(' '), node => node.Name)] };
        var nodes = spec.Nodes.Select(node => new KubernetesNode(node.Name, true, null, "v1.35.0", [node.Address])
        {
            Taints = tainted.Split(' ').Contains(node.Name) ? [NodeTaint.Parse("dedicated", "yes:NoSchedule")] : [],
        });

        var placement = ProbePlacement.Choose(spec, Observe(nodes));

        Assert.Equal(client, placement.Client.Name);
        Assert.Equal(client, placement.Jupiter.Name);
        Assert.Equal(server, placement.Server.Name);
        Assert.Equal(third, placement.ThirdNode?.Name);
        Assert.Equal("cp1", placement.Outsider.Name);
    }

    [Theory]
    [InlineData("w2", false, "w1", "cp1", "cp1")]
    [InlineData("w2", true, "w1", "cp1", "cp1")]
    [InlineData("w1", false, "w2", "cp1", "cp1")]
    [InlineData("w1", true, "w2", "cp1", "cp1")]
    [InlineData("cp1", false, "w2", "w1", "w2")]
    [InlineData("cp1", true, "w2", "w1", "w2")]
    public void Pods_avoid_a_node_that_is_not_ready_or_unreachable(string down, bool isReady, string client, string server, string outsider)
    {
        string[] names = ["cp1", "w1", "w2"];
        var spec = ProvenCluster.Desired.Spec;
        spec = spec with { Nodes = [.. spec.Nodes.IntersectBy(names, node => node.Name)] };
        var nodes = names.Select(name => new KubernetesNode(name, name != down || isReady, null, "v1.35.0", [])
        {
            Taints = name == "cp1" ? [NodeTaint.Parse("dedicated", "yes:NoSchedule")] : [],
        });

        var placement = ProbePlacement.Choose(spec, Observe(nodes, unreachable: isReady ? down : null));

        Assert.Equal(client, placement.Client.Name);
        Assert.Equal(client, placement.Jupiter.Name);
        Assert.Equal(server, placement.Server.Name);
        Assert.Equal(outsider, placement.Outsider.Name);
        Assert.Null(placement.ThirdNode);
    }

    private static ObservedState Observe(IEnumerable<KubernetesNode> nodes, string? unreachable = null)
    {
        var machines = ProvenCluster.Desired.Spec.Nodes.ToDictionary(
            node => node.Name,
            node => Sample.Maintenance(node) with { Mode = node.Name == unreachable ? NodeMode.Unreachable : NodeMode.Configured }
        );
        return new ObservedState(machines, new ClusterObservation { Nodes = [.. nodes] }, new LocalObservation());
    }
}
