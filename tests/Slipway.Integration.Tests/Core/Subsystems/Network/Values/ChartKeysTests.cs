using Slipway.Core.Cilium;
using Slipway.Core.Spec;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Values;

/// <summary>Values are checked against the chart of the spec's version.</summary>
public sealed class ChartKeysTests
{
    /// <summary>Names a folder with one cilium-VERSION.tgz of each minor release. The table is then written from these.</summary>
    private const string ChartsVariable = "SLIPWAY_WRITE_CHART_KEYS";

    [Fact]
    public void The_table_is_as_it_is_written_from_charts()
    {
        var table = Path.Combine(SourceTree.Root, "src", "Slipway.Core", "Subsystems", "Network", "Values", "chart-keys.tsv");
        var charts = KnownCharts.All;
        if (Environment.GetEnvironmentVariable(ChartsVariable) is { } folder)
        {
            charts =
            [
                .. from file in Directory.GetFiles(folder, "cilium-*.tgz")
                let version = ReleaseVersion.Parse(Path.GetFileNameWithoutExtension(file)["cilium-".Length..])
                orderby version
                select ChartReader.Read(version, ChartFiles.Read(file))!,
            ];
            File.WriteAllText(table, KnownCharts.Write(charts));
        }

        Assert.Equal(KnownCharts.Write(charts), File.ReadAllText(table));
    }

    [Theory]
    [InlineData("typed", "integer|null")]
    [InlineData("map", "object")]
    [InlineData("map/asked", "any")]
    [InlineData("map/byVariable", "boolean|number|string")]
    [InlineData("map/dug", "any")]
    [InlineData("passed", "object*")]
    [InlineData("empty", "object*")]
    [InlineData("hidden/inner", "boolean|number|string")]
    [InlineData("joined", "any")]
    [InlineData("old", "refused")]
    [InlineData("older/key", "refused")]
    [InlineData("noted", null)]
    public void Keys_are_read_from_schema_and_templates(string path, string? types)
    {
        var files = new Dictionary<string, string>
        {
            ["values.schema.json"] = """
                {"properties": {
                  "typed": {"type": ["null", "integer"]},
                  "empty": {"type": "object"},
                  "map": {"type": "object", "properties": {"on": {"type": "boolean"}}},
                  "passed": {"type": "object", "properties": {"on": {"type": "boolean"}}}}}
                """,
            ["templates/a.yaml"] = """
                {{- $m := .Values.map }}{{ $m.byVariable | quote }} {{ hasKey .Values.map "asked" }} {{ dig "dug" "" .Values.map }}
                {{ toYaml .Values.passed }} {{ .Values.hidden.inner | quote }} {{ join " " .Values.joined | quote }}
                {{ if .Values.old }} {{ fail "gone" }} {{ end }}
                """,
            ["templates/validate.yaml"] = """{{ if or .Values.typed (dig "older" "key" "" .Values.AsMap) }}{{ end }}""",
            ["templates/NOTES.txt"] = "{{ .Values.noted }}",
        };

        Assert.Equal(types, ChartReader.Read(new(1, 30, 0), files)!.TypesOf(path));
    }

    [Theory]
    [InlineData("1.19.6", "encryption: {enabeld: true, type: wireguard}", Severity.Error, "did you mean enabled?")]
    [InlineData("1.19.99", "encryption: {enabeld: true, type: wireguard}", Severity.Error, "did you mean enabled?")]
    [InlineData("1.19.6", "somethingNew: true", Severity.Error, "unknown value for chart 1.19")]
    [InlineData("1.19.99", "somethingNew: true", Severity.Warning, "asks chart v1.19.99")]
    [InlineData("1.99.0", "hubble: {relays: {}}", Severity.Warning, "check the values.yaml")]
    [InlineData("1.99.0", "debug: true", Severity.Warning, "a mapping")]
    [InlineData("1.19.6", "bgp: {enabled: true, announce: {podCIDR: true}}", Severity.Warning, "has no effect; chart v1.16")]
    [InlineData("1.20.0", "encryption: {strictMode: {enabled: true}}", Severity.Warning, "has no effect; chart v1.19")]
    [InlineData("1.17.1", "localRedirectPolicies: {enabled: true}", Severity.Error, "raise cilium.version")]
    [InlineData("1.19.6", "enableCiliumEndpointSlice: true", Severity.Error, "fails when it is set")]
    [InlineData("1.19.6", "enableCiliumEndpointSlice: false", Severity.Warning, "fails when it is set")]
    [InlineData("1.16.19", "clustermesh: {config: {clusters: {b: {port: 2379}}}}", Severity.Error, "a list")]
    [InlineData("1.19.6", "loadBalancer: {mode: {dsr: true}}", Severity.Error, "got a mapping")]
    [InlineData("1.19.6", "policyAuditMode: 'yes'", Severity.Error, "true or false")]
    [InlineData("1.19.6", "bandwidthManager: {bbr: true}", Severity.Error, "bbrHostNamespaceOnly: true")]
    [InlineData("1.19.6", "bandwidthManager: {bbrHostNamespaceOnly: true}", Severity.Error, "without bandwidthManager.bbr")]
    public void A_value_is_judged_by_its_chart(string version, string yaml, Severity severity, string words)
    {
        var finding = Assert.Single(CiliumValues.Check(Spec(version, yaml), "c"));

        Assert.Equal(severity, finding.Severity);
        Assert.Contains(words, $"{finding.Message} {finding.Expected} {finding.Hint}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.19.6", "clustermesh: {config: {clusters: {b: {address: b.example.org, port: 2379}}}}")]
    [InlineData("1.19.6", "bandwidthManager: {bbr: true, bbrHostNamespaceOnly: true}")]
    [InlineData("1.18.1", "localRedirectPolicies: {enabled: true}")]
    [InlineData("1.17.1", "enableCiliumEndpointSlice: true")]
    [InlineData("1.20.0", "devices: [bond0]")]
    public void A_value_of_its_chart_passes(string version, string yaml) => Assert.Empty(CiliumValues.Check(Spec(version, yaml), "c"));

