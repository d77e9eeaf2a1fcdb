using Slipway.Cli;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Policies;

/// <summary>A policy is refused if the spec's Cilium, with the spec's values, would not take it.</summary>
public sealed class RejectedPolicyTests
{
    private const string FromNodes = "ingress: [{fromNodes: [{matchLabels: {a: b}}]}]";

    private const string Requires = "egress: [{toRequires: [{matchLabels: {env: prod}}]}]";

    private const string Port = "{ports: [{port: '80', protocol: TCP}], ";

    private const string Kafka = "ingress: [{toPorts: [" + Port + "rules: {kafka: [{role: consume}]}}]}]";

    private const string Vrrp = "egress: [{toPorts: [{ports: [{protocol: VRRP}]}]}]";

    [Theory]
    [InlineData(20, "", FromNodes, "nodeSelectorLabels: true")]
    [InlineData(20, "nodeSelectorLabels: true", FromNodes, null)]
    [InlineData(16, "extraConfig: {enable-node-selector-labels: 'true'}", FromNodes, null)]
    [InlineData(16, "", "egress: [{toNodes: [{}]}]", "toNodes")]
    [InlineData(19, "", Requires, "removed in Cilium 1.19")]
    [InlineData(18, "", Requires, null)]
    [InlineData(20, "", Kafka, "removed in Cilium 1.20")]
    [InlineData(19, "", Kafka, null)]
    [InlineData(19, "l7Proxy: false", Kafka, "l7Proxy: true")]
    [InlineData(20, "", "ingress: [{toPorts: [" + Port + "rules: {l7proto: r2d2}}]}]", "removed in Cilium 1.20")]
    [InlineData(19, "", Vrrp, "enable-extended-ip-protocols")]
    [InlineData(19, "extraConfig: {enable-extended-ip-protocols: 'true'}", Vrrp, null)]
    [InlineData(17, "", "ingress: []", "without rules")]
    [InlineData(16, "", "ingress: [{toPorts: [" + Port + "rules: {dns: [{matchPattern: '*'}]}}]}]", "on ingress")]
    [InlineData(16, "", "egress: [{toPorts: [{rules: {dns: [{matchPattern: '*'}]}}]}]", "without a port")]
    [InlineData(16, "", "egress: [{toPorts: [" + Port + "rules: {dns: [{matchPattern: '*'}], http: [{}]}}]}]", "together")]
    [InlineData(16, "", "egress: [{toPorts: [{ports: [{port: '80'}], rules: {http: [{}]}}]}]", "protocol: TCP")]
    [InlineData(16, "", "egress: [{toPorts: [{ports: [{port: '0', protocol: TCP}], rules: {http: [{}]}}]}]", "port 0")]
    [InlineData(16, "", "egress: [{toPorts: [" + Port + "serverNames: [a.b], rules: {http: [{}]}}]}]", "terminatingTLS")]
    [InlineData(16, "", "ingress: [{toPorts: [" + Port + "listener: {name: a}}]}]", "listener")]
    [InlineData(16, "", "ingressDeny: [{toPorts: [" + Port + "rules: {http: [{}]}}]}]", "deny the whole port")]
    [InlineData(16, "", "egress: [{toFQDNs: [{matchName: '*.a.b'}]}]", "only in matchPattern")]
    [InlineData(16, "", "egress: [{toFQDNs: [{matchName: a.b, matchPattern: a.b}]}]", "both")]
    [InlineData(16, "", "egress: [{toCIDRSet: [{cidr: 10.0.0.0/8, cidrGroupRef: a}]}]", "exactly one of")]
    [InlineData(16, "", "egress: [{icmps: [{fields: [{type: 8, family: ipv4}]}]}]", "IPv4 or IPv6")]
    [InlineData(16, "", "ingress: [{fromEndpoints: [{app: a}]}]", "selects everything")]
    [InlineData(16, "", "ingress: [{fromEndpoints: [{matchLabels: {a: 1}}]}]", "add quotes")]
    [InlineData(16, "", "ingress: [{fromEndpoints: [{matchExpressions: [{key: a, operator: Equals}]}]}]", "one of In")]
    [InlineData(16, "", "ingress: [{fromEndpoints: [{matchExpressions: [{key: a, operator: In}]}]}]", "do not fit")]
    public void A_rule_is_judged_by_version_and_values(int minor, string values, string rules, string? words)
    {
        var findings = new List<Diagnostic>();

        PolicyFile.Read("p", Policy(rules), new(1, minor, 0), YamlValues.Read("v", values, 0, findings).Values, findings);

        var errors = findings
            .Where(finding => finding.Severity == Severity.Error)
            .Select(error => $"{error.Message} {error.Expected} {error.Hint}");
        if (words is null)
        {
            Assert.Empty(findings);
        }
        else
        {
            Assert.Contains(words, Assert.Single(errors), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(false, ExitCodes.BadInput)]
    [InlineData(true, ExitCodes.Ok)]
    public async Task Simulate_goes_by_the_values_of_the_spec(bool isOn, int exitCode)
    {
        using var folder = new CommandFolder(
            CommandFolder.Spec + $"\ncilium:\n  values:\n    nodeSelectorLabels: {(isOn ? "true" : "false")}\n"
        );
        await File.WriteAllTextAsync(folder.At("mine.yaml"), Policy(FromNodes), TestContext.Current.CancellationToken);

        Assert.Equal(exitCode, (await folder.Run("policy", "simulate", "--add", "mine.yaml")).ExitCode);
    }

    private static string Policy(string rules) =>
        $"apiVersion: cilium.io/v2\nkind: CiliumNetworkPolicy\nmetadata: {{name: mine, namespace: data}}\n"
        + $"spec:\n  endpointSelector: {{}}\n  {rules}\n";
}
