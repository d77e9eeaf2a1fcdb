using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Cluster.Tests;

/// <summary>The README's way from the printed manifest to a running container, and the end of a validator's node.</summary>
[Collection(nameof(RealCluster))]
public sealed class ValidatorTests(RealCluster cluster)
{
    private const string Ready = "condition=Ready";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_validator_starts_with_its_identity_on_CPUs_of_its_own_and_only_its_operator_restarts_it()
    {
        await using var ns = new TestCluster.Scratch(cluster, "validators");
        var manifest = await ManifestAsync(
            "w1",
            "--env",
            "NOTE=$(HOME) $$",
            "--env-from-secret",
            "metrics",
            "--",
            "--limit-ledger-size",
            "50000000",
            "--entrypoint",
            "entrypoint.example:8001"
        );

        Assert.Equal("", await cluster.ApplyAsync(manifest));
        await cluster.WaitAsync(ns.Name, "pod/w1-0", "jsonpath={.status.containerStatuses[0].state.waiting.reason}=PodInitializing");
        await cluster.KubectlAsync("create secret generic metrics -n validators --from-literal=SOLANA_METRICS_CONFIG=db=test");
        await CreateIdentityAsync(manifest);
        await cluster.WaitAsync(ns.Name, "pod/w1-0", Ready);

        var pod = await PodAsync();
        Assert.Equal(("w1", "Guaranteed"), (pod.Text("spec", "nodeName"), pod.Text("status", "qosClass")));
        Assert.Matches(
            @"^NOTE is \$\(HOME\) \$\$, metrics go to db=test\n"
                + @"started with --identity=.* --poh-pinned-cpu-core=\d+ .* --entrypoint entrypoint.example:8001$",
            await cluster.KubectlAsync("logs -n validators w1-0")
        );
        var given = JsonNode.Parse(cluster.ReadOnNode("w1", "/var/lib/kubelet/cpu_manager_state"));
        var cpus = CpuSet.Parse(given.Text("entries", pod.Text("metadata", "uid")!, "validator")!);
        Assert.Equal(58, cpus.Count);
        Assert.Equal(0, cpus.Except(CpuSet.Parse("2-31,34-63")).Count);
        // Without tolerations of its own the API server adds these two with 300 seconds.
        Assert.Equal(
            [("node.kubernetes.io/not-ready", null), ("node.kubernetes.io/unreachable", (long?)null)],
            pod.Items("spec", "tolerations").Select(one => (one.Text("key")!, one.Number("tolerationSeconds"))).Order()
        );

        await cluster.ApplyAsync(await ManifestAsync("w1", "--", "--no-voting"));
        await cluster.WaitAsync(ns.Name, "statefulset/w1", "jsonpath={.status.observedGeneration}=2");
        var unchanged = await PodAsync();
        Assert.Equal(
            (pod.Text("metadata", "uid"), null),
            (unchanged.Text("metadata", "uid"), unchanged.Text("metadata", "deletionTimestamp"))
        );
        var status = (await cluster.MustAsync("validator", "status", "w1")).Out;
        Assert.Matches(@"w1 +ready +caught up +0 +- +99000000", status);
        Assert.Contains("w1: its manifest has changed", status, StringComparison.Ordinal);

        // The pod has ten minutes to end, and a command here has less.
        await cluster.MustAsync("validator", "restart", "w1", "--yes");
        await cluster.WaitAsync(ns.Name, "pod/w1-0", Ready);
        Assert.EndsWith("--no-voting", await cluster.KubectlAsync("logs -n validators w1-0"), StringComparison.Ordinal);
        await cluster.KubectlAsync($"delete -n validators statefulset/w1 --cascade=foreground {TestCluster.Timeout}");

        async Task<JsonNode> PodAsync() => JsonNode.Parse(await cluster.KubectlAsync("get -n validators pod/w1-0 -o json"))!;
    }

    [Fact]
    public async Task A_running_pod_with_its_RPC_on_all_addresses_is_found_after_its_StatefulSet_has_changed()
    {
        await using var ns = new TestCluster.Scratch(cluster, "open-rpc");
        await cluster.ApplyAsync(await ManifestAsync("w1", "--namespace", ns.Name, "--", "--rpc-bind-address", "0.0.0.0"));
        await cluster.KubectlAsync($"wait -n {ns} pod/w1-0 --for=create {TestCluster.Timeout}");
        await cluster.WaitAsync(ns.Name, "pod/w1-0", "condition=PodScheduled");
        await cluster.ApplyAsync(await ManifestAsync("w1", "--namespace", ns.Name, "--", "--rpc-bind-address", "127.0.0.1"));
        var spec = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);
        var open = spec.Replace("policies: {", "policies: {hostFirewall: false, ", StringComparison.Ordinal);
        await File.WriteAllTextAsync(cluster.Folder.At("open.yaml"), open, Cancel);

