using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Tests.Validation;

public sealed class TalosWarningsTests
{
    private const string Kind = "apiVersion: v1alpha1, kind: ";

    [Theory]
    [InlineData("1.10", "machine: {type: join}", "machine.type")]
    [InlineData("1.10", "machine: {type: worker, install: {extensions: [{image: a}]}}", "machine.install.extensions[0]")]
    [InlineData("1.12", "machine: {type: worker, network: {interfaces: [{cidr: 10.0.0.1/8}]}}", "machine.network.interfaces[0].cidr")]
    [InlineData("1.12", "machine: {type: worker, network: {interfaces: [{cidr: 10.0.0.1/8, ignore: true}]}}", null)]
    [InlineData("1.11", "cluster: {network: {cni: {name: custom}}}", "cluster.network.cni.name")]
    [InlineData("1.13", "machine: {type: worker, files: [{path: /var/a}]}", null)]
    [InlineData("1.14", "machine: {type: worker, files: [{path: /var/a}]}", "machine.files[0]")]
    [InlineData("1.14", "machine: {type: worker, baseRuntimeSpecOverrides: {hostname: a}}", "machine.baseRuntimeSpecOverrides")]
    [InlineData("1.12", Kind + "BondConfig, name: b, bondMode: 802.3ad, miimon: 100", "")]
    [InlineData("1.12", Kind + "BondConfig, name: b, bondMode: 802.3ad, miimon: 100, updelay: 0, downdelay: 0", null)]
    [InlineData("1.12", Kind + "BondConfig, name: b, bondMode: active-backup", null)]
    [InlineData("1.13", Kind + "ImageVerificationConfig, rules: [{image: 'a.io/b:1', skip: true}]", "rules[0].image")]
    [InlineData("1.13", Kind + "ImageVerificationConfig, rules: [{image: 'a.io/b@c', skip: true}]", "rules[0].image")]
    [InlineData("1.13", Kind + "ImageVerificationConfig, rules: [{image: nginx, skip: true}]", "rules[0].image")]
    [InlineData("1.13", Kind + "ImageVerificationConfig, rules: [{image: 'a:5000/b', skip: true}, {image: '*', skip: true}]", null)]
    [InlineData("1.14", Kind + "BGPInstanceConfig, name: a", "neighbors")]
    [InlineData("1.14", Kind + "ContainerConfig, name: a, image: 'a.io/b:1'", "image")]
    [InlineData("1.14", Kind + "KubeAuthorizerConfig, name: a, type: Node, webhook: {timeout: 3s}", "webhook")]
    [InlineData("1.14", Kind + "KubeProxyConfig, mode: ipvs", "mode")]
    [InlineData("1.14", Kind + "KubeProxyConfig, extraArgs: {v: '2'}", "extraArgs")]
    [InlineData("1.14", Kind + "KubeProxyConfig, mode: ipvs, enabled: false", null)]
    [InlineData("1.14", Kind + "ResolverConfig, nameservers: [{address: 192.0.2.1, protocol: DoT}]", "nameservers[0]")]
    [InlineData("1.14", Kind + "ResolverConfig, nameservers: [{address: 192.0.2.1, protocol: DoH}, {address: 192.0.2.2}]", null)]
    [InlineData("1.14", Kind + "UnattendedInstallConfig", "installer.image")]
    public void We_warn_where_talosctl_warns(string talos, string config, string? path) =>
        Assert.Equal(
            path is null ? [] : [path],
            Validate(config, talos).Where(finding => finding.Severity == Severity.Warning).Select(finding => finding.Path)
        );

    [Theory]
    [InlineData("SysctlConfig, params: {a: b}", "use machine.sysctls of")]
    [InlineData("KernelModuleConfig, name: nbd", "use machine.kernel.modules of")]
    [InlineData("KubeAuthorizerConfig, name: node", "use cluster.apiServer.authorizationConfig of")]
    [InlineData("KubeNodeConfig, labels: {zone: a}", "use machine.nodeLabels of")]
    [InlineData("KubeNodeConfig, labels: {a: b}, taints: {a: b}", "use machine.nodeLabels and machine.nodeTaints of")]
    [InlineData("BondConfig, name: bond0", "use machine.network.interfaces[].bond of")]
    [InlineData("OOMConfig", "has no such setting")]
    public void A_document_that_is_too_new_names_its_earlier_place(string document, string hint) =>
        Assert.Contains(hint, Validate(Kind + document, "1.11").First(finding => finding.Path == "kind").Hint, StringComparison.Ordinal);

    [Fact]
    public void Each_moved_kind_has_an_earlier_place_and_each_field_exists()
    {
        var kinds = FieldCatalog.Talos.Kinds;

        Assert.DoesNotContain(LegacyFieldMapping.All, place => place.Field is { } name && !kinds[place.Kind].Children.ContainsKey(name));
        Assert.Empty(
            LegacyFieldConflict
                .All.Select(form => form.Kind)
                .Except([.. LegacyFieldMapping.All.Select(place => place.Kind), "VolumeConfig"])
        );
    }

    [Theory]
    [InlineData("1.12", "cluster: {apiServer: {admissionControl: [{PLUGIN}]}}")]
    [InlineData("1.14", Kind + "KubeAdmissionControlConfig, PLUGIN")]
    public void An_exemption_that_stands_twice_is_named(string talos, string config)
    {
        const string Plugin = "name: PodSecurity, configuration: {exemptions: {namespaces: [kube-system, rook, kube-system]}}";

        var findings = Validate(config.Replace("PLUGIN", Plugin, StringComparison.Ordinal), talos);

        Assert.Single(findings, finding => finding.Path.EndsWith("exemptions.namespaces[2]", StringComparison.Ordinal));
    }

    private static IReadOnlyList<Diagnostic> Validate(string config, string talos) =>
        ConfigValidator.Validate("config.yaml", $"{{{config}}}", ReleaseVersion.Parse($"v{talos}.0"));
}
