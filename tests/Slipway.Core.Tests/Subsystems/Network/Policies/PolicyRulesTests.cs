using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

/// <summary>Each row is something that the API server accepts and the agent does not do.</summary>
public sealed class PolicyRulesTests
{
    private const string Node = """ "nodeSelector":{"matchLabels":{"a":"b"}}, """;
    private const string Pods = """ "endpointSelector":{}, """;

    [Theory]
    [InlineData(
        Pods,
        """ "ingress":[{"toPorts":[{"ports":[{"port":"8000-8002","protocol":"UDP"}]}]}] """,
        "not a valid range",
        "endPort: 8002"
    )]
    [InlineData(Pods, """ "ingress":[{"toPorts":[{"ports":[{"port":8000,"protocol":"UDP"}]}]}] """, "8000", "in quotes")]
    [InlineData(
        Pods,
        """ "ingress":[{"toPorts":[{"ports":[{"port":"8000","endPort":"8002","protocol":"UDP"}]}]}] """,
        "8002",
        "an integer"
    )]
    [InlineData(
        Pods,
        """ "ingress":[{"toPorts":[{"ports":[{"port":"8000","endPort":7000,"protocol":"UDP"}]}]}] """,
        "less than port",
        "8000 or more"
    )]
    [InlineData(
        Pods,
        """ "ingress":[{"toPorts":[{"ports":[{"port":"http","endPort":7000,"protocol":"UDP"}]}]}] """,
        "needs a number",
        "8000"
    )]
    [InlineData(Pods, """ "ingress":[{"toPorts":[{"ports":[{"port":"70000","protocol":"UDP"}]}]}] """, "70000", "65535")]
    [InlineData(Pods, """ "ingress":[{"toPorts":[{"ports":[{"port":"80","protocol":"tcp"}]}]}] """, "'tcp'", "TCP")]
    [InlineData(
        Pods,
        """ "egress":[{"toPorts":[{"ports":[{"port":"53","endPort":54}],"rules":{"dns":[{"matchPattern":"*"}]}}]}] """,
        "port ranges",
        "single ports"
    )]
    [InlineData(Pods, """ "ingress":[{"fromEntities":["world"],"fromEndpoints":[{}]}] """, "cannot be combined", "one rule for each")]
    [InlineData(Pods, """ "ingress":[{"fromEntities":["world"],"fromCIDR":["10.0.0.0/8"]}] """, "cannot be combined", "one rule for each")]
    [InlineData(Pods, """ "egress":[{"toFQDNs":[{"matchName":"a.b"}],"toEndpoints":[{}]}] """, "cannot be combined", "one rule for each")]
    [InlineData(
        Pods,
        """ "ingress":[{"icmps":[{"fields":[{"type":8}]}],"toPorts":[{"ports":[{"port":"80"}]}]}] """,
        "icmps and toPorts",
        "one rule for each"
    )]
    [InlineData(
        Node,
        """ "ingress":[{"toPorts":[{"ports":[{"port":"80"}],"rules":{"http":[{}]}}]}] """,
        "policies for nodes",
        "no rules here"
    )]
    [InlineData(Node, """ "egress":[{"toFQDNs":[{"matchName":"a.b"}]}] """, "DNS lookups", "toCIDR")]
    [InlineData(Pods, """ "auditMode":true, "ingress":[] """, "unknown field", "")]
    [InlineData(Pods, """ "ingress":[{"from":[{"ipBlock":{"cidr":"10.0.0.0/8"}}]}] """, "unknown field", "")]
    [InlineData(Pods, """ "ingress":[{"fromEntitys":["world"]}] """, "unknown field", "")]
    [InlineData(Pods, """ "enableDefaultDeny":{"ingress":false} """, "without rules", "one of ingress")]
    [InlineData("", """ "ingress":[{}] """, "no selector", "exactly one")]
    [InlineData("""  "endpointSelector":{}, "nodeSelector":{}, """, """ "ingress":[{}] """, "both", "exactly one")]
    [InlineData(Pods, """ "ingress":[{"fromEntities":["remote-nodes"]}] """, "not an entity", "one of")]
    [InlineData(Pods, """ "ingress":[{"fromCIDR":["10.0.0.1/33"]}] """, "not an address range", "CIDR")]
    [InlineData(Pods, """ "ingress":[{"fromCIDRSet":[{"cidr":"10.0.0.0/8","except":["11.0.0.0/16"]}]}] """, "not part of", "inside")]
    [InlineData(Pods, """ "egressDeny":[{"toFQDNs":[{"matchName":"a.b"}]}], "egress":[{}] """, "deny rules", "")]
    public void What_the_agent_would_refuse_is_an_error(string selector, string rules, string message, string expected)
    {
        var finding = Assert.Single(Check("CiliumClusterwideNetworkPolicy", selector + rules), finding =>
            finding.Severity == Severity.Error
        );

        Assert.Contains(message, finding.Message, StringComparison.Ordinal);
        Assert.Contains(expected, finding.Expected ?? "", StringComparison.Ordinal);
        Assert.Equal("CiliumClusterwideNetworkPolicy/p", finding.File);
    }

