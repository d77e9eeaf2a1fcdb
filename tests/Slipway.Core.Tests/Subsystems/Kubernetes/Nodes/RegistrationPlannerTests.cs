using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Registration;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Nodes;

public sealed class RegistrationPlannerTests
{
    private static readonly DesiredState s_desired = Sample.Desired(1, 2);

    [Fact]
    public void A_running_machine_without_a_node_in_kubernetes_gets_its_kubelet_restarted()
    {
        var action = Assert.Single(RegistrationPlanner.Plan(s_desired, Observe("w2")));

        Assert.Equal(("w2", ActionKind.Execute, ActionCost.Live), (action.Target, action.Kind, action.Cost));
    }

    [Fact]
    public void Nothing_is_restarted_while_the_node_boots_its_kubelet_is_down_or_kubernetes_is_silent()
    {
        Assert.Empty(RegistrationPlanner.Plan(s_desired, Observe("w2", seen => seen with { Stage = NodeStage.Booting })));
        Assert.Empty(
            RegistrationPlanner.Plan(
                s_desired,
                Observe("w2", seen => seen with { Unmet = [new UnmetCondition("services", "kubelet not running")] })
            )
        );
        Assert.Empty(RegistrationPlanner.Plan(s_desired, Observe("w2") with { Cluster = ClusterObservation.Nothing }));
    }

    private static ObservedState Observe(string deleted, Func<NodeObservation, NodeObservation>? change = null)
    {
        var converged = Sample.Converged(s_desired);
        return converged with
        {
            Nodes = converged.Nodes.ToDictionary(pair => pair.Key, pair => change?.Invoke(pair.Value) ?? pair.Value),
            Cluster = converged.Cluster with
            {
                Nodes =
                [
                    .. s_desired
                        .Spec.Nodes.Where(node => node.Name != deleted)
                        .Select(node => new KubernetesNode(node.Name, true, null, "v1.34.1", [node.Address])),
                ],
            },
        };
    }
}
