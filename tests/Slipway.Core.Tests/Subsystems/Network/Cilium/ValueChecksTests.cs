using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

public sealed class ValueChecksTests
{
    [Theory]
    [InlineData("hubble: {relya: {enabled: true}}", "hubble.relya", "did you mean relay?")]
    [InlineData("bpf: {hostRouting: true}", "bpf.hostRouting", "hostLegacyRouting")]
    [InlineData("installIptablesRules: false", "installIptablesRules", "no chart value")]
    [InlineData("iptables: {enabled: false}", "iptables", "no chart value")]
    [InlineData("mtu: 9000", "mtu", "MTU (upper case)")]
    [InlineData("tunnel: disabled", "tunnel", "routingMode: native")]
    [InlineData("acceleration: native", "acceleration", "loadBalancer.acceleration")]
    public void A_key_that_the_chart_does_not_read_is_an_error_with_a_hint(string yaml, string path, string hint)
    {
        var finding = Assert.Single(Check(yaml), finding => finding.Severity == Severity.Error);

        Assert.Equal($"cilium.values.{path}", finding.Path);
        Assert.Contains(hint, finding.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MTU: \"9000\"", "remove the quotes")]
    [InlineData("envoy: {prometheus: {port: 9964}}", "add quotes")]
    [InlineData("loadBalancer: {acceleration: {enabled: true}}", null)]
    [InlineData("rollOutCiliumPods: 1", null)]
    [InlineData("operator: [a]", null)]
    public void A_value_of_another_type_is_an_error(string yaml, string? hint)
    {
        var finding = Assert.Single(Check(yaml), finding => finding.Message.StartsWith("got ", StringComparison.Ordinal));

        Assert.Equal(Severity.Error, finding.Severity);
        Assert.Equal(hint, finding.Hint);
        Assert.NotNull(finding.Expected);
    }

    [Theory]
    [InlineData("nodeSelector: {disk: fast}")]
    [InlineData("podAnnotations: {example.com/any: thing}")]
    [InlineData("operator: {affinity: {nodeAffinity: {}}}")]
    [InlineData("bpf: {ctAnyMax: 1048576}")]
    [InlineData("devices: bond0 eth+")]
    [InlineData("operator: {resources: {limits: {cpu: 1}}}")]
    public void What_passes_into_Kubernetes_objects_is_not_held_against_the_table(string yaml) =>
        Assert.DoesNotContain(Check(yaml), finding => finding.Severity == Severity.Error);

    [Theory]
    [InlineData("socketLB: {hostNamespaceOnly: true, terminatePodConnections: true, tracing: true}")]
    [InlineData("nodePort: {range: '30000,32767'}")]
    [InlineData("gke: {disableDefaultSnat: true}")]
    public void What_the_chart_reads_though_its_values_show_it_only_as_a_comment_is_taken(string yaml) =>
        Assert.DoesNotContain(Check(yaml), finding => finding.Severity == Severity.Error);

