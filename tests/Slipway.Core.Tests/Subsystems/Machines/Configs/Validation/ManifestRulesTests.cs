using System.Text.Json;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Validation;

public sealed class ManifestRulesTests
{
    private const string Agents = "{kind: DaemonSet, metadata: {name: cilium}}";

    [Theory]
    [InlineData($"kind: ServiceAccount\n---\n{Agents}", true)]
    [InlineData($"{{kind: List, items: [{Agents}]}}", true)]
    [InlineData("{kind: DaemonSet, metadata: {name: net}, spec: {template: {spec: {containers: [{name: cilium-agent}]}}}}", true)]
    [InlineData("{kind: DaemonSet, metadata: {name: calico-node}}", true)]
    [InlineData("{kind: Job, spec: {template: {spec: {containers: [{image: 'cilium-cli:latest', command: [cilium, install]}]}}}}", true)]
    [InlineData("{kind: Job, spec: {template: {spec: {containers: [{image: 'cilium-cli:latest', command: [cilium, status]}]}}}}", false)]
    [InlineData("{kind: DaemonSet, metadata: {name: exporter}, spec: {template: {spec: {volumes: [{name: cilium}]}}}}", false)]
    [InlineData("{kind: CiliumLoadBalancerIPPool, metadata: {name: cilium}}", false)]
    [InlineData("kind: DaemonSet\nspec: [", false)]
    public void An_inline_manifest_with_a_network_plugin_is_an_error(string manifest, bool isError)
    {
        var text = JsonSerializer.Serialize(manifest);
        Severity[] expected = isError ? [Severity.Error] : [];

        Assert.Equal(expected, Judge("1.13.9", $"cluster: {{inlineManifests: [{{name: a, contents: {text}}}]}}"));
        Assert.Equal(expected, Judge("1.14.0", $"{{apiVersion: v1alpha1, kind: KubeInlineManifestConfig, name: a, manifest: {text}}}"));
    }

    [Theory]
    [InlineData("talos/cilium.yaml?ref=main", Severity.Warning)]
    [InlineData("cilium-v1.18.2.yml", Severity.Warning)]
    [InlineData("monitoring/dashboards/cilium.yaml", Severity.Warning)]
    [InlineData("cilium/rendered.yaml", Severity.Warning)]
    [InlineData("cilium/cilium/crds/v2/ciliumnodes.yaml", null)]
    [InlineData("cilium-l2-policy.yaml", null)]
    [InlineData("metrics-server.yaml", null)]
    public void A_manifest_from_a_URL_is_judged_by_its_name(string path, Severity? severity)
    {
        var url = $"'https://manifests.example/{path}'";
        Severity[] expected = severity is { } one ? [one] : [];

        Assert.Equal(expected, Judge("1.13.9", $"cluster: {{extraManifests: [{url}]}}"));
        Assert.Equal(expected, Judge("1.14.0", $"{{apiVersion: v1alpha1, kind: KubeExternalManifestConfig, name: a, url: {url}}}"));
    }

    [Fact]
    public void The_spec_of_a_cluster_that_Flux_took_over_from_such_a_manifest_opens() =>
        Assert.Equal(
            [Severity.Warning],
            Judge("1.13.9", $"cluster: {{inlineManifests: [{{name: a, contents: '{Agents}'}}]}}", CiliumOwner.Flux)
        );

    private static Severity[] Judge(string talos, string patch, CiliumOwner owner = CiliumOwner.Slipway)
    {
        var request = Rendered.Request(talos, NodeRole.ControlPlane, spec: spec =>
            spec with
            {
                Cilium = spec.Cilium with { Owner = owner },
            }
        );
        return
        [
            .. NodeRenderer
                .Render(request with { Patches = [new PatchSource("patch.yaml", patch)] })
                .Findings.Select(found => found.Severity),
        ];
    }
}