        var plan = await cluster.SlipwayAsync("plan", "-f", "open.yaml");

        Assert.Contains("the validator's RPC listens on all addresses", plan.Out + plan.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_longest_node_name_and_the_usual_labels_in_validatorPods_give_a_pod()
    {
        await using var ns = new TestCluster.Scratch(cluster, "long-names");
        var name = new string('w', 63);
        var spec = (await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel))
            .Replace("name: w1", $"name: {name}", StringComparison.Ordinal)
            .Replace("policies: {", "policies: {validatorPods: {app.kubernetes.io/name: agave}, ", StringComparison.Ordinal);
        await File.WriteAllTextAsync(cluster.Folder.At("long.yaml"), spec, Cancel);

        await cluster.ApplyAsync(await ManifestAsync(name, "-f", "long.yaml", "--namespace", ns.Name));

        var set = await cluster.KubectlAsync($"get -n {ns} statefulsets -o name");
        await cluster.WaitAsync(ns.Name, set, "jsonpath={.status.replicas}=1");
        Assert.NotEqual("", await cluster.KubectlAsync($"get -n {ns} pods -l app.kubernetes.io/name=agave -o name"));
    }

    [Fact]
    public async Task A_removed_node_takes_its_validator_along_and_a_new_node_of_that_name_starts_none()
    {
        await using var ns = new TestCluster.Scratch(cluster, "leaving");
        var manifest = await ManifestAsync("w2", "--namespace", ns.Name);
        await cluster.ApplyAsync(manifest);
        await CreateIdentityAsync(manifest);
        await cluster.WaitAsync(ns.Name, "pod/w2-0", Ready);
        var spec = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);

        var kept = await cluster.MustAsync("reprovision", "w2", "--no-drain", "--dry-run");
        var removed = await cluster.MustAsync("node", "remove", "w2", "--reboot", "--yes");

        Assert.DoesNotContain("cordon", kept.Out, StringComparison.Ordinal);
        Assert.Contains("the validator of w2 is kept", kept.Out + kept.Error, StringComparison.Ordinal);
        Assert.Contains("delete its validator: StatefulSet/leaving/w2", removed.Out + removed.Error, StringComparison.Ordinal);
        Assert.Equal("node/cp1\nnode/w1", await cluster.KubectlAsync("get nodes -o name"));
        var rest = spec[..spec.IndexOf("- name: w2\n", StringComparison.Ordinal)];
        Assert.Equal(rest, await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel));

        var blank = cluster.Host.Nodes[2];
        var found = await cluster.MustAsync("discover", "10.77.0.0/28", "-o", "json");
        Assert.Contains(blank.MaintenanceFingerprint!, found.Out, StringComparison.Ordinal);
        await cluster.MustAsync("node", "add", $"{blank.Address}", "--profile", "agave");
        // Later tests run a validator here.
        var disks = spec.Split('\n').Last(line => line.StartsWith("  disks:", StringComparison.Ordinal));
        var added = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);
        var profile = added.LastIndexOf("\n  profile: agave", StringComparison.Ordinal);
        Assert.InRange(profile, rest.Length, added.Length);
        await File.WriteAllTextAsync(cluster.Folder.At("cluster.yaml"), added.Insert(profile, $"\n{disks}"), Cancel);
        await cluster.UpAsync();

        Assert.Equal("node/cp1\nnode/w1\nnode/w2", await cluster.KubectlAsync("get nodes -o name"));
        Assert.Equal("secret/w2-keys", await cluster.KubectlAsync($"get -n {ns} statefulsets,secrets,pods -o name"));
    }

    private async Task<string> ManifestAsync(string node, params string[] more) =>
        (await cluster.MustAsync(["validator", "manifest", "--node", node, "--image", TestCluster.Image, .. more])).Out;

    /// <summary>By the command in the manifest's comment.</summary>
    private async Task CreateIdentityAsync(string manifest)
    {
        const string Kubectl = "#   kubectl --kubeconfig KUBECONFIG ";
        await File.WriteAllTextAsync(cluster.Folder.At("identity.json"), "[]", Cancel);
        await cluster.KubectlAsync(
            manifest.Split('\n').Single(line => line.StartsWith($"{Kubectl}create", StringComparison.Ordinal))[Kubectl.Length..]
        );
    }
}
