using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>Settings from public clusters: those that work are valid, and those that cannot work are named.</summary>
public sealed class RealFilesTests
{
    private const string SmallPods = """podCIDRs: [10.42.0.0/16, "fd00:42::/108"], serviceCIDRs: [10.43.0.0/16, "fd00:43::/108"]""";
    private const string Rotation = "{machine: {kubelet: {extraArgs: {rotate-server-certificates: 'true'}}}}";
    private const string Approver = "{cluster: {extraManifests: ['https://example.org/kubelet-serving-cert-approver/install.yaml']}}";
    private const string Ephemeral = "{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, provisioning: ";
    private const string Label = "{node.kubernetes.io/exclude-from-external-load-balancers: {$patch: delete}}";

    [Theory]
    [InlineData("1.13", SmallPods, "controlPlane: [{cluster: {controllerManager: {extraArgs: {node-cidr-mask-size-ipv6: '112'}}}}]", null)]
    [InlineData("1.14", SmallPods, "all: [{apiVersion: v1alpha1, kind: KubeNetworkConfig, nodeCIDRMaskSizeIPv6: 112}]", null)]
    [InlineData("1.13", SmallPods, "", "cluster.yaml:5:21: error: network.podCIDRs: pod range fd00:42::/108 is large enough for 0 nodes")]
    [InlineData("1.14", SmallPods, "", "set nodeCIDRMaskSizeIPv6 of KubeNetworkConfig")]
    [InlineData("1.13", "podCIDRs: [10.42.0.0/24]", "", "large enough for 1 nodes, but there are 2 (cp1); expected a prefix of /23")]
    [InlineData(
        "1.13",
        "podCIDRs: [10.42.0.0/24]",
        "all: [{cluster: {controllerManager: {extraArgs: {node-cidr-mask-size: '25'}}}}]",
        null
    )]
    [InlineData("1.13", "mtu: 1500", "all: [{cluster: {controllerManager: {extraArgs: {node-cidr-mask-size: '16'}}}}]", "for 1 nodes")]
    [InlineData("1.13", """podCIDRs: [10.42.0.0/16, "fd00::/40"]""", "", "kube-controller-manager would not start")]
    public void A_pod_range_is_judged_by_the_mask_in_force(string talos, string network, string patches, string? error) =>
        AssertError(error, Spec(talos, network: network, patches: patches));

