using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Tests.Subsystems.Network.Policies.Simulation;

public sealed class KubernetesPoliciesTests
{
    private static readonly NetworkEnd s_web = Pod("apps", "web");

    private static readonly Dictionary<string, NetworkEnd> s_peers = new()
    {
        ["db"] = Pod("apps", "db"),
        ["shop"] = Pod("shop", "db"),
        ["node"] = NetworkEnd.Node("cp1", new Dictionary<string, string>(), hasKubernetesApi: true),
        ["world"] = NetworkEnd.Outside(IPAddress.Parse("192.0.2.1")),
    };

    [Theory]
    [InlineData("", "")]
    [InlineData("{}", "db shop node world")]
    [InlineData("{PEERS: [{ipBlock: {cidr: 0.0.0.0/0}}]}", "world")]
    [InlineData("{PEERS: [{ipBlock: {cidr: 0.0.0.0/0, except: [192.0.2.0/24]}}]}", "")]
    [InlineData("{PEERS: [{podSelector: {matchLabels: {app: db}}}]}", "db")]
    [InlineData("{PEERS: [{namespaceSelector: {}}]}", "db shop")]
    [InlineData("{PEERS: [{namespaceSelector: {matchLabels: {team: sales}}}]}", "shop")]
    [InlineData("{PEERS: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}, {podSelector: {}}]}", "db shop")]
    [InlineData("{PEERS: [{namespaceSelector: {}, podSelector: {matchLabels: {app: other}}}]}", "")]
    [InlineData("{ports: [{port: 400, endPort: 500}]}", "db shop node world")]
    [InlineData("{ports: [{port: 80}, {port: 443, protocol: UDP}]}", "")]
    public void A_rule_allows_only_its_peers_and_ports(string rule, string allowed)
    {
        var ingress = Simulate($"ingress: [{rule.Replace("PEERS", "from", StringComparison.Ordinal)}]");
        var egress = Simulate($"policyTypes: [Egress], egress: [{rule.Replace("PEERS", "to", StringComparison.Ordinal)}]");

        Assert.Equal(allowed, ListAllowed(peer => ingress.Judge(peer, s_web, 443)));
        Assert.Equal(allowed, ListAllowed(peer => egress.Judge(s_web, peer, 443)));
        Assert.Equal("db shop node world", ListAllowed(peer => ingress.Judge(s_web, peer, 443)));
        Assert.Equal("db shop node world", ListAllowed(peer => egress.Judge(peer, s_web, 443)));
    }

    private static string ListAllowed(Func<NetworkEnd, PolicyVerdict> check) =>
        string.Join(' ', s_peers.Where(peer => check(peer.Value).Outcome == PolicyOutcome.Allowed).Select(peer => peer.Key));

    private static PolicySimulation Simulate(string rules)
    {
        var policies = new KubernetesPolicies([Read("metadata: {name: apps}"), Read("metadata: {name: shop, labels: {team: sales}}")]);
        var policy = Read("metadata: {name: web, namespace: apps}\nspec: {podSelector: {matchLabels: {app: web}}, " + rules + "}");
        return new PolicySimulation([policies.Translate(policy)]);
    }

    private static Manifest Read(string yaml) => Manifest.Read(YamlValues.ReadAll("test.yaml", yaml, new List<Diagnostic>()).Single());

    private static NetworkEnd Pod(string ns, string app) => NetworkEnd.Pod(ns, new Dictionary<string, string> { ["app"] = app });
}
