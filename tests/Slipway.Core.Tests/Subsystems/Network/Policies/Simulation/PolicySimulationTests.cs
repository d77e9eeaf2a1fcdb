using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

public sealed class PolicySimulationTests
{
    private static readonly NetworkEnd s_pod = NetworkEnd.Pod("a", new Dictionary<string, string> { ["app"] = "x" }, "n1");
    private static readonly NetworkEnd s_other = NetworkEnd.Pod("b", new Dictionary<string, string> { ["app"] = "y" }, "n2");
    private static readonly NetworkEnd s_world = NetworkEnd.Outside(IPAddress.Parse("198.51.100.7"));

    /// <summary>A policy on pod a/app=x, port 80/tcp, as Cilium's parser and map of rules treat it.</summary>
    [Theory]
    // Without a rule for a direction it stays open; with one it is closed for all others.
    [InlineData("""{"endpointSelector":{},"egress":[{}]}""", "world", PolicyOutcome.Allowed)]
    [InlineData("""{"endpointSelector":{},"ingress":[{}]}""", "world", PolicyOutcome.Dropped)]
    [InlineData("""{"endpointSelector":{},"ingress":[]}""", "world", PolicyOutcome.Allowed)]
    [InlineData("""{"endpointSelector":{"matchLabels":{"app":"z"}},"ingress":[{}]}""", "world", PolicyOutcome.Allowed)]
    [InlineData("""{"endpointSelector":{},"ingress":[{"fromEndpoints":[]}]}""", "other", PolicyOutcome.Dropped)]
    // In a namespace, a selector means pods of that namespace.
    [InlineData("""{"endpointSelector":{},"ingress":[{"fromEndpoints":[{}]}]}""", "other", PolicyOutcome.Dropped)]
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"fromEndpoints":[{"matchLabels":{"k8s:io.kubernetes.pod.namespace":"b"}}]}]}""",
        "other",
        PolicyOutcome.Allowed
    )]
    [InlineData(
        """
            {"endpointSelector":{},"ingress":[{"fromEndpoints":[{"matchExpressions":[
                {"key":"io.kubernetes.pod.namespace","operator":"Exists"}, {"key":"app","operator":"NotIn","values":["y"]}]}]}]}
            """,
        "other",
        PolicyOutcome.Dropped
    )]
    // A node reaches its own pods, unless a deny rule says otherwise.
    [InlineData("""{"endpointSelector":{},"ingress":[{}]}""", "own node", PolicyOutcome.Allowed)]
    [InlineData("""{"endpointSelector":{},"ingress":[{}]}""", "other node", PolicyOutcome.Dropped)]
    [InlineData("""{"endpointSelector":{},"ingressDeny":[{"fromEntities":["cluster"]}]}""", "own node", PolicyOutcome.Dropped)]
    // Deny wins over allow, and closes the direction unless told not to.
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"fromEntities":["all"]}],"ingressDeny":[{"fromCIDR":["198.51.100.0/24"]}]}""",
        "world",
        PolicyOutcome.Dropped
    )]
    [InlineData("""{"endpointSelector":{},"ingressDeny":[{"fromCIDR":["10.0.0.0/8"]}]}""", "world", PolicyOutcome.Dropped)]
    [InlineData(
        """{"endpointSelector":{},"enableDefaultDeny":{"ingress":false},"ingressDeny":[{"fromCIDR":["10.0.0.0/8"]}]}""",
        "world",
        PolicyOutcome.Allowed
    )]
    // Ranges never mean pods and nodes.
    [InlineData("""{"endpointSelector":{},"ingress":[{"fromCIDR":["0.0.0.0/0"]}]}""", "other", PolicyOutcome.Dropped)]
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"fromCIDRSet":[{"cidr":"198.51.0.0/16","except":["198.51.100.0/24"]}]}]}""",
        "world",
        PolicyOutcome.Dropped
    )]
    // Ports: a range, a protocol, ICMP alone, and names that only the pod knows.
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"toPorts":[{"ports":[{"port":"79","endPort":81}]}]}]}""",
        "world",
        PolicyOutcome.Allowed
    )]
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"toPorts":[{"ports":[{"port":"80","protocol":"UDP"}]}]}]}""",
        "world",
        PolicyOutcome.Dropped
    )]
    [InlineData(
        """{"endpointSelector":{},"ingress":[{"fromEntities":["all"],"icmps":[{"fields":[{"type":8}]}]}]}""",
        "world",
        PolicyOutcome.Dropped
    )]
    [InlineData("""{"endpointSelector":{},"ingress":[{"toPorts":[{"ports":[{"port":"http"}]}]}]}""", "world", PolicyOutcome.Unknown)]
    [InlineData("""{"endpointSelector":{},"ingressDeny":[{"fromGroups":[{}]}]}""", "world", PolicyOutcome.Unknown)]
    // Cilium keeps these labels out of identities, so the selector finds nobody.
    [InlineData("""{"endpointSelector":{"matchLabels":{"kubernetes.io/x":"y"}},"ingress":[{}]}""", "world", PolicyOutcome.Allowed)]
    // What is no policy closes nothing and breaks nothing.
    [InlineData("""{"endpointSelector":7,"ingress":"x","egress":[3,null],"ingressDeny":{"a":[]}}""", "world", PolicyOutcome.Allowed)]
    [InlineData(
        """{"endpointSelector":{"matchLabels":[1]},"ingress":[{"toPorts":[{"ports":[{"port":{}}]},5],"fromCIDRSet":[null]}]}""",
        "world",
        PolicyOutcome.Unknown
    )]
    public void Rules_mean_what_Ciliums_agents_make_of_them(string spec, string from, PolicyOutcome outcome)
    {
        var source = from switch
        {
            "world" => s_world,
            "other" => s_other,
            "own node" => Node("n1"),
            _ => Node("n2"),
        };

        Assert.Equal(outcome, new PolicySimulation([Policy("a", spec)]).Judge(source, s_pod, 80).Outcome);
    }

    [Fact]
    public void Both_ends_must_let_a_connection_through()
    {
        var closed = Policy("b", """{"endpointSelector":{},"egress":[{"toEntities":["world"]}]}""");

        var verdict = new PolicySimulation([closed]).Judge(s_other, s_pod, 80);

        Assert.Equal((PolicyOutcome.Dropped, "p"), (verdict.Outcome, verdict.Policy));
        Assert.True(new PolicySimulation([closed]).Judge(s_pod, s_other, 80).GetsThrough);
    }

    [Theory]
    [InlineData("""{"nodeSelector":{},"ingressDeny":[{"fromEntities":["remote-node"]}]}""", "kubelet (10250/tcp)")]
    [InlineData(
        """{"nodeSelector":{},"ingressDeny":[{"fromCIDR":["192.0.2.0/25"]}]}""",
        "the Talos API (50000/tcp) of val-1 from operators"
    )]
    [InlineData(
        """{"nodeSelector":{},"ingress":[{"fromEntities":["cluster"]}]}""",
        "the Kubernetes API (6443/tcp) of cp-1 and 2 more from operators"
    )]
    [InlineData(
        """{"nodeSelector":{},"ingressDeny":[{"fromEntities":["all"],"toPorts":[{"ports":[{"port":"2380"}]}]}]}""",
        "etcd (2380/tcp) of cp-1"
    )]
    [InlineData(
        """
            {"nodeSelector":{"matchExpressions":[{"key":"node-role.kubernetes.io/control-plane","operator":"Exists"}]},"ingress":[{}],
              "ingressDeny":[{"fromEntities":["remote-node"]}]}
            """,
        "etcd (2379/tcp) of cp-1"
    )]
    [InlineData(
        """{"nodeSelector":{},"ingressDeny":[{"fromEndpoints":[{"matchLabels":{"k8s-app":"hubble-relay"}}]}]}""",
        "Hubble (4244/tcp) of val-1"
    )]
    // A node has no named ports, so this opens none.
    [InlineData(
        """{"nodeSelector":{},"ingress":[{"fromEntities":["all"],"toPorts":[{"ports":[{"port":"https","protocol":"TCP"}]}]}]}""",
        "the Kubernetes API (6443/tcp) of cp-1"
    )]
    // A validator that sends nothing is as good as dead.
    [InlineData(
        """{"nodeSelector":{"matchLabels":{"slipway/role":"validator"}},"egress":[{"toEntities":["cluster"]}]}""",
        "gossip (8001/udp) of other validators from val-1"
    )]
    [InlineData("""{"nodeSelector":{},"egress":[{"toEntities":["cluster"]}]}""", "DNS (53/udp) of name servers from cp-1")]
    [InlineData(
        """{"nodeSelector":{},"egress":[{"toEntities":["all"]}],"egressDeny":[{"toPorts":[{"ports":[{"port":"123"}]}]}]}""",
        "NTP (123/udp) of time servers from val-1"
    )]
    [InlineData("""{"endpointSelector":{},"egress":[{"toEntities":["world"]}]}""", "the Kubernetes API (6443/tcp) of cp-1")]
    public void A_policy_that_cuts_control_traffic_is_found(string spec, string cut)
    {
        var found = FindCut(spec);

        Assert.Contains(found, connection => connection.Contains(cut, StringComparison.Ordinal));
        Assert.All(found, connection => Assert.Contains("mine", connection, StringComparison.Ordinal));
    }

    [Theory]
    // The default-deny policy of Cilium's documentation: what pods need is for their owners to say.
    [InlineData(
        """
            {"endpointSelector":{"matchExpressions":[{"key":"io.kubernetes.pod.namespace","operator":"NotIn","values":["kube-system"]}]},
             "egress":[{"toEndpoints":[{"matchLabels":{"io.kubernetes.pod.namespace":"kube-system","k8s-app":"kube-dns"}}],
                        "toPorts":[{"ports":[{"port":"53","protocol":"UDP"}]}]}]}
            """
    )]
    // One's own name and time servers.
    [InlineData(
        """
            {"nodeSelector":{},"egress":[{"toEntities":["cluster"]},{"toPorts":[{"ports":[{"port":"8000","endPort":10000}]}]},
             {"toCIDR":["10.9.0.53/32"],"toPorts":[{"ports":[{"port":"53"},{"port":"123"}]}]}]}
            """
    )]
    public void A_policy_that_leaves_control_traffic_open_is_fine(string spec) => Assert.Empty(FindCut(spec));

    [Theory]
    [InlineData("{policyCIDRMatchMode: [nodes]}", "10.0.0.0/24", "kubelet (10250/tcp) of val-1 and 1 more")]
    [InlineData("{policyCIDRMatchMode: nodes}", "10.9.0.0/24", null)]
    [InlineData("{}", "10.0.0.0/24", null)]
    public void Ranges_mean_nodes_where_the_values_say_so(string values, string range, string? cut)
    {
        var spec = Clusters.Usual with { Nodes = [.. Clusters.Usual.Nodes, Clusters.Node("db-1", "10.0.0.31", NodeRole.Worker)] };
        spec = spec.WithValues(values).WithPolicies(policies => policies with { Enabled = false });
        var deny = $$$"""{"nodeSelector":{},"enableDefaultDeny":{"ingress":false},"ingressDeny":[{"fromCIDR":["{{{range}}}"]}]}""";

        var policies = new PolicySimulation([Foreign(deny)], mode: PolicyMode.Read(spec, CiliumValues.For(spec)));
        var found = ControlTraffic.FindCut(spec, policies);

        Assert.Equal(cut is not null, found.Any(connection => connection.StartsWith(cut ?? "", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("default", PolicyOutcome.Allowed, PolicyOutcome.Dropped)]
    [InlineData("always", PolicyOutcome.Dropped, PolicyOutcome.Dropped)]
    [InlineData("Never", PolicyOutcome.Allowed, PolicyOutcome.Allowed)]
    public void The_enforcement_mode_of_the_values_decides_about_all_others(string mode, PolicyOutcome other, PolicyOutcome selected)
    {
        var spec = Clusters.Usual.WithValues($"policyEnforcementMode: {mode}");
        var policies = new PolicySimulation(
            [Policy("a", """{"endpointSelector":{},"ingress":[{}]}""")],
            mode: PolicyMode.Read(spec, CiliumValues.For(spec))
        );

        Assert.Equal((other, selected), (policies.Judge(s_world, s_other, 80).Outcome, policies.Judge(s_world, s_pod, 80).Outcome));
    }

    [Theory]
    [InlineData("198.51.100.0/24", PolicyOutcome.Allowed)]
    [InlineData("203.0.113.0/24", PolicyOutcome.Dropped)]
    public void A_group_of_ranges_counts_where_it_is_known(string range, PolicyOutcome outcome)
    {
        var findings = new List<Diagnostic>();
        var objects = PolicyFile.Read(
            "f.yaml",
            $$$"""
            {apiVersion: cilium.io/v2alpha1, kind: CiliumCIDRGroup, metadata: {name: admins}, spec: {externalCIDRs: [{{{range}}}]}}
            ---
            apiVersion: cilium.io/v2
            kind: CiliumNetworkPolicy
            metadata: {name: p, namespace: a}
            spec: {endpointSelector: {}, ingress: [{fromCIDRSet: [{cidrGroupRef: admins}]}]}
            """,
            CiliumSpec.DefaultVersion,
            findings
        );

        Assert.Empty(findings);
        Assert.Equal(outcome, new PolicySimulation(objects).Judge(s_world, s_pod, 80).Outcome);
    }

    [Fact]
    public void What_validators_send_has_its_own_rows()
    {
        var policies = new PolicySimulation([Foreign("""{"nodeSelector":{"matchLabels":{"slipway/role":"validator"}},"egress":[{}]}""")]);

        Assert.Equal(
            [("val-1", "gossip"), ("val-1", "DNS"), ("val-1", "NTP"), ("val-1", "HTTPS")],
            TrafficTable
                .Build(Clusters.Usual, policies, [], [], [])
                .Where(row => row.To == "the internet" && !row.Verdict.GetsThrough)
                .Select(row => (row.From, row.Port.Name))
        );
    }

    [Fact]
    public void Slipways_own_policies_cut_nothing_that_a_cluster_needs()
    {
        var spec = Clusters.Usual.WithPolicies(policies =>
            policies with
            {
                DenyCidrs = ["192.0.0.0/8", "10.0.0.0/8"],
                RpcClients = [RpcClient.Nodes],
            }
        );

        var policies = new PolicySimulation(PolicySet.For(spec));
        Assert.Empty(ControlTraffic.FindCut(spec, policies));
        // VXLAN, which only values of the user's own switch on.
        var (from, to) = (ClusterEnds.Node(spec.ControlPlanes.First()), ClusterEnds.Node(ValidatorNodes.Find(spec)[0]));
        Assert.True(policies.Judge(from, to, 8472, Transport.Udp).GetsThrough);
    }

    private static IReadOnlyList<string> FindCut(string spec) =>
        ControlTraffic.FindCut(Clusters.Usual, new PolicySimulation([.. PolicySet.For(Clusters.Usual), Foreign(spec)]));

    private static Manifest Foreign(string spec) =>
        new(
            new ManifestId("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "", "mine"),
            new JsonObject { ["spec"] = JsonNode.Parse(spec) }
        );

    private static NetworkEnd Node(string name) => NetworkEnd.Node(name, new Dictionary<string, string>(), hasKubernetesApi: false);

    private static Manifest Policy(string ns, string spec) =>
        new(new ManifestId("cilium.io/v2", "CiliumNetworkPolicy", ns, "p"), new JsonObject { ["spec"] = JsonNode.Parse(spec) });
}
