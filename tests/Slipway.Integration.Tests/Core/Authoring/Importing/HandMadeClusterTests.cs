using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Integration.Tests.Cli.Commands;

namespace Slipway.Integration.Tests.Core.Authoring.Importing;

/// <summary>Clusters that the real talosctl and helm made are imported, and a plan then changes nothing that runs.</summary>
[Trait("Needs", "helm")]
[Trait("Needs", "kubectl")]
[Trait("Needs", "talosctl")]
public sealed class HandMadeClusterTests
{
    private const string Spec = "imported/cluster.yaml";

    /// <summary>The values that Cilium needs on Talos, with or without kube-proxy.</summary>
    private static readonly string[] s_onTalos =
    [
        "securityContext.capabilities.ciliumAgent={CHOWN,KILL,NET_ADMIN,NET_RAW,IPC_LOCK,SYS_ADMIN,SYS_RESOURCE,"
            + "DAC_OVERRIDE,FOWNER,SETGID,SETUID}",
        "securityContext.capabilities.cleanCiliumState={NET_ADMIN,SYS_ADMIN,SYS_RESOURCE}",
        "cgroup.autoMount.enabled=false",
        "cgroup.hostRoot=/sys/fs/cgroup",
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_made_by_the_guides_keeps_its_names_patches_tunnel_and_NAT()
    {
        await using var cluster = new HandMadeCluster();
        await cluster.CreateAsync(
            "Hand.example",
            ["--config-patch", "{cluster: {network: {cni: {name: none}}, proxy: {disabled: true}}}"],
            [
                "",
                """
                machine: {sysctls: {vm.swappiness: "7"}}
                ---
                {apiVersion: v1alpha1, kind: NetworkRuleConfig, name: own, portSelector: {ports: [4244], protocol: tcp},
                  ingress: [{subnet: 192.0.2.0/24}]}
                """,
                "{apiVersion: v1alpha1, kind: HostnameConfig, auto: off, hostname: node3.example.test}",
            ]
        );
        await cluster.InstallCiliumAsync([
            .. s_onTalos,
            "ipam.mode=kubernetes",
            "kubeProxyReplacement=true",
            "k8sServiceHost=localhost",
            "k8sServicePort=7445",
        ]);

        await ImportWithoutNotesAsync(cluster);
        await AssertOnlyFirewallIsPendingAsync(cluster);
        await cluster.SlipwayAsync(ExitCodes.Ok, "up", "-f", Spec, "--yes");
        Assert.Contains("the spec selects iptables masquerading", await VerifyAsync(cluster), StringComparison.Ordinal);

        var text = await File.ReadAllTextAsync(cluster[Spec], Cancel);
        var spec = SpecReader.Read(Spec, text).Spec!;
        Assert.Equal((TunnelProtocol.Vxlan, MasqueradeProfile.Iptables), (spec.Network.Tunnel, spec.Cilium.Masquerade));
        Assert.Equal(("hand-example", 1500, false, false), (spec.Name, spec.Network.Mtu, spec.Policies.Enabled, spec.Policies.Audit));
        Assert.Equal(["talos", "node3", "talos"], spec.Nodes.Select(node => node.Name.Split('-')[0]));

        await File.WriteAllTextAsync(cluster[Spec], text.Replace("tunnel: vxlan", "tunnel: none", StringComparison.Ordinal), Cancel);
        var refused = await cluster.SlipwayAsync(ExitCodes.Unsafe, "up", "-f", Spec, "--yes");
        Assert.Contains("routing changes from a vxlan tunnel to native routing", refused, StringComparison.Ordinal);
        Assert.Contains("tunnel", await cluster.KubectlAsync("get", "configmap", "cilium-config", "-o", "yaml"), StringComparison.Ordinal);

        var allowed = await cluster.SlipwayAsync(ExitCodes.Unsafe, "up", "-f", Spec, "--allow-pod-network-outage");
        Assert.Contains("outage: Cilium's routing", allowed, StringComparison.Ordinal);
        Assert.DoesNotContain("refuses", allowed, StringComparison.Ordinal);

        await cluster.MarkReleaseFailedAsync();
        refused = await cluster.SlipwayAsync(ExitCodes.Unsafe, "up", "-f", Spec, "--yes");
        Assert.Contains("routing changes from a vxlan tunnel to native routing", refused, StringComparison.Ordinal);

        await AssertOtherOwnersKeepCiliumAsync(cluster);
    }

    private static async Task AssertValidatorCanBeAddedAsync(HandMadeCluster cluster)
    {
        const string Account = "YourVoteAccount1111111111111111111111111111";
        string[] import = ["import", "--dir", "validator", "--image", "registry.example/agave:v4.5.0", "--cluster", "testnet"];

        await cluster.SlipwayAsync(ExitCodes.BadInput, [.. import, "--vote-account", "mistyped"]);
        await cluster.SlipwayAsync(ExitCodes.Ok, [.. import, "--vote-account", Account, "--", "--no-port-check"]);

        var text = await File.ReadAllTextAsync(cluster["validator/cluster.yaml"], Cancel);
        Assert.Contains(SpecReader.Read(Spec, text).Findings, finding => finding.Message.Contains("placeholder", StringComparison.Ordinal));

        // The import only proposes the data disks, because a workload may use one that looks empty.
        var proposed = new Queue<string>(Regex.Matches(text, @"with (\w+: [^\s,]+) looks").Select(match => match.Groups[1].Value));
        var spec = SpecReader.ReadForInstallers(Spec, Regex.Replace(text, "serial: CHANGE-ME", _ => proposed.Dequeue())).Spec!;
        Assert.Empty(proposed);
        Assert.Equal(spec.Workers.Select(node => node.Name), Assert.Single(spec.Validators).Nodes);
        Assert.All(spec.Workers, node => Assert.Contains("ledger", node.Disks.Keys));
        Assert.Contains("--no-port-check", text, StringComparison.Ordinal);
        Assert.Equal((true, true, true), (spec.Policies.Enabled, spec.Policies.Audit, spec.Validators[0].HasRpcService));
    }

    private static async Task AssertOtherOwnersKeepCiliumAsync(HandMadeCluster cluster)
    {
        const string Imported = "argo/cluster.yaml";
        await cluster.KubectlAsync("delete", "secret", "-l", "owner=helm");
        await cluster.SlipwayAsync(ExitCodes.Ok, "import", "--dir", "inline");
        await cluster.SlipwayAsync(ExitCodes.Ok, "plan", "-f", "inline/cluster.yaml", "--detailed-exitcode");
        Assert.Contains("owner: other", await File.ReadAllTextAsync(cluster["inline/cluster.yaml"], Cancel), StringComparison.Ordinal);

        await cluster.KubectlAsync(
            "annotate",
            "ds/cilium",
            "meta.helm.sh/release-name-",
            "argocd.argoproj.io/tracking-id=net:apps/DaemonSet"
        );

        Assert.Contains("Argo CD manages", await cluster.SlipwayAsync(ExitCodes.Ok, "import", "--dir", "argo"), StringComparison.Ordinal);
        await cluster.SlipwayAsync(ExitCodes.Ok, "plan", "-f", Imported, "--detailed-exitcode");
        await cluster.SlipwayAsync(ExitCodes.Ok, "up", "-f", Imported, "--yes");

        var cilium = SpecReader.Read(Imported, await File.ReadAllTextAsync(cluster[Imported], Cancel)).Spec!.Cilium;
        Assert.Equal((CiliumOwner.ArgoCd, MasqueradeProfile.Iptables), (cilium.Owner, cilium.Masquerade));
        Assert.Equal("", await cluster.KubectlAsync("get", "secret", "-l", "owner=helm", "-o", "name"));
    }

    [Fact]
    public async Task Cilium_is_not_installed_beside_flannel_and_is_taken_over_with_kube_proxy()
    {
        await using var cluster = new HandMadeCluster();
        await cluster.CreateAsync(
            "hand",
            ["--talos-version", "v1.11"],
            ["", "{machine: {kubelet: {registerWithFQDN: true}, network: {hostname: w1.example.test}}}", ""]
        );

        Assert.Contains("kube-flannel", await cluster.SlipwayAsync(ExitCodes.Ok, "import", "--dir", "flannel"), StringComparison.Ordinal);
        Assert.Matches(
            "(?s)tunnel: none.*enabled: true.*audit: true",
            await File.ReadAllTextAsync(cluster["flannel/cluster.yaml"], Cancel)
        );
        var refused = await cluster.SlipwayAsync(ExitCodes.Unsafe, "up", "-f", "flannel/cluster.yaml", "--yes");
        Assert.Contains("Cilium replaces kube-system/kube-flannel and kube-system/kube-proxy", refused, StringComparison.Ordinal);

        await cluster.Talosctl.MustAsync("patch", "mc", "-p", "{cluster: {network: {cni: {name: none}}}}");
        // The control plane restarts with its new config.
        await HandMadeCluster.UntilAsync(async () =>
            (await cluster.KubectlAsync("delete", "daemonset", "kube-flannel")).Contains("NotFound", StringComparison.Ordinal)
        );
        await cluster.InstallCiliumAsync([.. s_onTalos, "kubeProxyReplacement=false"]);

        await ImportWithoutNotesAsync(cluster);
        await AssertOnlyFirewallIsPendingAsync(cluster);
        Assert.Contains("mode: cluster-pool", await File.ReadAllTextAsync(cluster[Spec], Cancel), StringComparison.Ordinal);
        Assert.DoesNotContain("delete it", await cluster.SlipwayAsync(ExitCodes.Ok, "up", "-f", Spec, "--yes"), StringComparison.Ordinal);
        Assert.Contains("kube-proxy serves the Services", await VerifyAsync(cluster), StringComparison.Ordinal);
        Assert.Contains("apps/kube-proxy", await cluster.KubectlAsync("get", "daemonsets", "-o", "name"), StringComparison.Ordinal);

        await AssertValidatorIsNamedAsync(cluster);
    }

    [Fact]
    public async Task A_new_Cilium_enforces_the_clusters_own_policies_and_the_settings_of_flannel_are_dropped()
    {
        await using var cluster = new HandMadeCluster();
        const string Flannel = "{cluster: {network: {cni: {name: flannel, flannel: {extraArgs: [--iface=eth0]}}}}}";
        await cluster.CreateAsync("hand", ["--config-patch", Flannel], ["", "", ""]);
        await AssertValidatorCanBeAddedAsync(cluster);
        const string Policy = "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: deny}, spec: {podSelector: {}}}";
        await File.WriteAllTextAsync(cluster["deny.yaml"], $"---\n{Policy}", Cancel);
        await cluster.KubectlAsync("apply", "--server-side", "-f", cluster["deny.yaml"]);

        var exported = await cluster.SlipwayAsync(ExitCodes.Ok, "export");
        var imported = await cluster.SlipwayAsync(ExitCodes.Ok, "import", "--dir", "imported");

        Assert.All([exported, imported], said => Assert.Contains("NetworkPolicy/kube-system/deny", said, StringComparison.Ordinal));
        Assert.Contains("'slipway policy enforce", imported, StringComparison.Ordinal);
        var policies = SpecReader.Read(Spec, await File.ReadAllTextAsync(cluster[Spec], Cancel)).Spec!.Policies;
        Assert.Equal((false, false, 8030), (policies.Enabled, policies.Audit, policies.Gossip.Last));
        Assert.DoesNotContain("policyAuditMode: true", await File.ReadAllTextAsync(cluster["exported/cilium/values.yaml"], Cancel));
        await cluster.SlipwayAsync(ExitCodes.Ok, "up", "-f", Spec, "--yes", "--allow-pod-network-outage");
    }

    private static async Task AssertValidatorIsNamedAsync(HandMadeCluster cluster)
    {
        var spec = SpecReader.Read(Spec, await File.ReadAllTextAsync(cluster[Spec], Cancel)).Spec!;
        var validator = new ValidatorSpec
        {
            Name = "main",
            Image = "registry.example/agave:v4.2.0",
            Nodes = ["w1"],
            Namespace = "kube-system",
        };
        var set = ValidatorObjects.StatefulSet(spec, validator, spec.Nodes.Single(node => node.Name == "w1"), "1Gi");
        await File.WriteAllTextAsync(cluster["validator.json"], set.Content.ToJsonString(), Cancel);
        await cluster.KubectlAsync("apply", "--server-side", "-f", cluster["validator.json"]);

        var said = await cluster.SlipwayAsync(ExitCodes.Failure, "import", "--dir", "again");
        var plan = await cluster.SlipwayAsync(ExitCodes.Ok, "plan", "-f", "again/cluster.yaml", "--detailed-exitcode");

        Assert.Contains("the validator main on w1 ", said, StringComparison.Ordinal);
        Assert.Contains("To manage it, add it under 'validators'", plan, StringComparison.Ordinal);
    }

    private static Task<string> VerifyAsync(HandMadeCluster cluster) =>
        cluster.SlipwayAsync(ExitCodes.Ok, "verify", "-f", Spec, "--passive");

    /// <summary>An import keeps everything that runs. The first run only closes the internal ports, and writes the access files.</summary>
    private static async Task AssertOnlyFirewallIsPendingAsync(HandMadeCluster cluster)
    {
        var plan = await cluster.SlipwayAsync(ExitCodes.Ok, "plan", "-f", Spec, "-o", "json");
        var phases = Regex.Matches(plan, "\"phase\": \"([a-z-]+)\"").Select(match => match.Groups[1].Value);
        Assert.Equal(["firewall-rules", "access"], phases.Distinct());
    }

    private static async Task ImportWithoutNotesAsync(HandMadeCluster cluster)
    {
        var said = await cluster.SlipwayAsync(ExitCodes.Ok, "import", "--dir", "imported");
        Assert.Contains($"'slipway plan -f {Spec}'", said, StringComparison.Ordinal);
        Assert.False(said.Contains("warning", StringComparison.Ordinal), said);
    }
}
