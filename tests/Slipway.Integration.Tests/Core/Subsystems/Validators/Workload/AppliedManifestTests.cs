using System.Net;
using Slipway.Core.Validators;
using Slipway.Integration.Tests.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Security;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Workload;

/// <summary>The manifest, applied by the real kubectl to an API that guards namespaces as Talos configures it.</summary>
[Trait("Needs", "kubectl")]
public sealed class AppliedManifestTests
{
    private static readonly PodSecurityDefaults Talos = new("baseline", ["kube-system"]) { Warn = "restricted" };

    [Fact]
    public async Task Another_namespace_takes_it_with_a_warning_and_has_no_pod()
    {
        await using var cluster = await StartAsync(cpus: 32);
        var kubectl = Tool.Kubectl(cluster);
        var file = await WriteAsync(cluster, "default");
        var set = (await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken)).Split("---\n")[^1];
        await File.WriteAllTextAsync(file, set, TestContext.Current.CancellationToken);

        var output = await kubectl.MustAsync("apply", "-f", file);

        Assert.Contains("Warning: would violate PodSecurity \"restricted:latest\": host namespaces", output, StringComparison.Ordinal);
        await kubectl.MustAsync("wait", "--for=jsonpath={.status.observedGeneration}=1", "statefulset/w1", "--timeout=60s");
        Assert.Contains("No resources found", await kubectl.MustAsync("get", "pods"), StringComparison.Ordinal);
    }

    /// <summary>The node can allocate exactly the validator's 26 CPUs, and Cilium's pod holds a tenth of one.</summary>
    [Fact]
    public async Task It_waits_on_a_node_whose_other_pods_leave_too_little()
    {
        await using var cluster = await StartAsync(cpus: 30, hugePages: 1023);
        var kubectl = Tool.Kubectl(cluster);
        await kubectl.MustAsync("apply", "-f", await WriteAsync(cluster, "validators"));

        await kubectl.MustAsync("wait", "-n", "validators", "--for=create", "pod/w1-0", "--timeout=60s");
        await WaitAsync(kubectl, "{.status.conditions[0].reason}=Unschedulable");
        Assert.Contains(
            "0/4 nodes are available: 1 Insufficient cpu, 1 Insufficient hugepages-2Mi, ",
            await kubectl.MustAsync("get", "pod", "-n", "validators", "w1-0", "-o", "jsonpath={.status.conditions[0].message}"),
            StringComparison.Ordinal
        );
    }

    private static async Task<RehearsedCluster> StartAsync(int cpus, int hugePages = 1024)
    {
        var cluster = await RehearsedCluster.StartAsync(security: Talos);
        cluster.Api.RegisterNode(
            new RehearsedKubelet
            {
                Name = "w1",
                Address = IPAddress.Parse("10.0.0.101"),
                Taints = new Dictionary<string, string> { ["dedicated"] = "solana:NoSchedule" },
                Cpus = cpus,
                ReservedCpus = 4,
                MemoryMiB = 262_144,
                HugePages = () => new() { Huge = hugePages },
            }
        );
        // Without a network the node is not ready, and takes no pod.
        await cluster.RunAgentAsync("w1");
        return cluster;
    }

    private static async Task<string> WriteAsync(RehearsedCluster cluster, string ns)
    {
        var (spec, node) = SampleValidator.Cluster(node => node);
        var request = new ValidatorRequest { Image = "registry.example/agave:v3.1.8", Namespace = ns };
        var file = Path.Combine(cluster.Folder.FullName, "validator.yaml");
        await File.WriteAllTextAsync(file, SampleValidator.Yaml(spec, node, request), TestContext.Current.CancellationToken);
        return file;
    }

    private static Task<string> WaitAsync(Tool kubectl, string path) =>
        kubectl.MustAsync("wait", "-n", "validators", $"--for=jsonpath={path}", "pod/w1-0", "--timeout=60s");
}