    [Theory]
    [InlineData("1.13", "1.32", "10.0.0.0/9", "", "service range 10.0.0.0/9 is too large: kube-apiserver 1.32 would not start")]
    [InlineData("1.13", "1.33", "10.0.0.0/11", "", "write 10.0.0.0/12")]
    [InlineData("1.13", "1.33", "10.0.0.0/12", "", null)]
    [InlineData("1.13", "1.33", "10.0.0.0/9", "DisableAllocatorDualWrite=true", null)]
    [InlineData("1.13", "1.34", "10.0.0.0/9", "", null)]
    [InlineData("1.13", "1.34", "10.0.0.0/9", "A=true,DisableAllocatorDualWrite=false", "would not start")]
    [InlineData("1.14", "1.34", "10.0.0.0/9", "", "network.serviceCIDRs: service range 10.0.0.0/9 is too large: Talos 1.14")]
    public void A_large_service_range_is_refused_where_it_cannot_work(
        string talos,
        string kubernetes,
        string range,
        string gates,
        string? error
    )
    {
        var patch = gates.Length == 0 ? "" : "controlPlane: [{cluster: {apiServer: {extraArgs: {feature-gates: '" + gates + "'}}}}]";

        AssertError(error, Spec(talos, $"serviceCIDRs: [{range}]", patch).Replace("v1.33.", $"v{kubernetes}.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("1.13", "all: [" + Rotation + "]", true)]
    [InlineData("1.13", "worker: [{machine: {kubelet: {extraConfig: {serverTLSBootstrap: true}}}}]", true)]
    [InlineData("1.14", "all: [{apiVersion: v1alpha1, kind: KubeletConfig, config: {serverTLSBootstrap: true}}]", true)]
    [InlineData("1.13", "all: [{machine: {kubelet: {extraArgs: {rotate-server-certificates: 'false'}}}}]", false)]
    [InlineData("1.13", "all: [" + Rotation + "], controlPlane: [" + Approver + "]", false)]
    [InlineData("1.13", "all: [" + Rotation + "], worker: [" + Approver + "]", true)]
    public void Kubelets_certificate_needs_an_approver(string talos, string patches, bool warns) =>
        AssertWarning(warns, "approves kubelet's serving certificate", Spec(talos, patches: patches));

    [Theory]
    [InlineData("1.13", "UserVolumeConfig", "system_disk", null, true)]
    [InlineData("1.14", "SwapVolumeConfig", "disk.size > 1u * GB && system_disk", null, true)]
    [InlineData("1.13", "RawVolumeConfig", "disk.serial == 'B'", null, true)]
    [InlineData("1.13", "UserVolumeConfig", "disk.serial == 'C'", null, false)]
    [InlineData("1.13", "UserVolumeConfig", "!system_disk", null, false)]
    [InlineData("1.13", "UserVolumeConfig", "system_disk || disk.rotational", null, false)]
    [InlineData("1.13", "UserVolumeConfig", "system_disk", "{minSize: 10GB}", true)]
    [InlineData("1.13", "UserVolumeConfig", "system_disk", "{maxSize: 100GB}", false)]
    [InlineData("1.13", "UserVolumeConfig", "system_disk", "{diskSelector: {match: '!system_disk'}}", false)]
    public void A_volume_on_the_system_disk_needs_room(string talos, string kind, string match, string? ephemeral, bool warns)
    {
        var volume =
            $$"""{apiVersion: v1alpha1, kind: {{kind}}, name: a, provisioning: {diskSelector: {match: "{{match}}"}, minSize: 9GB} }""";
        var patches = ephemeral is null ? volume : $"{volume}, {Ephemeral}{ephemeral}}}";

        AssertWarning(warns, "EPHEMERAL takes all of it", Spec(talos, patches: $"worker: [{patches}]"));
    }

    [Theory]
    [InlineData("tailscale", "192.168.10.", "mtu: 1500", true)]
    [InlineData("netbird", "203.0.113.", "mtu: 1500", true)]
    [InlineData("tailscale", "192.168.10.", "privateCIDRs: [192.168.10.0/24]", false)]
    [InlineData("tailscale", "10.0.0.", "mtu: 1500", false)]
    [InlineData("zerotier", "10.0.0.", "mtu: 1500", true)]
    [InlineData("nvme-cli", "192.168.10.", "mtu: 1500", false)]
    public void A_vpn_may_take_the_nodes_address(string extension, string addresses, string network, bool warns)
    {
        var text = Spec("1.13", network)
            .Replace("v1.13.9", $"v1.13.9, extensions: [siderolabs/{extension}]", StringComparison.Ordinal)
            .Replace("192.168.10.", addresses, StringComparison.Ordinal);

        AssertWarning(warns, "network.privateCIDRs", text);
    }

    [Theory]
    [InlineData("gateway: 'fe80::1'", true)]
    [InlineData("gateway6: 'fe80::1'", true)]
    [InlineData("gateway: 192.168.10.1, gateway6: 'fe80::1'", false)]
    public void IPv4_needs_a_gateway_of_its_own(string gateways, bool warns)
    {
        var link = $"interface: {{name: eth0, addresses: [192.168.10.21/24, '2001:db8::21/64'], {gateways}}}";

        AssertWarning(
            warns,
            "a default route only for IPv6",
            Spec("1.13").Replace("role: worker", $"role: worker, {link}", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(
        "1.13",
        "all: [{machine: {nodeLabels: " + Label + "}}]",
        "(w1); hint: workers never have this field: move the deletion to a patch for control planes, such as patches.controlPlane"
    )]
    [InlineData("1.13", "controlPlane: [{machine: {nodeLabels: " + Label + "}}]", null)]
    [InlineData(
        "1.14",
        "controlPlane: [{machine: {nodeLabels: " + Label + "}}]",
        "(cp1); hint: on Talos 1.14 it is in KubeNodeConfig.labels"
    )]
    [InlineData("1.14", "all: [{apiVersion: v1alpha1, kind: KubeNodeConfig, labels: " + Label + "}]", "patches.controlPlane")]
    [InlineData("1.14", "controlPlane: [{cluster: {apiServer: {admissionControl: {$patch: delete}}}}]", "in KubeAdmissionControlConfig")]
    [InlineData("1.14", "controlPlane: [{cluster: {apiServer: {admissionControl: [{name: a}]}}}]", "this is KubeAdmissionControlConfig")]
    [InlineData("1.14", "all: [{machine: {nodeLabels: {a: b}}}]", "this is KubeNodeConfig.labels")]
    [InlineData("1.14", "controlPlane: [{cluster: {allowSchedulingOnControlPlanes: true}}]", "control-plane: {$patch: delete}")]
    public void A_hint_names_the_place_of_a_setting(string talos, string patches, string? error) =>
        AssertError(error, Spec(talos, patches: patches));

    [Fact]
    public void Talos_warnings_are_about_the_users_documents_only()
    {
        const string Bond = "role: worker, interface: {name: bond0, bond: {members: [{name: eth0}]}}";
        const string Patch = "patches: {worker: [{apiVersion: v1alpha1, kind: BondConfig, name: bond1, links: [eth1], bondMode: 802.3ad}]}";
        var text = Spec("1.13").Replace("role: worker", Bond, StringComparison.Ordinal);

        AssertWarning(false, "updelay", text);
        AssertWarning(true, "bond1 has no miimon, updelay", text.Replace("patches: {}", Patch, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("lldpd", "other", true)]
    [InlineData("lldpd", "lldpd", false)]
    [InlineData("multipath-tools", "multipath-tools", true)]
    [InlineData("multipath-tools", "multipathd", false)]
    [InlineData("nvme-cli", "other", false)]
    public void The_service_of_an_extension_may_need_its_document(string extension, string document, bool warns)
    {
        var patch = $"{{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: {document}, environment: [A=b]}}";
        var text = Spec("1.13", patches: $"worker: [{patch}]")
            .Replace("role: worker", $"role: worker, talos: {{extensions: [siderolabs/{extension}]}}", StringComparison.Ordinal);

        AssertWarning(warns, "every 70 minutes", text);
    }

    [Theory]
    [InlineData("gatewayAPI: {enabled: true}", "other", true)]
    [InlineData("gatewayAPI: {enabled: true}", "gateway-api", false)]
    [InlineData("gatewayAPI: {enabled: false}", "other", false)]
    [InlineData("hubble: {metrics: {serviceMonitor: {enabled: true}}}", "gateway-api", true)]
    [InlineData("clustermesh: {apiserver: {tls: {auto: {method: certmanager}}}}", "other", true)]
    [InlineData("clustermesh: {mcsapi: {enabled: true}}", "other", false)]
    [InlineData("clustermesh: {mcsapi: {enabled: true, installCRDs: false}}", "other", true)]
    [InlineData("operator: {skipCRDCreation: true}", "other", true)]
    public void Values_of_the_chart_may_need_a_manifest_with_CRDs(string values, string manifest, bool warns)
    {
        var text = Spec("1.13", patches: $"all: [{{cluster: {{extraManifests: ['https://example.com/{manifest}/all.yaml']}}}}]")
            .Replace("masquerade: ebpf", $"masquerade: ebpf, values: {{{values}}}", StringComparison.Ordinal);

        AssertWarning(warns, "needs the CRDs", text);
    }

    private static string Spec(string talos, string network = "mtu: 1500", string patches = "") =>
        $$"""
            name: lab
            endpoint: https://192.168.10.11:6443
            talos: {version: v{{talos}}.9}
            kubernetes: {version: v1.33.5}
            network: {{{network}}, operatorCIDRs: [192.0.2.0/24]}
            cilium: {version: 1.19.6, masquerade: ebpf}
            patches: {{{patches}}}
            nodes:
              - {name: cp1, address: 192.168.10.11, role: controlplane, install: {serial: A} }
              - {name: w1, address: 192.168.10.21, role: worker, install: {serial: B} }
            """;

    private static void AssertError(string? expected, string spec)
    {
        var errors = Validated.Findings(spec).FindAll(finding => finding.Severity == Severity.Error);

        Assert.True(errors.Count == (expected is null ? 0 : 1), string.Join('\n', errors));
        Assert.True(string.Concat(errors).Contains(expected ?? "", StringComparison.Ordinal), string.Concat(errors));
    }

    private static void AssertWarning(bool warns, string words, string spec)
    {
        var findings = Validated.Findings(spec);

        Assert.True(findings.TrueForAll(finding => finding.Severity == Severity.Warning), string.Join('\n', findings));
        Assert.Equal(warns, findings.Exists(finding => $"{finding}".Contains(words, StringComparison.Ordinal)));
    }
}