    [Theory]
    [InlineData("loadBalancer: {mode: DSRR}", "loadBalancer.mode")]
    [InlineData("loadBalancer: {acceleration: turbo}", "loadBalancer.acceleration")]
    [InlineData("ipam: {mode: bogus}", "ipam.mode")]
    [InlineData("kubeProxyReplacement: strict", "kubeProxyReplacement")]
    [InlineData("kubeProxyReplacement: false", "kubeProxyReplacement")]
    [InlineData("enableIPv4Masquerade: true\nipv4NativeRoutingCIDR: ''", "ipv4NativeRoutingCIDR")]
    [InlineData("routingMode: tunnel\nloadBalancer: {mode: snat}", "autoDirectNodeRoutes")]
    [InlineData("routingMode: tunnel\nautoDirectNodeRoutes: false", "loadBalancer.dsrDispatch")]
    [InlineData("loadBalancer: {dsrDispatch: geneve}", "loadBalancer.dsrDispatch")]
    [InlineData("bpf: {masquerade: true}", "bpf.masquerade")]
    [InlineData("bpf: {masquerade: true}\nenableIPv4Masquerade: true\negressMasqueradeInterfaces: eth0", "egressMasqueradeInterfaces")]
    [InlineData("bpf: {masquerade: true}\nenableIPv4Masquerade: true\nenableMasqueradeRouteSource: true", "enableMasqueradeRouteSource")]
    [InlineData("installNoConntrackIptablesRules: true\nenableIPv4Masquerade: true", "installNoConntrackIptablesRules")]
    [InlineData("bandwidthManager: {bbr: true}", "bandwidthManager.bbr")]
    [InlineData("enableIPv4BIGTCP: true", "enableIPv4BIGTCP")]
    [InlineData("enableIPv6BIGTCP: true", "enableIPv6BIGTCP")]
    [InlineData(
        "enableIPv4BIGTCP: true\nbpf: {hostLegacyRouting: false}\nroutingMode: tunnel\nautoDirectNodeRoutes: false",
        "enableIPv4BIGTCP"
    )]
    [InlineData("bpf: {datapathMode: netkit}", "bpf.datapathMode")]
    [InlineData("policyEnforcementMode: always", "policyEnforcementMode")]
    [InlineData(@"labels: k8s:io\.kubernetes\.pod\.namespace k8s:k8s-app k8s:name", "labels")]
    [InlineData("labels: k8s:!slipway", "labels")]
    [InlineData("loadBalancer: {acceleration: native}", "loadBalancer.acceleration")]
    [InlineData("nodePort: {range: '8000,9000'}", "nodePort.range")]
    [InlineData("nodePort: {range: 30000-32767}", "nodePort.range")]
    [InlineData("maglev: {tableSize: 1000}", "maglev.tableSize")]
    [InlineData("hubble: {eventBufferCapacity: '4096'}", "hubble.eventBufferCapacity")]
    [InlineData("hubble: {relay: {enabled: false}, ui: {enabled: true}}", "hubble.ui.enabled")]
    [InlineData("hubble: {enabled: false, relay: {enabled: true}}", "hubble.relay.enabled")]
    [InlineData("cgroup: {autoMount: {enabled: true}}", "cgroup.autoMount.enabled")]
    [InlineData("cluster: {id: 300}", "cluster.id")]
    [InlineData("operator: {replicas: 9}", "operator.replicas")]
    [InlineData("securityContext: {capabilities: {ciliumAgent: [SYS_MODULE]}}", "securityContext.capabilities.ciliumAgent")]
    [InlineData("extraConfig: {enable-xdp-prefilter: true}", "extraConfig.enable-xdp-prefilter")]
    [InlineData("extraConfig: {install-iptables-rules: 'false'}", "extraConfig.install-iptables-rules")]
    [InlineData("extraConfig: {enable-policy: always}", "extraConfig.enable-policy")]
    [InlineData("extraConfig: {policy-audit-mode: 'false'}", "extraConfig.policy-audit-mode")]
    [InlineData("extraArgs: [--enable-policy=always]", "extraArgs")]
    [InlineData("l7Proxy: false", "l7Proxy")]
    [InlineData("hostFirewall: {enabled: false}", "hostFirewall.enabled")]
    [InlineData("encryption: {enabled: true, type: ipsec}", "hostFirewall.enabled")]
    [InlineData("cluster: {name: a-name-that-is-much-too-long-for-cilium}", "cluster.name")]
    public void Values_on_which_Cilium_would_not_start_are_errors(string yaml, string path) =>
        Assert.Contains(Check(yaml), finding => finding.Severity == Severity.Error && finding.Path == $"cilium.values.{path}");

    [Theory]
    [InlineData("enableIPv4BIGTCP: true\nbpf: {hostLegacyRouting: false, datapathMode: netkit}")]
    [InlineData("hostFirewall: {enabled: false}\npolicyEnforcementMode: always", "hostFirewall.enabled")]
    [InlineData(@"labels: k8s:!job-id k8s:!controller-uid")]
    [InlineData(@"labels: k8s:k8s-app k8s:slipway/role k8s:app")]
    public void Values_that_look_like_those_and_work_are_no_errors(string yaml, string? other = null) =>
        Assert.All(Check(yaml).Where(finding => finding.Severity == Severity.Error), finding =>
            Assert.Equal($"cilium.values.{other}", finding.Path)
        );

    [Fact]
    public void A_list_of_labels_is_told_what_it_lacks()
    {
        var error = Assert.Single(Check("labels: k8s:k8s-app k8s:app"), finding => finding.Severity == Severity.Error);

        Assert.Equal("k8s:k8s-app k8s:app k8s:slipway/role", error.Expected);
    }

    [Fact]
    public void Our_own_XDP_program_and_Ciliums_are_not_had_together()
    {
        var spec = Clusters.Usual.With(cilium => cilium with { Acceleration = AccelerationProfile.BestEffort }) with
        {
            Xdp = new XdpSpec { Mode = FilterMode.Observe },
        };

        Assert.Contains(CiliumValues.Check(spec, "c"), finding => finding.Message.Contains("one XDP hook", StringComparison.Ordinal));
    }

    [Fact]
    public void Native_XDP_at_jumbo_MTU_passes_from_1_19_on()
    {
        var spec = Clusters.Usual.With(cilium =>
            cilium with
            {
                Acceleration = AccelerationProfile.Native,
                Version = new ReleaseVersion(1, 19, 6),
            }
        );

        Assert.DoesNotContain(CiliumValues.Check(spec, "c"), finding => finding.Severity == Severity.Error);
    }

    [Fact]
    public void Findings_point_at_the_line_in_cluster_yaml()
    {
        var finding = Assert.Single(
            CiliumValues.Check(Clusters.Usual.WithValues("# mine\nhubble:\n  relya: {}\n", line: 40), "cluster.yaml")
        );

        Assert.Equal(("cluster.yaml", 42, 3), (finding.File, finding.Line, finding.Column));
    }

