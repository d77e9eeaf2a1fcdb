using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Validation;

/// <summary>What a user's patch or base config does to a cluster although Talos would take it.</summary>
public sealed class FinalConfigTests
{
    [Theory]
    [InlineData(
        "1.13.9",
        NodeRole.ControlPlane,
        "machine: {type: worker}",
        "cp-1 would become a worker, but it is a controlplane in the spec"
    )]
    [InlineData("1.14.0", NodeRole.Worker, "machine: {type: controlplane}", "validator-1 would become a controlplane")]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "cluster: {network: {podSubnets: [10.42.0.0/16]}}",
        "10.42.0.0/16 here, but 10.20.0.0/16 in the spec"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.ControlPlane,
        "cluster: {network: {serviceSubnets: [10.43.0.0/16]}}",
        "10.43.0.0/16 here, but 10.30.0.0/16 in the spec"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.ControlPlane,
        "{apiVersion: v1alpha1, kind: KubeNetworkConfig, serviceSubnets: [10.43.0.0/16]}",
        "10.43.0.0/16 here"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: KubeNetworkConfig, dnsDomain: k8s.lan}",
        "DNS domain would be k8s.lan, but the spec says prod.local"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.ControlPlane,
        "cluster: {controllerManager: {extraArgs: {cluster-cidr: 10.42.0.0/16}}}",
        "the flag cluster-cidr is 10.42.0.0/16"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.ControlPlane,
        "cluster: {network: {cni: {name: flannel}}}",
        "the CNI flannel would run alongside Cilium"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.ControlPlane,
        "cluster: {network: {cni: {$patch: delete}}}",
        "the CNI flannel would run alongside Cilium"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.ControlPlane,
        "{apiVersion: v1alpha1, kind: KubeFlannelCNIConfig}",
        "the CNI flannel would run alongside Cilium"
    )]
    [InlineData("1.13.9", NodeRole.ControlPlane, "cluster: {proxy: {disabled: false}}", "kube-proxy would run alongside Cilium")]
    [InlineData(
        "1.14.0",
        NodeRole.ControlPlane,
        "{apiVersion: v1alpha1, kind: KubeProxyConfig, enabled: true}",
        "kube-proxy would run alongside Cilium"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {features: {kubePrism: {port: 7446, enabled: true}}}",
        "KubePrism is on port 7446, but Cilium's agents use localhost:7445 for the Kubernetes API"
    )]
    [InlineData("1.13.9", NodeRole.Worker, "machine: {features: {kubePrism: {enabled: false}}}", "KubePrism is off")]
    [InlineData("1.14.0", NodeRole.Worker, "{apiVersion: v1alpha1, kind: KubePrismConfig, port: 7446}", "KubePrism is on port 7446")]
    [InlineData("1.14.0", NodeRole.Worker, "{apiVersion: v1alpha1, kind: KubePrismConfig, $patch: delete}", "KubePrism is off")]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: LinkConfig, name: lo, addresses: [{address: 198.51.100.7/32}]}",
        "validator-1 would become unreachable"
    )]
    [InlineData(
        "1.12.0",
        NodeRole.ControlPlane,
        "{apiVersion: v1alpha1, kind: DummyLinkConfig, name: dummy0, addresses: [{address: 198.51.100.7/32}]}",
        "cp-1 would become unreachable"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {install: {diskSelector: {serial: 7170A0B1}}}",
        "Talos would be installed on the disk with serial 7170A0B1, and the spec and the plan name another"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {install: {diskSelector: {model: PM9A3}}}",
        "on the disk with model PM9A3, serial S4EV"
    )]
    [InlineData("1.12.0", NodeRole.ControlPlane, "machine: {install: {disk: /dev/sda}}", "on the disk with /dev/sda, serial S4EV")]
    [InlineData("1.14.0", NodeRole.Worker, "machine: {install: {disk: /dev/sda}}", "on the disk with /dev/sda")]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: UnattendedInstallConfig, provisioning: {diskSelector: {match: 'disk.serial == \"7170A0B1\"'}}}",
        "on the disk with disk.serial == \"7170A0B1\""
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: UnattendedInstallConfig, $patch: delete}",
        "Talos would never be installed"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: UnattendedInstallConfig, reboot: false}",
        "Talos would never be installed"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: UnattendedInstallConfig, provisioning: {diskSelector: {match: 'disk.serial == \"S4EV\"'}}, "
            + "reboot: false}",
        "would not reboot after the installation"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {install: {image: 'ghcr.io/siderolabs/installer:v1.12.4'}}",
        "by ghcr.io/siderolabs/installer:v1.12.4, and the spec asks for ghcr.io/siderolabs/installer:v1.13.9"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: UnattendedInstallConfig, provisioning: {diskSelector: {match: 'disk.serial == \"S4EV\"'}}, "
            + "installer: {image: 'ghcr.io/siderolabs/installer:v1.14.0'}}",
        "would be installed by ghcr.io/siderolabs/installer:v1.14.0"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: HostnameConfig, hostname: bob}",
        "would register as bob instead of its name in the spec"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: HostnameConfig, auto: stable}",
        "would register as a generated name"
    )]
    [InlineData("1.13.9", NodeRole.Worker, "machine: {network: {hostname: bob}}", "would register as bob")]
    [InlineData("1.11.6", NodeRole.Worker, "machine: {network: {hostname: bob}}", "would register as bob")]
    [InlineData("1.13.9", NodeRole.Worker, "machine: {kubelet: {extraArgs: {hostname-override: bob}}}", "would register as bob")]
    [InlineData("1.13.9", NodeRole.Worker, "machine: {files: [{path: /var/a, content: x}]}", "no operation for /var/a")]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {kubelet: {image: 'ghcr.io/siderolabs/kubelet:v1.28.3'}}",
        "Talos 1.13 does not support Kubernetes v1.28.3"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.ControlPlane,
        "machine: {files: [{path: /etc/a, op: create, content: x}]}",
        "Talos can create files only below /var, not /etc/a"
    )]
    [InlineData(
        "1.13.9",
        NodeRole.Worker,
        "machine: {nodeLabels: {node-role.kubernetes.io/worker: ''}}",
        "a worker cannot set the label node-role.kubernetes.io/worker"
    )]
    [InlineData(
        "1.14.0",
        NodeRole.Worker,
        "{apiVersion: v1alpha1, kind: KubeNodeConfig, labels: {node-role.kubernetes.io/worker: ''}}",
        "a worker cannot set the label"
    )]
    public void A_patch_that_contradicts_the_spec_is_one_error_at_its_line(string talos, NodeRole role, string patch, string expected)
    {
        var result = NodeRenderer.Render(Request(talos, role, patch));
        var error = Assert.Single(result.Findings, finding => finding.Severity == Severity.Error);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Null(result.Config);
        // What a patch deletes has no line any more.
        Assert.True(patch.Contains("delete", StringComparison.Ordinal) || error is { File: "patch.yaml", Line: 1 }, error.ToString());
    }

    [Theory]
    [InlineData("machine: {install: {diskSelector: {serial: 7170A0B1}}}")]
    [InlineData("machine: {install: {image: 'ghcr.io/siderolabs/installer:v1.12.4'}}")]
    [InlineData("machine: {network: {hostname: bob}}")]
    [InlineData("machine: {files: [{path: /var/a, content: x}]}")]
    public void A_mistake_in_a_patch_for_all_nodes_is_the_same_for_each(string patch)
    {
        var (one, other) = (Problems("w1"), Problems("w2"));
        Assert.Equal(Assert.Single(one), Assert.Single(other));

        IReadOnlyList<Diagnostic> Problems(string name) =>
            NodeRenderer
                .Render(Rendered.Request("1.13.9", NodeRole.Worker, node => node with { Name = name, Install = new InstallSpec
                            {
                                Serial = $"DISK-{name}",
                            } }) with { Patches = [new PatchSource("patch.yaml", patch)] })
                .Findings;
    }

    [Theory]
    [InlineData(
        "1.13.9",
        "{apiVersion: v1alpha1, kind: LinkConfig, name: eth1, addresses: [{address: 198.51.100.7/24}]}",
        "validator-1 may become unreachable"
    )]
    [InlineData("1.11.5", "machine: {network: {interfaces: [{interface: eth0, addresses: [10.0.0.99/24]}]}}", "would be unreachable at")]
    [InlineData("1.13.9", "machine: {kubelet: {clusterDNS: [10.43.0.10]}}", "pods would use 10.43.0.10 for DNS")]
    public void What_may_be_right_is_a_warning(string talos, string patch, string expected)
    {
        var result = NodeRenderer.Render(Request(talos, NodeRole.Worker, patch));
        Assert.Contains(result.Findings, finding =>
            finding.Severity == Severity.Warning && finding.Message.Contains(expected, StringComparison.Ordinal)
        );
        Assert.NotNull(result.Config);
    }

    [Theory]
    [InlineData("1.13.9", "cluster: {network: {podSubnets: [10.20.0.0/16]}}")]
    [InlineData("1.13.9", "machine: {kubelet: {clusterDNS: [169.254.116.108]}}")]
    [InlineData("1.13.9", "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, addresses: [{address: 10.0.0.21/24}]}")]
    [InlineData(
        "1.13.9",
        "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: 9000}\n---\n{apiVersion: v1alpha1, kind: DHCPv4Config, name: eth0}"
    )]
    [InlineData(
        "1.13.9",
        "{apiVersion: v1alpha1, kind: LinkConfig, name: lo, mtu: 1500}\n---\nmachine: {network: {interfaces: [{interface: eth0, "
            + "dhcp: true}]}}"
    )]
    [InlineData("1.14.0", "{apiVersion: v1alpha1, kind: KubePrismConfig, port: 7445}")]
    [InlineData("1.13.9", "machine: {features: {kubePrism: {enabled: True}}}")]
    [InlineData(
        "1.13.9",
        "{apiVersion: v1alpha1, kind: LinkConfig, name: lo, mtu: 1500}\n---\nmachine: {network: {interfaces: [{interface: eth0, "
            + "dhcp: yes}]}}"
    )]
    [InlineData("1.13.9", "machine: {install: {diskSelector: {serial: S4EV}, image: 'ghcr.io/siderolabs/installer:v1.13.9'}}")]
    [InlineData("1.13.9", "{apiVersion: v1alpha1, kind: HostnameConfig, hostname: validator-1.example.org}")]
    [InlineData(
        "1.13.9",
        "machine: {files: [{path: /var/lib/a, op: create, content: x}, {path: /etc/cri/conf.d/20-customization.part, op: create, "
            + "content: x}]}"
    )]
    [InlineData("1.13.9", "machine: {nodeLabels: {node.kubernetes.io/pool: a, example.org/role: b}}")]
    public void A_patch_that_agrees_with_the_spec_draws_nothing(string talos, string patch) =>
        Assert.Empty(NodeRenderer.Render(Request(talos, NodeRole.Worker, patch)).Findings);

    [Theory]
    [InlineData("True")]
    [InlineData("yes")]
    public void Kube_proxy_is_off_in_every_spelling(string yes) =>
        Assert.Empty(NodeRenderer.Render(Request("1.13.9", NodeRole.ControlPlane, $"cluster: {{proxy: {{disabled: {yes}}}}}")).Findings);

    [Fact]
    public void The_disk_of_a_base_config_gives_way_to_the_specs_as_a_whole()
    {
        var request = Rendered.Request("1.13.9", NodeRole.Worker);
        var own = new Rendered(NodeRenderer.Render(request)).Text.Replace("serial: S4EV", "model: PM9A3", StringComparison.Ordinal);
        Assert.Contains("model: PM9A3", own, StringComparison.Ordinal);

        var config = new Rendered(NodeRenderer.Render(request with { BaseConfig = new PatchSource("base.yaml", own) }));

        Assert.Equal("serial=S4EV", config["v1alpha1", "machine.install.diskSelector"]);
    }

    [Fact]
    public void Kubeprism_is_compared_with_the_port_that_ciliums_values_name()
    {
        const string elsewhere = "machine: {features: {kubePrism: {enabled: true, port: 7446}}}";
        var request = Request("1.13.9", NodeRole.Worker, elsewhere, "k8sServicePort: 7446");
        Assert.Empty(NodeRenderer.Render(request).Findings);
        Assert.True(NodeRenderer.Render(Request("1.13.9", NodeRole.Worker, "machine: {}", "k8sServicePort: 7446")).HasErrors);
        Assert.Empty(NodeRenderer.Render(Request("1.13.9", NodeRole.Worker, elsewhere, "k8sServiceHost: api.example.org")).Findings);
    }

    [Theory]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void A_wrong_port_in_ciliums_values_is_the_same_error_at_its_line_for_each_node(string talos)
    {
        var error = Find(NodeRole.Worker);
        Assert.Equal((Severity.Error, "lab.yaml", 41), (error.Severity, error.File, error.Line));
        Assert.Equal(error, Find(NodeRole.ControlPlane));

        Diagnostic Find(NodeRole role)
        {
            var request = Request(talos, role, "machine: {}", "MTU: 1500\nk8sServicePort: 6443");
            var spec = request.Spec with { Cilium = request.Spec.Cilium with { ValuesOverrideLine = 40 } };
            return Assert.Single(NodeRenderer.Check(request with { Spec = spec, SpecFile = "lab.yaml" }));
        }
    }

    [Theory]
    [InlineData("1.13.9", "registry.local:5000/talos/installer:v1.12.1", "registry.local:5000/talos/installer:v1.13.9")]
    [InlineData("1.13.9", "registry.local/installer:v1.13.9@sha256:00", "registry.local/installer:v1.13.9@sha256:00")]
    [InlineData("1.13.9", "registry.local/installer:v1.13.8@sha256:00", "registry.local/installer:v1.13.9")]
    [InlineData("1.13.9", "ghcr.io/siderolabs/installer:v1.12.1", null)]
    public void The_installer_of_a_base_config_stays_with_the_specs_version(string talos, string image, string? expected)
    {
        var request = Rendered.Request(talos, NodeRole.Worker);
        var findings = new List<Diagnostic>();
        var kept = BaseInstallers.Keep(request.Spec, Base(image), findings);
        Assert.Equal(expected, kept.Nodes[0].InstallerImage);
        Assert.Empty(findings);
    }

    [Fact]
    public void An_installer_that_the_spec_asks_for_replaces_that_of_a_base_config_and_says_so()
    {
        var spec = Rendered.Request("1.13.9", NodeRole.Worker).Spec with { Extensions = ["siderolabs/i915"] };
        var findings = new List<Diagnostic>();
        Assert.Null(BaseInstallers.Keep(spec, Base("registry.local/installer:v1.13.9"), findings).Nodes[0].InstallerImage);
        Assert.Contains(
            "the installer registry.local/installer:v1.13.9 in this config is replaced by",
            Assert.Single(findings).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("1.13.9", "machine: {kubelet: {nodeIP: {validSubnets: [SUBNETS]}}}")]
    [InlineData("1.14.0", "{apiVersion: v1alpha1, kind: KubeNodeConfig, nodeIP: {validSubnets: [SUBNETS]}}")]
    [InlineData("1.13.9", "cluster: {etcd: {advertisedSubnets: [SUBNETS]}}")]
    [InlineData("1.14.0", "cluster: {etcd: {listenSubnets: [SUBNETS]}}")]
    public void A_filter_that_no_address_of_the_node_passes_is_an_error(string talos, string patch)
    {
        Assert.Equal(Severity.Error, Find("10.99.0.0/16"));
        Assert.Equal(Severity.Error, Find("'!10.99.0.0/16'"));
        Assert.Equal(Severity.Error, Find("10.0.0.0/8, '!10.0.0.21/32'"));
        Assert.Null(Find("10.0.0.0/8, '!10.99.0.0/16'"));
        Assert.Null(Find("'!10.0.0.21', 10.0.0.0/8"));
        Assert.Null(Find("172.16.5.0/24"));
        // Without a named interface every link asks for an address.
        Assert.Equal(Severity.Warning, Find("10.99.0.0/16", isNamed: false));

        Severity? Find(string subnets, bool isNamed = true)
        {
            var request = Rendered.Request(talos, NodeRole.ControlPlane, node => isNamed
                    ? node with
                    {
                        Interface = new InterfaceSpec { Name = "eth0", Addresses = ["10.0.0.21/24", "172.16.5.1/24"] },
                    }
                    : node);
            var text = patch.Replace("SUBNETS", subnets, StringComparison.Ordinal);
            return NodeRenderer
                .Render(request with { Patches = [new PatchSource("patch.yaml", text)] })
                .Findings.SingleOrDefault(finding => finding.Message.Contains("would find no address to use", StringComparison.Ordinal))
                ?.Severity;
        }
    }

    private static Dictionary<NodeRole, PatchSource?> Base(string image) =>
        new()
        {
            [NodeRole.ControlPlane] = null,
            [NodeRole.Worker] = new PatchSource("worker.yaml", $"machine: {{type: worker, install: {{image: \"{image}\"}}}}\n"),
        };

    private static RenderRequest Request(string talos, NodeRole role, string patch, string? values = null) =>
        Rendered.Request(talos, role, spec: spec => spec with { Cilium = spec.Cilium with { ValuesOverride = values } }) with
        {
            Patches = [new PatchSource("patch.yaml", patch)],
        };
}
