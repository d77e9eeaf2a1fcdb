using System.Net;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Rehearsal.Kubernetes.Security;

/// <summary>A namespace refuses pods as a real one does, in the API server's words.</summary>
public sealed class PodSecurityTests
{
    private const string Agent = """
        {"hostNetwork": true, "containers": [{"name": "agent", "image": "a", "securityContext": {"privileged": true},
          "ports": [{"containerPort": 9100, "hostPort": 9100}]}],
         "volumes": [{"name": "root", "hostPath": {"path": "/"}}]}
        """;

    private const string Unconfined = """
        {"securityContext": {"appArmorProfile": {"type": "Unconfined"},
                             "sysctls": [{"name": "net.ipv4.tcp_keepalive_time", "value": "60"}]},
         "containers": [{"name": "a", "image": "a", "securityContext": {"seLinuxOptions": {"type": "spc_t", "user": "system_u"}}}]}
        """;

    private const string Plain = """{"containers": [{"name": "nginx", "image": "nginx"}]}""";

    [Theory]
    [InlineData("privileged", Agent, null)]
    [InlineData("baseline", Plain, null)]
    [InlineData(
        "baseline",
        Agent,
        "pods \"p\" is forbidden: violates PodSecurity \"baseline:latest\": host namespaces (hostNetwork=true), hostPath volumes "
            + "(volume \"root\"), hostPort (container \"agent\" uses hostPort 9100), privileged (container \"agent\" must not set "
            + "securityContext.privileged=true)"
    )]
    [InlineData(
        "baseline",
        Unconfined,
        "pods \"p\" is forbidden: violates PodSecurity \"baseline:latest\": forbidden AppArmor profile (pod must not set AppArmor profile "
            + "type to \"Unconfined\"), seLinuxOptions (container \"a\" set forbidden securityContext.seLinuxOptions: type \"spc_t\"; user "
            + "may not be set)"
    )]
    [InlineData(
        "restricted",
        Plain,
        "pods \"p\" is forbidden: violates PodSecurity \"restricted:latest\": allowPrivilegeEscalation != false (container "
            + "\"nginx\" must set securityContext.allowPrivilegeEscalation=false), unrestricted capabilities (container \"nginx\" must set "
            + "securityContext.capabilities.drop=[\"ALL\"]), runAsNonRoot != true (pod or container \"nginx\" must set "
            + "securityContext.runAsNonRoot=true), seccompProfile (pod or container \"nginx\" must set "
            + "securityContext.seccompProfile.type to "
            + "\"RuntimeDefault\" or \"Localhost\")"
    )]
    public async Task A_pod_is_refused_for_what_its_namespace_forbids(string level, string spec, string? refusal)
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await CreateNamespaceAsync(cluster, level);

        var (code, body) = await cluster.PostAsync(
            "/api/v1/namespaces/apps/pods",
            $$"""{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {{spec}}}"""
        );

        Assert.Equal(refusal is null ? HttpStatusCode.Created : HttpStatusCode.Forbidden, code);
        Assert.Equal(refusal, refusal is null ? null : body.Text("message"));
    }

    [Fact]
    [Trait("Needs", "kubectl")]
    public async Task A_workload_is_taken_and_has_no_pods_until_its_namespace_allows_them()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        await CreateNamespaceAsync(cluster, "baseline");
        var file = Path.Combine(cluster.Folder.FullName, "agent.yaml");
        await File.WriteAllTextAsync(
            file,
            """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: agent, namespace: apps}
            spec:
              selector: {matchLabels: {app: agent}}
              template:
                metadata: {labels: {app: agent}}
                spec: {hostNetwork: true, tolerations: [{operator: Exists}], containers: [{name: agent, image: a}]}
            """,
            TestContext.Current.CancellationToken
        );
        var kubectl = Tool.Kubectl(cluster);

        await kubectl.MustAsync("apply", "-f", file);
        await kubectl.MustAsync("wait", "-n", "apps", "--for=condition=ReplicaFailure", "replicaset", "-l", "app=agent", "--timeout=60s");
        Assert.Contains(
            "host namespaces (hostNetwork=true)",
            await kubectl.MustAsync("get", "replicaset", "-n", "apps", "-o", "yaml"),
            StringComparison.Ordinal
        );
        Assert.Contains("No resources found", await kubectl.MustAsync("get", "pods", "-n", "apps"), StringComparison.Ordinal);

        await kubectl.MustAsync("label", "--overwrite", "namespace", "apps", "pod-security.kubernetes.io/enforce=privileged");
        await kubectl.MustAsync("rollout", "status", "-n", "apps", "deployment/agent", "--timeout=60s");
    }

    [Fact]
    [Trait("Needs", "kubectl")]
    public async Task Pods_wait_on_a_node_whose_limits_let_no_container_start()
    {
        await using var cluster = await RehearsedCluster.StartAsync();
        cluster.Api.RegisterNode(
            new RehearsedKubelet
            {
                Name = "broken",
                Address = IPAddress.Parse("10.0.9.9"),
                ContainerProblem = () => "rlimit type 7: operation not permitted",
            }
        );
        var kubectl = Tool.Kubectl(cluster);
        await kubectl.MustAsync("wait", "--for=create", "node/broken", "--timeout=60s");

        await cluster.PostAsync(
            "/api/v1/namespaces/default/pods",
            """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"}, "spec": {"nodeName": "broken", "hostNetwork": true,
              "containers": [{"name": "a", "image": "a"}]}}
            """
        );

        await kubectl.MustAsync(
            "wait",
            "pod/p",
            "--for=jsonpath={.status.containerStatuses[0].state.waiting.reason}=RunContainerError",
            "--timeout=60s"
        );
    }

    private static async Task CreateNamespaceAsync(RehearsedCluster cluster, string level)
    {
        var (code, _) = await cluster.PostAsync(
            "/api/v1/namespaces",
            $$$$"""
            {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "apps",
              "labels": {"pod-security.kubernetes.io/enforce": "{{{{level}}}}"}}}
            """
        );
        Assert.Equal(HttpStatusCode.Created, code);
    }
}