    [Theory]
    [InlineData("MTU: 1500\nroutingMode: tunnel\n", 41, "autoDirectNodeRoutes")]
    [InlineData("MTU: 1500\nroutingMode: tunnel\n", 41, "loadBalancer.dsrDispatch")]
    [InlineData("MTU: 1500\nencryption:\n  enabled: true\n", 42, "hostFirewall.enabled")]
    public void A_generated_value_that_does_not_fit_is_told_at_the_line_that_it_does_not_fit_to(string yaml, int line, string path) =>
        Assert.Equal(line, Assert.Single(Check(yaml), finding => finding.Path == $"cilium.values.{path}").Line);

    [Theory]
    [InlineData("hubble: {enabled: false}", false, false)]
    [InlineData("hubble: {relay: {enabled: false}}", false, false)]
    [InlineData("hubble: {ui: {enabled: false}}", true, false)]
    public void What_needs_Hubble_goes_off_with_it(string yaml, bool relay, bool ui)
    {
        var hubble = CiliumValues.For(Clusters.Usual.WithValues(yaml))["hubble"]!;

        Assert.Equal((relay, ui), ((bool)hubble["relay"]!["enabled"]!, (bool)hubble["ui"]!["enabled"]!));
        Assert.Empty(Check(yaml));
    }

    [Fact]
    public void Masquerading_in_eBPF_is_a_word_of_the_spec() =>
        Assert.Contains(Check("bpf: {masquerade: true}"), finding =>
            finding.Hint?.Contains("cilium.masquerade: ebpf", StringComparison.Ordinal) == true
        );

    [Theory]
    [InlineData("10.0.0.10", false)]
    [InlineData("10.0.0.11", false)]
    [InlineData("localhost", false)]
    [InlineData("192.168.7.7", true)]
    public void An_API_server_elsewhere_is_warned_of(string host, bool warned) =>
        Assert.Equal(warned, Check($"k8sServiceHost: {host}").Any(finding => finding.Path == "cilium.values.k8sServiceHost"));

    [Theory]
    [InlineData(16)]
    [InlineData(18)]
    public void A_whole_Kubernetes_object_is_one_error_for_every_chart(int minor)
    {
        const string release =
            "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: cilium}\nspec: {values: {MTU: 1500}}\n";
        var spec = Clusters.Usual.With(cilium => cilium with { Version = new ReleaseVersion(1, minor, 1) }).WithValues(release);

        var finding = Assert.Single(CiliumValues.Check(spec, "cluster.yaml"));

        Assert.Equal((Severity.Error, 41), (finding.Severity, finding.Line));
        Assert.Contains("HelmRelease", finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_that_a_later_chart_renamed_is_not_taken_for_a_typo()
    {
        var spec = Clusters
            .Usual.With(cilium => cilium with { Version = new ReleaseVersion(1, 99, 1) })
            .WithValues("hostFirewalls: {enabled: true}");

        Assert.DoesNotContain("did you mean", Assert.Single(CiliumValues.Check(spec, "c")).Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Numbers_and_booleans_may_be_spelled_as_helm_reads_them() =>
        Assert.DoesNotContain(Check("{bpf: {ctTcpMax: 1_000_000}, debug: {enabled: n}}"), finding => finding.Severity == Severity.Error);

    [Theory]
    [InlineData("enableIPv4Masquerade: true\nipv4NativeRoutingCIDR: 172.20.0.0/16", Severity.Warning)]
    [InlineData("enableIPv4Masquerade: true\nipv4NativeRoutingCIDR: 10.0.0.0/8", null)]
    [InlineData("enableIPv4Masquerade: false\nipv4NativeRoutingCIDR: 172.20.0.0/16", null)]
    public void Masquerading_between_pods_is_warned_of(string yaml, Severity? expected) =>
        Assert.Equal(expected, Check(yaml).SingleOrDefault(finding => finding.Path == "cilium.values.ipv4NativeRoutingCIDR")?.Severity);

    [Theory]
    [InlineData(16, "", Severity.Error)]
    [InlineData(19, "", Severity.Warning)]
    [InlineData(20, "", null)]
    [InlineData(20, "routingMode: tunnel", Severity.Error)]
    [InlineData(20, "enableIPv4BIGTCP: true", Severity.Error)]
    public void Ipip_dispatch_is_judged_by_the_version_of_Cilium(int minor, string more, Severity? expected)
    {
        var spec = Clusters
            .Usual.With(cilium => cilium with { Version = new ReleaseVersion(1, minor, 0) })
            .WithValues($"loadBalancer: {{mode: dsr, dsrDispatch: ipip}}\n{more}");

        var found = CiliumValues.Check(spec, "c").SingleOrDefault(finding => finding.Path == "cilium.values.loadBalancer.dsrDispatch");

        Assert.Equal(expected, found?.Severity);
    }

    private static IReadOnlyList<Diagnostic> Check(string yaml) => CiliumValues.Check(Clusters.Usual.WithValues(yaml), "cluster.yaml");
}
