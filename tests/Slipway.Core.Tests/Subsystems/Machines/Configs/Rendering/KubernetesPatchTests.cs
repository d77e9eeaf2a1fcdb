using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>Patches of Kubernetes' components that Talos' validator accepts and that harm the cluster.</summary>
public sealed class KubernetesPatchTests
{
    private const string Document = "{apiVersion: v1alpha1, kind: ";

    [Theory]
    [InlineData("1.10.9", "cluster: {apiServer: {extraArgs: {etcd-servers: x}}}", "kube-apiserver would not start")]
    [InlineData("1.13.9", "cluster: {controllerManager: {extraArgs: {root-ca-file: x}}}", "kube-controller-manager would not start")]
    [InlineData("1.13.9", "cluster: {scheduler: {extraArgs: {config: x}}}", "kube-scheduler would not start")]
    [InlineData("1.13.9", "machine: {kubelet: {extraArgs: {kubeconfig: x}}}", "kubelet would not start")]
    [InlineData("1.13.9", "cluster: {etcd: {extraArgs: {experimental-initial-corrupt-check: x}}}", "etcd would not start")]
    [InlineData("1.14.0", "cluster: {etcd: {extraArgs: {data-dir: /var/x}}}", "etcd would not start")]
    [InlineData("1.14.0", Document + "KubeAPIServerConfig, extraArgs: {etcd-servers: x}}", "kube-apiserver would not start")]
    public void A_flag_that_Talos_denies_is_an_error(string talos, string patch, string expected) =>
        AssertOne(Severity.Error, expected, Request(talos, NodeRole.ControlPlane, patch));

    [Theory]
    [InlineData("1.14.0", Document + "KubeAPIServerConfig, extraArgs: {tls-min-version: VersionTLS12}}", "reserves --tls-min-version")]
    [InlineData("1.13.9", "machine: {kubelet: {image: 'example.org/kubelet:v1.34.0'}}", "newer than the API server v1.33.4")]
    [InlineData("1.14.0", Document + "KubeletConfig, image: 'example.org/kubelet:v1.34.0'}", "newer than the API server v1.33.4")]
    [InlineData("1.13.9", "cluster: {apiServer: {image: 'example.org/api:v1.32.0'}}", "newer than the API server v1.32.0")]
    [InlineData("1.13.9", "cluster: {controlPlane: {endpoint: 'https://10.9.9.9:6443'}}", "the endpoint is https://10.9.9.9:6443 here")]
    [InlineData("1.14.0", Document + "KubeClusterConfig, endpoint: 'https://10.9.9.9:6443'}", "the endpoint is https://10.9.9.9:6443 here")]
    [InlineData("1.13.9", "machine: {kubelet: {image: 'example.org/kubelet:v1.33.9'}}", "kubelet is pinned to v1.33.9")]
    [InlineData("1.13.9", "machine: {kubelet: {image: 'example.org/kubelet:v1.32.0'}}", "kubelet is pinned to v1.32.0")]
    [InlineData("1.13.9", "cluster: {apiServer: {image: 'example.org/api:v1.33.1'}}", "kube-apiserver is pinned to v1.33.1")]
    [InlineData("1.14.0", Document + "KubeSchedulerConfig, image: 'example.org/s:v1.33.1'}", "kube-scheduler is pinned to v1.33.1")]
    public void A_patch_that_may_work_is_a_warning(string talos, string patch, string expected) =>
        AssertOne(Severity.Warning, expected, Request(talos, NodeRole.ControlPlane, patch));

    [Fact]
    public void A_kubelet_without_an_image_is_a_warning()
    {
        var findings = NodeRenderer.Check(Request("1.14.0", NodeRole.Worker, Document + "KubeletConfig, $patch: delete}"));

        Assert.Contains(findings, finding => finding.Message.StartsWith("the kubelet has no image", StringComparison.Ordinal));
    }

    [Fact]
    public void The_kubelet_of_a_worker_is_compared_with_the_spec() =>
        AssertOne(
            Severity.Warning,
            "newer than the API server v1.33.4",
            Request("1.13.9", NodeRole.Worker, "machine: {kubelet: {image: 'example.org/kubelet:v1.34.0'}}")
        );

    [Theory]
    [InlineData(NodeRole.Worker, "cluster: {apiServer: {extraArgs: {etcd-servers: x}}}")]
    [InlineData(NodeRole.ControlPlane, "cluster: {apiServer: {extraArgs: {tls-min-version: VersionTLS12, authentication-config: x}}}")]
    [InlineData(
        NodeRole.ControlPlane,
        "{machine: {controlPlane: {scheduler: {disabled: true}}}, cluster: {scheduler: {extraArgs: {config: x}}}}"
    )]
    [InlineData(NodeRole.ControlPlane, "machine: {kubelet: {image: 'example.org/kubelet:v1.33.4-fat'}}")]
    [InlineData(NodeRole.ControlPlane, "cluster: {proxy: {image: 'example.org/disabled-proxy:v1.32.0'}}")]
    [InlineData(NodeRole.ControlPlane, "cluster: {controlPlane: {endpoint: 'https://api.example.org:6443/'}}")]
    public void A_harmless_patch_has_no_findings(NodeRole role, string patch) =>
        Assert.Empty(NodeRenderer.Check(Request("1.13.9", role, patch)));

    [Theory]
    [InlineData("1.13.9", "cluster: {apiServer: {admissionControl: [{name: PodSecurity, SETTINGS}]}}")]
    [InlineData("1.14.0", Document + "KubeAdmissionControlConfig, name: PodSecurity, SETTINGS}")]
    public void An_exemption_from_PodSecurity_is_listed_once(string talos, string patch)
    {
        const string settings = "configuration: {exemptions: {namespaces: [kube-system, rook], usernames: [ops-user, ops-user]}}";
        var request = Request(talos, NodeRole.ControlPlane, patch.Replace("SETTINGS", settings, StringComparison.Ordinal));

        var text = new Rendered(NodeRenderer.Render(request)).Text;

        Assert.All(["kube-system", "rook", "ops-user"], name => Assert.Equal(2, text.Split(name).Length));
    }

    private static void AssertOne(Severity severity, string expected, RenderRequest request)
    {
        var finding = Assert.Single(NodeRenderer.Check(request));
        Assert.Equal((severity, "patch.yaml", 1), (finding.Severity, finding.File, finding.Line));
        Assert.Contains(expected, finding.Message, StringComparison.Ordinal);
    }

    private static RenderRequest Request(string talos, NodeRole role, string patch) =>
        Rendered.Request(talos, role) with
        {
            Patches = [new PatchSource("patch.yaml", patch)],
        };
}
