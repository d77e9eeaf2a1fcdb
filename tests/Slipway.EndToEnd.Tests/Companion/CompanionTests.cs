using System.Text.RegularExpressions;

namespace Slipway.EndToEnd.Tests.Companion;

/// <summary>Slipway next to talosctl, on clusters that it does not manage.</summary>
[Trait("Needs", "talosctl")]
public sealed class CompanionTests
{
    private const string Choices = "--filter guard --mtu 9000";

    [Fact]
    public async Task Exported_files_give_a_default_cluster_the_configs_of_up_and_all_is_readable_without_a_spec()
    {
        await using var user = await TalosctlUser.StartAsync();
        await user.CreateClusterAsync();
        await user.RunAsync($"kubectl wait --for=condition=Ready nodes --all --timeout=5m; slipway import {Choices} --dir ../imported");

        await user.RunAsync($"slipway export {Choices} > commands.sh");
        // The second run must not append the patches' lists again.
        await user.RunAsync("bash commands.sh; bash exported/apply.sh; kubectl -n kube-system rollout status deployment/hubble-relay");

        var verified = await user.RunAsync("slipway verify");
        Assert.Matches("The XDP program handles packets +passed", verified);
        Assert.Matches("No iptables rules for Services or NAT +passed", verified);
        Assert.Contains("needs a spec", verified, StringComparison.Ordinal);
        await AssertConfigsAreThoseOfUpAsync(user, "../imported/cluster.yaml");
        await AssertNoSecretIsExportedAsync(user, "../imported/secrets.yaml");
        await AssertReadableAsync(user);
    }

    [Fact]
    public async Task An_exported_spec_builds_its_cluster_from_blank_machines()
    {
        await using var user = await TalosctlUser.StartAsync();
        await user.RunAsync(
            $"mkdir ../spec; slipway init --offline --nodes {user.ControlPlane},{user.Worker} {Choices} > ../spec/cluster.yaml; "
                + "sed -i 's#example/slipway-xdp##' ../spec/cluster.yaml"
        );

        await user.RunAsync("slipway export -f ../spec/cluster.yaml; bash exported/apply.sh");

        await user.RunAsync("mkdir ../own; cp exported/generated/*/talosconfig exported/generated/kubeconfig ../own");
        await user.RunAsync("kubectl -n kube-system rollout status deployment/hubble-relay");
        Assert.Matches("The XDP program handles packets +passed", await user.RunAsync("slipway verify"));
        await AssertConfigsAreThoseOfUpAsync(user, "../spec/cluster.yaml");
        await AssertNoSecretIsExportedAsync(user, "../spec/secrets.yaml");
    }