    [Fact]
    public void A_namespaced_policy_cannot_select_nodes() =>
        Assert.Contains(Check("CiliumNetworkPolicy", Node + """ "ingress":[{}] """), finding => finding.Path == "spec.nodeSelector");

    [Fact]
    public void More_than_40_ports_in_one_entry_are_too_many()
    {
        static string Port(int port) => $$"""{"port":"{{port}}"}""";
        static string Ports(int count) =>
            $$""" "ingress":[{"toPorts":[{"ports":[{{string.Join(',', Enumerable.Range(1, count).Select(Port))}}]}]}] """;

        Assert.Single(Check("CiliumNetworkPolicy", Pods + Ports(41)));
        Assert.Empty(Check("CiliumNetworkPolicy", Pods + Ports(40)));
    }

    [Fact]
    public void Every_entry_of_specs_is_checked()
    {
        var content = (JsonObject)JsonNode.Parse("""{"specs":[{"ingress":[{}]},{"endpointSelector":{},"ingress":[{}]}]}""")!;

        var finding = Assert.Single(
            PolicyRules.Check(
                new Manifest(new ManifestId("cilium.io/v2", "CiliumNetworkPolicy", "n", "p"), content),
                CiliumSpec.DefaultVersion
            )
        );

        Assert.Equal("specs[0]", finding.Path);
    }

    [Fact]
    public void A_policy_that_says_nothing_is_an_error() =>
        Assert.Single(
            PolicyRules.Check(new Manifest(new ManifestId("cilium.io/v2", "CiliumNetworkPolicy", "n", "p"), []), CiliumSpec.DefaultVersion)
        );

    [Theory]
    [InlineData(""" "ingressDeny":[{"fromCIDR":["10.0.0.0/8"]}] """)]
    [InlineData(""" "egress":[{"toFQDNs":[{"matchName":"a.b"}]}] """)]
    [InlineData(""" "ingress":[] """)]
    public void What_works_otherwise_than_people_think_is_a_warning(string rules) =>
        Assert.Equal(Severity.Warning, Assert.Single(Check("CiliumNetworkPolicy", Pods + rules)).Severity);

    [Fact]
    public void Other_kinds_are_none_of_our_business() =>
        Assert.Empty(PolicyRules.Check(new Manifest(new ManifestId("v1", "ConfigMap", "n", "p"), []), CiliumSpec.DefaultVersion));

    [Theory]
    [InlineData(""" "nodeSelector":{"matchLabels":{"kubernetes.io/os":"linux"}}, """, "'kubernetes.io/os'")]
    [InlineData(""" "nodeSelector":{"matchLabels":{"k8s:topology.kubernetes.io/zone":"a"}}, """, "'topology.kubernetes.io/zone'")]
    [InlineData(""" "endpointSelector":{"matchExpressions":[{"key":"pod-template-hash","operator":"Exists"}]}, """, "'pod-template-hash'")]
    public void A_selector_that_never_matches_is_a_warning(string selector, string label)
    {
        var finding = Assert.Single(Check("CiliumClusterwideNetworkPolicy", selector + """ "ingress":[{}] """));

        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.Contains(label, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(""" "nodeSelector":{"matchLabels":{"node-role.kubernetes.io/control-plane":""}}, """)]
    [InlineData(""" "endpointSelector":{"matchLabels":{"k8s:io.kubernetes.pod.namespace":"a"}}, """)]
    [InlineData(""" "nodeSelector":{"matchExpressions":[{"key":"kubernetes.io/os","operator":"DoesNotExist"}]}, """)]
    public void A_selector_that_can_match_is_none(string selector) =>
        Assert.Empty(Check("CiliumClusterwideNetworkPolicy", selector + """ "ingress":[{}] """));

    /// <summary>Errors for Cilium 1.16.</summary>
    [Theory]
    [InlineData(
        """
            "egress":[{"toPorts":[{"ports":[{"port":"53","protocol":"ANY"}],"rules":{"dns":[{"matchPattern":"*"}]}}]},
                      {"toFQDNs":[{"matchName":"a.b"}]}]
            """,
        0
    )]
    [InlineData(""" "egress":[{"toPorts":[{"ports":[{"port":"443"},{"protocol":"VRRP"}]}]}] """, 1)]
    [InlineData(""" "ingress":[{}], "tier":"admin" """, 1)]
    public void What_a_later_Cilium_understands_is_no_error_for_it(string rules, int warnings)
    {
        Assert.Contains(Check("CiliumClusterwideNetworkPolicy", Node + rules), finding => finding.Severity == Severity.Error);

        var findings = Check("CiliumClusterwideNetworkPolicy", Node + rules, new ReleaseVersion(1, 19, 6));
        Assert.Equal(warnings, findings.Count);
        Assert.All(findings, finding => Assert.Equal(Severity.Warning, finding.Severity));
    }

    private static IReadOnlyList<Diagnostic> Check(string kind, string spec, ReleaseVersion? cilium = null) =>
        PolicyRules.Check(
            new Manifest(new ManifestId("cilium.io/v2", kind, "", "p"), (JsonObject)JsonNode.Parse("{\"spec\":{" + spec + "}}")!),
            cilium ?? CiliumSpec.DefaultVersion
        );
}
