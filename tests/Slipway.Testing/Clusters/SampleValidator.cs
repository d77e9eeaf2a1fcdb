using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Testing.Clusters;

/// <summary>Creates a cluster with one validator node, and the manifest for that node.</summary>
internal static class SampleValidator
{
    public static (ClusterSpec Spec, NodeSpec Node) Cluster(Func<NodeSpec, NodeSpec> change)
    {
        var spec = Sample.Desired().Spec;
        var node = change(
            spec.Nodes.Single(node => node.Name == "w1") with
            {
                Taints = new Dictionary<string, string> { ["dedicated"] = "solana:NoSchedule" },
                Disks = new Dictionary<string, DataDiskSpec>
                {
                    ["ledger"] = new() { Serial = "A" },
                    ["accounts"] = new() { Serial = "B" },
                },
                Layout = new ProfileSpec
                {
                    Name = "epyc",
                    Client = ValidatorClient.AgaveXdp,
                    HugePages = new HugePagesSpec { Huge = 1024 },
                    Cpus = new CpuLayoutSpec
                    {
                        Housekeeping = CpuSet.Parse("0-1"),
                        Network = CpuSet.Parse("2-3"),
                        Workload = CpuSet.Parse("4-31"),
                    },
                },
            }
        );
        return (
            spec with
            {
                Nodes = [.. spec.Nodes.Select(other => other.Name == node.Name ? node : other)],
                Policies = new PolicySpec { Gossip = new PortRange(8000, 8030) },
            },
            node
        );
    }

    public static string Yaml(ClusterSpec spec, NodeSpec node, ValidatorRequest request) =>
        string.Join("---\n", ValidatorManifest.Create(spec, node, request).Select(manifest => CiliumValues.ToYaml(manifest.Content)));
}