    [Fact]
    public async Task Doctor_names_a_missing_CNI_and_a_node_of_another_system_is_left_alone()
    {
        await using var user = await TalosctlUser.StartAsync();
        await user.CreateClusterAsync("--config-patch 'cluster: {network: {cni: {name: none}}, proxy: {disabled: true}}'");

        var doctor = await user.RunAsync($"slipway doctor -n {user.Worker} --brief || test $? = 4");

        Assert.Contains("no CNI", doctor, StringComparison.Ordinal);
        Assert.DoesNotContain("kubelet restart", doctor, StringComparison.Ordinal);
        var name = Regex.Match(doctor, @"spec\.nodeName=([^']+)").Groups[1].Value;
        await user.RunAsync($"kubectl get node {name}");

        const string Status =
            """{"status": {"addresses": [{"type": "InternalIP", "address": "127.0.0.90"}], "nodeInfo": {"osImage": "Ubuntu"}}}""";
        var said = await user.RunAsync(
            $$"""
            echo '{apiVersion: v1, kind: Node, metadata: {name: gpu1} }' | kubectl create --validate=false -f -
            kubectl patch node gpu1 --subresource=status --type=merge -p '{{Status}}'
            slipway import
            slipway plan
            """
        );
        Assert.Contains("gpu1 does not run Talos", said, StringComparison.Ordinal);
        Assert.DoesNotContain("node remove", said, StringComparison.Ordinal);

        await user.RunAsync("sed -i 's/^policies:/&\\n  hostFirewall: true/' cluster.yaml; slipway up --yes");
        var config = await user.RunAsync($"talosctl -n {user.Worker} get machineconfig -o yaml");
        Assert.Contains("127.0.0.90/32", config, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rules_of_a_flannel_that_was_deleted_by_hand_fail_verify_until_the_nodes_have_rebooted()
    {
        await using var user = await TalosctlUser.StartAsync();
        await user.CreateClusterAsync();
        await user.RunAsync("kubectl wait --for=condition=Ready nodes --all --timeout=5m; slipway export");

        // Only the commands up to Cilium's installation.
        await user.RunAsync("{ sed '/rollout status/q' exported/apply.sh; echo ')'; } | bash");

        var failed = await user.RunAsync("slipway verify || test $? = 4");
        Assert.Contains("nftables has NAT chains in kube-proxy", failed, StringComparison.Ordinal);
        Assert.Contains("flannel leaves its rules behind", failed, StringComparison.Ordinal);
        Assert.DoesNotContain("cilium.masquerade to", failed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_check_command_runs_before_flannel_is_deleted_and_not_during_the_outage()
    {
        await using var user = await TalosctlUser.StartAsync();
        await user.CreateClusterAsync();
        await user.RunAsync("kubectl wait --for=condition=Ready nodes --all --timeout=5m; slipway import");
        const string Up = "slipway up --yes --allow-pod-network-outage --check-command check --check-timeout 3s";
        const string FindFlannel = "kubectl -n kube-system get daemonset kube-flannel";

        await user.RunAsync($"printf '#!/bin/sh\\nexit 1' > check; chmod +x check; {Up} || test $? = 6");
        await user.RunAsync(FindFlannel);

        var said = await user.RunAsync($"printf '#!/bin/sh\\n{FindFlannel}' > check; {Up}");
        Assert.Contains("skipping the check command", said, StringComparison.Ordinal);
        Assert.Equal(
            "agents and operator are ready",
            Regex.Matches(said[said.IndexOf("==>")..], "agents and operator are ready|: cordon")[0].Value
        );
        Assert.Contains("previous pod network stays replaced", await user.RunAsync("slipway rollback --dry-run || true"));
    }

    private static async Task AssertConfigsAreThoseOfUpAsync(TalosctlUser user, string spec)
    {
        foreach (var node in new[] { user.ControlPlane, user.Worker })
        {
            await user.RunAsync(
                $"""
                slipway config render -f {spec} --node {node} --show-secrets > ../wanted.yaml
                talosctl -n {node} get machineconfig v1alpha1 -o yaml | slipway config diff ../wanted.yaml -
                """
            );
        }
    }

    private static async Task AssertNoSecretIsExportedAsync(TalosctlUser user, string secrets)
    {
        var values = Regex.Matches(
            await File.ReadAllTextAsync(Path.Combine(user.Home, secrets), TestContext.Current.CancellationToken),
            @": ""?(\S{16,64})"
        );
        var files = await user.RunAsync("find exported -path exported/generated -prune -o -type f -exec cat {} +");
        Assert.NotEmpty(values);
        Assert.All(values, value => Assert.DoesNotContain(value.Groups[1].Value, files, StringComparison.Ordinal));
    }

    private static async Task AssertReadableAsync(TalosctlUser user)
    {
        (string Command, string Expected)[] commands =
        [
            ("nodes", $"(?s){user.ControlPlane} +controlplane.*{user.Worker} +worker"),
            ($"nodes --talosconfig ../own/talosconfig --context own -n {user.Worker}", $@"\A(?s)(?!.*controlplane).*{user.Worker}"),
            ("versions", @"(?s)v1\.33\.5.*Next step: upgrade "),
            ("etcd status", "etcd has a quorum"),
            ("etcd snapshot ../etcd.db", "checksum verified"),
            ("xdp status", "protecting"),
            ("xdp top --count 1", "guard"),
            ("xdp report || test $? = 1", "observed"),
            ("doctor network --brief", "checks passed"),
            ("flows", "no spec"),
            ("support --to ../support.tar.gz", "keys and tokens are masked"),
        ];
        foreach (var (command, expected) in commands)
        {
            Assert.Matches(expected, await user.RunAsync($"slipway {command}"));
        }

        Assert.False(Directory.Exists(Path.Combine(user.Home, ".slipway")));
        user.Lab.Host.Machines[1].PowerCut(TimeSpan.FromDays(100));
        Assert.Contains(user.Worker, await user.RunAsync("slipway nodes || test $? = 5"), StringComparison.Ordinal);
        Assert.Contains("nothing was exported", await user.RunAsync("slipway export --dir again || test $? = 5"), StringComparison.Ordinal);
    }
}
