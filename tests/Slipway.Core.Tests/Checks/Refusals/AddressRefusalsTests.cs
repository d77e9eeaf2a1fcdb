using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class AddressRefusalsTests
{
    [Theory]
    [InlineData(false, null, true)]
    // The two steps of the hint.
    [InlineData(false, "10.0.0.0/24", false)]
    [InlineData(true, null, false)]
    public void A_running_cluster_moves_only_to_a_network_that_all_nodes_have(bool hasLinks, string? kept, bool isRefused)
    {
        var desired = Sample.Desired(controlPlanes: 3, workers: 1);
        var nodes = desired.Spec.Nodes.Select(node =>
            node with
            {
                Interface = new InterfaceSpec { Name = "eth0" },
                PrivateInterface = new InterfaceSpec { Name = "eth1", Addresses = [$"{Private(node)}/24"] },
            }
        );
        var network = desired.Spec.Network with { PrivateCidrs = kept is null ? [] : [kept] };
        var seen = Sample.Converged(desired) with { Nodes = desired.Spec.Nodes.ToDictionary(node => node.Name, Running) };

        var refusals = AddressRefusals.Find(desired with { Spec = desired.Spec with { Nodes = [.. nodes], Network = network } }, seen);

        Assert.Equal(isRefused ? ["etcd", "etcd", "etcd", "kubelet"] : [], refusals.Select(refusal => refusal.Message.Split(' ')[0]));

        static string Private(NodeSpec node) => node.Address.Replace("10.0.0.", "10.7.0.", StringComparison.Ordinal);

        NodeObservation Running(NodeSpec node) =>
            Sample.Configured(desired, node) with
            {
                Config = new Sensitive("machine: {}"),
                Links = [Subjects.Nic("eth0", node.Address, 1500), Subjects.Nic("eth1", hasLinks ? Private(node) : null, 1500, index: 3)],
            };
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_worker_that_the_run_leaves_out_has_the_new_network_only_if_Kubernetes_knows_it_there(bool hasMoved, bool isRefused)
    {
        var desired = Sample.Desired(controlPlanes: 1, workers: 1);
        var nodes = desired.Spec.Nodes.Select(
            (node, index) =>
                node with
                {
                    Interface = new InterfaceSpec { Name = "eth0" },
                    PrivateInterface = new InterfaceSpec { Name = "eth1", Addresses = [$"10.7.0.1{index}/24"] },
                }
        );
        var (first, worker) = (desired.Spec.Nodes[0], desired.Spec.Nodes[1]);
        var running = Sample.Configured(desired, first) with
        {
            Config = new Sensitive("machine: {}"),
            Links = [Subjects.Nic("eth0", first.Address, 1500)],
        };
        var seen = ObservedState.Nothing with
        {
            Nodes = new Dictionary<string, NodeObservation> { [first.Name] = running },
            Cluster = new() { Nodes = [new(worker.Name, true, null, "v1.33.5", [hasMoved ? "10.7.0.11" : worker.Address])] },
        };
        var scoped = desired with
        {
            Spec = desired.Spec with { Nodes = [.. nodes] },
            Scope = new HashSet<string> { first.Name },
        };

        var refusals = ChangeRefusals.Find(scoped.WithoutWorkersOutOfScope(), seen);

        Assert.Equal(
            isRefused,
            refusals.Any(refusal => refusal.Message.Contains("w1, which this run leaves out", StringComparison.Ordinal))
        );
    }
}