    [Theory]
    [InlineData("1.20.0", MasqueradeProfile.Iptables, "bpf: {hostLegacyRouting: false, datapathMode: netkit}", Severity.Error)]
    [InlineData("1.19.6", MasqueradeProfile.Iptables, "bpf: {hostLegacyRouting: false, datapathMode: netkit-l2}", Severity.Warning)]
    [InlineData("1.20.0", MasqueradeProfile.Ebpf, "bpf: {hostLegacyRouting: false, datapathMode: netkit}", null)]
    [InlineData("1.20.0", MasqueradeProfile.Iptables, "bpf: {hostLegacyRouting: false}\nbandwidthManager: {bbr: true}", Severity.Warning)]
    public void NAT_in_iptables_takes_eBPF_host_routing_away(string version, MasqueradeProfile nat, string yaml, Severity? expected) =>
        Assert.Equal(
            expected,
            CiliumValues.Check(Spec(version, yaml).With(cilium => cilium with { Masquerade = nat }), "c").SingleOrDefault()?.Severity
        );

    [Fact]
    public void Every_known_chart_reads_all_of_our_own_values() => Assert.All(KnownCharts.All, keys =>
        {
            var findings = new List<Diagnostic>();
            var spec = Spec($"{keys.Chart}", "").With(cilium => cilium with { FlowLog = FlowLogPlace.Disk, Devices = ["bond0"] });

            new ValueKeyRules(keys, keys.Chart, new("c", 0, new Dictionary<string, (int, int)>(), findings)).Check(CiliumValues.For(spec));

            Assert.Empty(findings);
        });

    [Theory]
    [InlineData("1.19.6", "", "hubble/export/fileMaxSizeMb", "10")]
    [InlineData("1.19.6", "hubble: {export: {static: {fileMaxSizeMb: 50}}}", "hubble/export/fileMaxSizeMb", null)]
    [InlineData("1.19.6", "hubble: {export: {static: {fileMaxSizeMb: 50}}}", "hubble/export/static/fileMaxSizeMb", "50")]
    [InlineData("1.19.6", "hubble: {export: {dynamic: {config: {content: [{fileMaxBackups: 9}]}}}}", "hubble/export/fileMaxBackups", null)]
    [InlineData("1.17.1", "hubble: {export: {static: {fileMaxSizeMb: 50}}}", "hubble/export/fileMaxSizeMb", "10")]
    [InlineData("1.21.0", "", "hubble/export/static/fileMaxBackups", "3")]
    [InlineData("1.19.6", "k8sServiceHostRef: {name: api, key: host}", "k8sServiceHost", null)]
    [InlineData("1.19.6", "hubble: {metrics: {dynamic: {enabled: true}}}", "hubble/metrics/enabled", null)]
    public void Our_value_gives_way_to_the_users_in_another_spelling(string version, string yaml, string path, string? expected) =>
        Assert.Equal(expected, new ValueReader(CiliumValues.For(Spec(version, yaml))).Node(path)?.ToString());

    private static ClusterSpec Spec(string version, string yaml) =>
        Clusters.Usual.With(cilium => cilium with { Version = ReleaseVersion.Parse(version) }).WithValues(yaml);
}
