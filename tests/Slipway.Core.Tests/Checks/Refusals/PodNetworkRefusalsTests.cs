using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class PodNetworkRefusalsTests
{
    [Theory]
    [InlineData("{}", "routingMode: native", "routing changes from a vxlan tunnel to native routing")]
    [InlineData("{}", "tunnelProtocol: geneve", "to a geneve tunnel")]
    [InlineData("{}", "tunnelPort: 4789", "to a vxlan tunnel on port 4789")]
    [InlineData("{}", "extraConfig: {routing-mode: native}", "to native routing")]
    [InlineData("{}", "enableIPv4Masquerade: false", "masquerading mode changes from iptables (IPv4) to none")]
    [InlineData("bpf: {masquerade: true}", "{}", "from eBPF (IPv4) to iptables (IPv4)")]
    [InlineData("{}", "ipam: {mode: kubernetes}", "IPAM changes from cluster-pool")]
    [InlineData("{}", "ipam: {operator: {clusterPoolIPv4PodCIDRList: [10.8.0.0/16]}}", "to cluster-pool (a /24 of 10.8.0.0/16")]
    [InlineData("{}", "ipam: {operator: {clusterPoolIPv4PodCIDRList: [172.20.0.0/16, 10.0.0.0/8]}}", "IPAM changes")]
    [InlineData("{}", "underlayProtocol: ipv6", "to a vxlan tunnel over IPv6")]
    [InlineData("{}", "egressMasqueradeInterfaces: eth9", "to iptables (IPv4, only on eth9)")]
    [InlineData("{}", "extraConfig: {enable-masquerade-to-route-source: 'true'}", "source address of the route")]
    [InlineData("ipMasqAgent: {enabled: true}", "ipMasqAgent: {enabled: true, config: {nonMasqueradeCIDRs: [10.1.0.0/16]}}", "not to 10.1")]
    [InlineData("{}", "kubeProxyReplacement: true", "from kube-proxy to eBPF")]
    public void Another_pod_network_needs_the_flag_and_the_plan_names_the_outage(string running, string wanted, string message)
    {
        var (desired, observed) = (With(wanted), Sample.Converged(With(running)));

        var refusal = Assert.Single(ChangeRefusals.Find(desired, observed));

        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
        Assert.Contains("--allow-pod-network-outage", refusal.Hint, StringComparison.Ordinal);
        Assert.Empty(ChangeRefusals.Find(desired with { AllowsPodNetworkOutage = true }, observed));
        var consequences = Assert.Single(CiliumPlanner.Plan(desired, observed)).Consequences;
        Assert.Contains($"outage: {refusal.Message}", consequences);
        Assert.DoesNotContain(consequences, line => line.Contains("connections stay open", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("{routingMode: tunnel, ipam: {mode: cluster-pool}, bpf: {masquerade: false}}", 0)]
    [InlineData("enableIPv6Masquerade: false", 1)]
    [InlineData("ipam: {operator: {clusterPoolIPv4PodCIDRList: [10.0.0.0/8, 172.20.0.0/16]}}", 1)]
    [InlineData("hubble: {relay: {enabled: true}}", 1)]
    public void Values_that_leave_the_pod_network_alone_need_no_flag(string wanted, int actions)
    {
        var observed = Sample.Converged(With("{}"));

        Assert.Empty(ChangeRefusals.Find(With(wanted), observed));
        Assert.Equal(actions, CiliumPlanner.Plan(With(wanted), observed).Count);
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData("debug: {enabled: true}", true)]
    [InlineData("ipam: {mode: kubernetes}", false)]
    public void An_upgrade_does_not_undo_an_edit_of_the_pod_network_unasked(string wanted, bool isRefused)
    {
        var observed = Sample.Converged(With("{}"));
        var id = new ManifestId("v1", "ConfigMap", "kube-system", "cilium-config");
        var edits = ReleaseManifest.FindEdits(id, Values("data: {ipam: cluster-pool}"), Values("data: {ipam: kubernetes}"));
        observed = observed with { Cluster = observed.Cluster with { ReleaseDrift = new ReleaseDrift(edits, [], null) } };

        Assert.Equal(isRefused, ChangeRefusals.Find(With(wanted), observed).Count > 0);
    }

    [Theory]
    [InlineData("kube-system", "kube-proxy", "", null)]
    [InlineData("kube-system", "kube-flannel", "", null)]
    [InlineData("kube-flannel", "kube-flannel-ds", "", "--kubeconfig admin.kubeconfig -n kube-flannel delete daemonset kube-flannel-ds")]
    [InlineData("kube-system", "kube-router", "", "--kubeconfig admin.kubeconfig -n kube-system delete daemonset kube-router")]
    [InlineData("kube-system", "cilium", "", "--take-ownership")]
    [InlineData("cilium", "cilium", "cilium", "--take-ownership")]
    [InlineData("kube-system", "cilium", "cilium", null)]
    [InlineData("monitoring", "node-exporter", "", null)]
    public void Cilium_is_not_installed_beside_another_network(string space, string name, string release, string? hint)
    {
        var desired = Sample.Desired() with { AllowsPodNetworkOutage = true };
        var content = Values($"metadata: {{annotations: {{meta.helm.sh/release-name: '{release}'}}}}");
        var others = OtherNetworking.Find([new Manifest(new ManifestId("apps/v1", "DaemonSet", space, name), content)]);
        var observed = Sample.Converged(desired);

        var refusal = ChangeRefusals
            .Find(desired, observed with { Cluster = observed.Cluster with { Release = null, OtherNetworking = others } })
            .SingleOrDefault();

        Assert.Equal(hint is null, refusal is null);
        Assert.Contains(hint ?? "", refusal?.Hint ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("kube-proxy")]
    [InlineData("kube-flannel")]
    public void The_networking_of_Talos_is_only_replaced_with_the_flag_and_the_plan_names_the_outage(string name)
    {
        var desired = Sample.Desired();
        var converged = Sample.Converged(desired);
        var daemonSet = new ManifestId("apps/v1", "DaemonSet", "kube-system", name);
        var observed = converged with { Cluster = converged.Cluster with { Release = null, OtherNetworking = [daemonSet] } };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, observed));

        Assert.Contains("'slipway up --allow-pod-network-outage'", refusal.Hint, StringComparison.Ordinal);
        var oneNode = desired with
        {
            AllowsPodNetworkOutage = true,
            Scope = new HashSet<string> { "w1" },
        };
        Assert.Equal(refusal.Message, Assert.Single(ChangeRefusals.Find(oneNode, observed)).Message);
        var install = Assert.Single(CniReplacement.PlanInstall(desired, observed, () => []));
        Assert.StartsWith("outage: deletes ", install.Consequences[0], StringComparison.Ordinal);
        Assert.Equal(desired.Spec.Nodes.Count, CniReplacement.PlanReboots(desired, observed).Count);
    }

    [Fact]
    public void Flannel_is_not_replaced_while_a_running_config_lacks_the_KubePrism_that_the_agents_need()
    {
        var desired = With("{k8sServiceHost: localhost, k8sServicePort: 7445}") with { AllowsPodNetworkOutage = true };
        var converged = Sample.Converged(desired);
        var flannel = new ManifestId("apps/v1", "DaemonSet", "kube-system", "kube-flannel");
        var observed = converged with
        {
            Nodes = converged.Nodes.ToDictionary(node => node.Key, node => WithKubePrism(node.Value, isOn: node.Key != "w1")),
            Cluster = converged.Cluster with { Release = null, OtherNetworking = [flannel] },
        };

        var refusal = Assert.Single(PodNetworkRefusals.Find(desired, observed));

        Assert.Equal(["w1"], refusal.Nodes);
        Assert.Contains("KubePrism on port 7445", refusal.Expected, StringComparison.Ordinal);
        Assert.Empty(PodNetworkRefusals.Find(desired, observed with { Cluster = converged.Cluster }));

        static NodeObservation WithKubePrism(NodeObservation seen, bool isOn) =>
            seen with
            {
                Config = new($"version: v1alpha1\nmachine:\n  features:\n    kubePrism:\n      enabled: {(isOn ? "true" : "false")}\n"),
            };
    }

    [Theory]
    [InlineData("failed", true)]
    [InlineData("pending-install", true)]
    [InlineData("failed", false)]
    public void A_release_that_was_never_deployed_counts_when_its_agents_run(string status, bool hasAgents)
    {
        var observed = Sample.Converged(With("{}"));
        var cluster = observed.Cluster with { Release = observed.Cluster.Release! with { Status = status }, HasReadyAgents = hasAgents };

        var refusals = ChangeRefusals.Find(With("{routingMode: native, cluster: {name: other}}"), observed with { Cluster = cluster });

        Assert.Equal(hasAgents ? 2 : 0, refusals.Count);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Agents_whose_release_helm_has_forgotten_need_the_flag(bool allowed, int refusals)
    {
        var desired = Sample.Desired() with { AllowsPodNetworkOutage = allowed };
        var observed = Sample.Converged(desired);
        var cluster = observed.Cluster with { Release = null, HasReadyAgents = true };

        Assert.Equal(refusals, ChangeRefusals.Find(desired, observed with { Cluster = cluster }).Count);
    }

    private static DesiredState With(string values) => Sample.Desired() with { CiliumValues = Values(values) };

    private static JsonObject Values(string yaml) => YamlValues.Read("values", yaml, 0, new List<Diagnostic>()).Values;
}
