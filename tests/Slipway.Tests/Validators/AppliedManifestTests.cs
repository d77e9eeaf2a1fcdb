using System.Net;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Security;
using Slipway.Tests.Rehearsal.Kubernetes;

namespace Slipway.Tests.Validators;

/// <summary>The manifest, applied by the real kubectl to an API that guards namespaces as Talos configures it.</summary>
public sealed class AppliedManifestTests
{
    private static readonly PodSecurityDefaults Talos = new("baseline", ["kube-system"]) { Warn = "restricted" };

    [Fact]
    public async Task It_starts_when_the_operator_has_made_the_Secret_and_never_twice()
    {
        await using var cluster = await StartAsync(cpus: 32);
        var kubectl = Tool.Kubectl(cluster);
        await ApplyAsync(cluster, kubectl, "validators");

        await kubectl.MustAsync("wait", "-n", "validators", "--for=create", "pod/w1-0", "--timeout=60s");
        await WaitAsync(kubectl, "{.status.containerStatuses[0].state.waiting.reason}=ContainerCreating");
        await kubectl.MustAsync("create", "secret", "generic", "w1-keys", "-n", "validators", "--from-literal=identity.json=[]");
        await kubectl.MustAsync("wait", "-n", "validators", "--for=condition=Ready", "pod/w1-0", "--timeout=60s");

        Assert.Equal("w1", await kubectl.MustAsync("get", "pod", "-n", "validators", "w1-0", "-o", "jsonpath={.spec.nodeName}"));
        var uid = await UidAsync(kubectl);
        // Another image: nothing restarts the validator but its operator.
        await ApplyAsync(cluster, kubectl, "validators", "registry.example/agave:v3.1.9");
        await kubectl.MustAsync(
            "wait",
            "-n",
            "validators",
            "--for=jsonpath={.status.updatedReplicas}=0",
            "statefulset/w1",
            "--timeout=60s"
        );
        Assert.Equal(uid, await UidAsync(kubectl));
        // In this hurried time the next pod with this name may be there before kubectl looks whether the old one is gone.
        await kubectl.MustAsync("delete", "pod", "-n", "validators", "w1-0", "--wait=false");
        await kubectl.MustAsync(
            "wait",
            "-n",
            "validators",
            "--for=jsonpath={.status.updatedReplicas}=1",
            "statefulset/w1",
            "--timeout=60s"
        );
        await kubectl.MustAsync("wait", "-n", "validators", "--for=condition=Ready", "pod/w1-0", "--timeout=60s");
        Assert.NotEqual(uid, await UidAsync(kubectl));
    }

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

    [Fact]
    public async Task The_longest_node_name_and_the_usual_labels_in_validatorPods_give_a_pod()
    {
        var name = new string('w', 63);
        await using var cluster = await StartAsync(cpus: 32, name);
        var kubectl = Tool.Kubectl(cluster);
        var (spec, node) = ValidatorManifestTests.Cluster(node => node with { Name = name });
        var labels = new Dictionary<string, string> { ["app.kubernetes.io/name"] = "agave", ["app.kubernetes.io/instance"] = "mainnet" };
        spec = spec with { Policies = spec.Policies with { ValidatorPods = labels } };

        await kubectl.MustAsync("apply", "-f", await WriteAsync(cluster, spec, node, new ValidatorRequest { Image = "agave:v3.1.8" }));

        var pod = $"pod/{ValidatorManifest.NameOf(node)}-0";
        await kubectl.MustAsync("wait", "-n", "validators", "--for=create", pod, "--timeout=60s");
        await kubectl.MustAsync("wait", "-n", "validators", "--for=condition=PodScheduled", pod, "--timeout=60s");
        Assert.Equal(
            pod,
            (
                await kubectl.MustAsync(
                    "get",
                    "pods",
                    "-n",
                    "validators",
                    "-l",
                    string.Join(',', labels.Select(label => $"{label.Key}={label.Value}")),
                    "-o",
                    "name"
                )
            ).Trim()
        );
    }

    /// <summary>The node can allocate exactly the validator's 26 CPUs, and Cilium's pod holds a tenth of one.</summary>
    [Fact]
    public async Task It_waits_on_a_node_whose_other_pods_leave_too_little()
    {
        await using var cluster = await StartAsync(cpus: 30, hugePages: 1023);
        var kubectl = Tool.Kubectl(cluster);
        await ApplyAsync(cluster, kubectl, "validators");

        await kubectl.MustAsync("wait", "-n", "validators", "--for=create", "pod/w1-0", "--timeout=60s");
        await WaitAsync(kubectl, "{.status.conditions[0].reason}=Unschedulable");
        Assert.Contains(
            "0/4 nodes are available: 1 Insufficient cpu, 1 Insufficient hugepages-2Mi, ",
            await kubectl.MustAsync("get", "pod", "-n", "validators", "w1-0", "-o", "jsonpath={.status.conditions[0].message}"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task A_namespace_cannot_have_a_level_that_does_not_exist()
    {
        await using var cluster = await StartAsync(cpus: 32);

        var (code, body) = await cluster.PostAsync(
            "/api/v1/namespaces",
            """{"metadata": {"name": "apps", "labels": {"pod-security.kubernetes.io/enforce": "priviledged"} } }"""
        );

        Assert.Equal(HttpStatusCode.UnprocessableEntity, code);
        Assert.Contains("must be one of privileged, baseline, restricted", (string)body["message"]!, StringComparison.Ordinal);
    }

    private static async Task<RehearsedCluster> StartAsync(int cpus, string node = "w1", int hugePages = 1024)
    {
        var cluster = await RehearsedCluster.StartAsync(security: Talos);
        cluster.Api.RegisterNode(
            new RehearsedKubelet
            {
                Name = node,
                Address = IPAddress.Parse("10.0.0.101"),
                Taints = new Dictionary<string, string> { ["dedicated"] = "solana:NoSchedule" },
                Cpus = cpus,
                ReservedCpus = 4,
                MemoryMiB = 262_144,
                HugePages = () => new() { Huge = hugePages },
            }
        );
        // Without a network the node is not ready, and takes no pod.
        await cluster.RunAgentAsync(node);
        return cluster;
    }

    private static async Task ApplyAsync(
        RehearsedCluster cluster,
        Tool kubectl,
        string ns,
        string image = "registry.example/agave:v3.1.8"
    ) =>
        Assert.DoesNotContain(
            "Warning",
            await kubectl.MustAsync("apply", "-f", await WriteAsync(cluster, ns, image)),
            StringComparison.Ordinal
        );

    private static Task<string> WriteAsync(RehearsedCluster cluster, string ns, string image = "registry.example/agave:v3.1.8")
    {
        var (spec, node) = ValidatorManifestTests.Cluster(node => node);
        return WriteAsync(cluster, spec, node, new ValidatorRequest { Image = image, Namespace = ns });
    }

    private static async Task<string> WriteAsync(RehearsedCluster cluster, ClusterSpec spec, NodeSpec node, ValidatorRequest request)
    {
        var file = Path.Combine(cluster.Folder.FullName, "validator.yaml");
        await File.WriteAllTextAsync(file, ValidatorManifestTests.Yaml(spec, node, request), TestContext.Current.CancellationToken);
        return file;
    }

    private static Task<string> WaitAsync(Tool kubectl, string path) =>
        kubectl.MustAsync("wait", "-n", "validators", $"--for=jsonpath={path}", "pod/w1-0", "--timeout=60s");

    private static Task<string> UidAsync(Tool kubectl) =>
        kubectl.MustAsync("get", "pod", "-n", "validators", "w1-0", "-o", "jsonpath={.metadata.uid}");
}
