using System.Diagnostics;
using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Validation;

public sealed class SpecValidatorTests
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    private const string Spec = $$"""
        name: prod
        endpoint: https://198.18.0.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 198.18.0.11, role: controlplane, install: {serial: S1} }
          - {name: w1, address: 198.18.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: S3} } }
          - {name: w2, address: 198.18.0.22, role: worker, profile: agave, install: {serial: S4}, disks: {ledger: {serial: S5} } }
        validators:
          - name: main
            image: registry.example/agave:v4.5.0
            cluster: mainnet
            voteAccount: {{Account}}
            nodes: [w1, w2]

        """;

    [Theory]
    [InlineData("nodes: [w1, w2]", "nodes: [w1, w3]", "there is no node 'w3'")]
    [InlineData("nodes: [w1, w2]", "nodes: [w1, w1]", "this node already has a validator")]
    [InlineData("nodes: [w1, w2]", "nodes: [cp1]", "cp1 is not for a validator")]
    [InlineData($"voteAccount: {Account}", "memory: 8Gi", "does not vote cannot have a spare")]
    [InlineData(Account, "vote.json", "solana-keygen pubkey")]
    [InlineData("cluster: mainnet", "arguments: [--identity=/keys/other.json]", "only the holder starts with it")]
    [InlineData("cluster: mainnet", "arguments: [--tower, /data/ledger/tower]", "from where a switch copies it")]
    [InlineData("cluster: mainnet", "arguments: [--log=/tmp/log]", "validators.main.arguments")]
    [InlineData("nodes: [w1, w2]", "nodes: [w1]\n  - {name: b, image: 'a.example/b:v4.5.0', secret: main-keys, nodes: [w2]}", "identity")]
    [InlineData("nodes: [w1, w2]", "nodes: [w1]\n    arguments: [-n, 'entrypoint.testnet.solana.com:8001']", "belongs to testnet")]
    [InlineData("cluster: mainnet", "arguments: [--require-tower]", "a spare would not start")]
    [InlineData("cluster: mainnet", "patch: {spec: {tolerattions: []}}", "has no field spec.tolerattions")]
    [InlineData("cluster: mainnet", "patch: {spec: {containers: [{name: validater}]}}", "has no image")]
    [InlineData("cluster: mainnet", "patch: {containers: []}", "no part of a pod")]
    [InlineData("cluster: mainnet", "patch: {spec: {containers: [{name: validator, command: [sh]}]}}", "command cannot be patched")]
    [InlineData("cluster: mainnet", "patch: {spec: {containers: null}}", "no list of items with a name")]
    [InlineData("cluster: mainnet", "patch: {spec: {containers: [{name: exporter, image: x}]}}", "has no limits")]
    [InlineData("name: main", "name: 1st\n    rpcService: true", "Kubernetes refuses a Service named 1st-rpc")]
    [InlineData("validators:", "profiles: {agave: {cpus: {housekeeping: '0', workload: 1-8, forOtherPods: 7}}}\nvalidators:", "at most 6")]
    public async Task What_could_not_run_or_would_start_the_identity_unasked_is_refused(string from, string to, string message)
    {
        using var folder = new CommandFolder(Spec.Replace(from, to, StringComparison.Ordinal));

        var run = await folder.Run("validate");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("w1", "holder 5 x", "5", true)]
    [InlineData("w1", "holder 5 x", "6", false)]
    [InlineData("w1", "released 5 x", "5", false)]
    [InlineData("w1", "holder", "1", false)]
    [InlineData("w1", "holder 5 x", "", false)]
    [InlineData("w1", "holder 5 x", "0", false)]
    [InlineData("w1", "holder 7 x", "junk", true)]
    [InlineData("w2", "holder 5 x", "5", false)]
    public async Task A_pod_starts_with_the_staked_key_only_by_a_record_of_its_own_that_is_not_revoked(
        string writer,
        string record,
        string term,
        bool isHolder
    )
    {
        using var folder = new CommandFolder("");
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, $"slipway-holder-{writer}-{Account}"),
            record,
            TestContext.Current.CancellationToken
        );
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "term"), term, TestContext.Current.CancellationToken);
        var script = $"{PodJson.FindContainer(Template(Spec)["spec"])!["command"]![2]}"
            .Replace(ValidatorScripts.Start, """echo "$3" """, StringComparison.Ordinal)
            // The term arrives while the pod waits for one.
            .Replace("sleep 1", "echo 7 >term", StringComparison.Ordinal)
            .Replace("/holder/", "", StringComparison.Ordinal)
            .Replace("solana-keygen", """echo key >"$unstaked.new" && true""", StringComparison.Ordinal);
        var start = new ProcessStartInfo("sh", ["-c", script, "start", ".", "", HolderScripts.Identity])
        {
            WorkingDirectory = folder.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);

        Assert.EndsWith(isHolder ? "--identity=/keys/identity.json\n" : "-unstaked.json\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_cluster_gives_entrypoints_and_genesis_hash_and_the_users_own_win()
    {
        Assert.Equal(5, Options(Spec).Count(option => option.Name == "--entrypoint"));
        Assert.Contains(Options(Spec), option => option is { Name: "--expected-genesis-hash", Value: ['5', 'e', ..] });
        Assert.Equal(
            "own:8001",
            Assert.Single(Options(Spec + "    arguments: [-n, 'own:8001']"), option => option.Name == "--entrypoint").Value
        );

        static IReadOnlyList<AgaveOption> Options(string text) => PodJson.ReadOptions(Template(text)["spec"]);
    }

    [Theory]
    [InlineData("forOtherPods: 0", 54)]
    [InlineData("forOtherPods: 8", 46)]
    [InlineData("forOtherPods: 7, wholeCores: true", 46)]
    public void The_validator_leaves_CPUs_to_other_pods(string keys, int expected)
    {
        var pod = Template(Spec + $$"""profiles: {agave: {cpus: {housekeeping: 0-7, workload: 8-63, {{keys}} } } }""")["spec"];

        Assert.Equal(expected, (int)PodJson.FindContainer(pod)!["resources"]!["limits"]!["cpu"]!);
    }

    [Fact]
    public async Task A_Service_in_front_of_an_RPC_on_loopback_gets_a_warning()
    {
        using var folder = new CommandFolder(
            Spec.Replace("8030}", "8030, hostFirewall: false}", StringComparison.Ordinal) + "    rpcService: true"
        );

        Assert.Contains("connections to its Service are refused", (await folder.Run("validate")).Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[w1]", "on", true)]
    [InlineData("[w1]", "report", true)]
    [InlineData("[w1]", "off", false)]
    [InlineData("[w1, w2]", "on", false)]
    public async Task A_failover_without_a_spare_gets_a_warning(string nodes, string mode, bool warns)
    {
        using var folder = new CommandFolder(Spec.Replace("[w1, w2]", nodes, StringComparison.Ordinal) + $"    failover: {mode}");

        var run = await folder.Run("validate");

        Assert.Equal((0, warns), (run.ExitCode, run.Error.Contains("no node can take over", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_patch_adds_to_the_pod_and_keeps_what_is_there()
    {
        const string Patch = """
                patch:
                  spec:
                    tolerations: [{key: gpu, operator: Exists}]
                    volumes: [{name: geyser, configMap: {name: geyser}}]
                    containers: [{name: validator, volumeMounts: [{name: geyser, mountPath: /geyser}]}]
            """;

        var pod = Template(Spec + Patch)["spec"]!;

        Assert.True(PodJson.ObeysRecord(pod));
        Assert.Equal(3, pod["tolerations"]!.AsArray().Count);
        Assert.Equal(["keys", "ledger", "holder", "geyser"], pod["volumes"]!.AsArray().Select(volume => $"{volume!["name"]}"));
        Assert.Equal(4, PodJson.FindContainer(pod)!["volumeMounts"]!.AsArray().Count);
    }

    [Fact]
    public void A_change_is_shown_in_the_words_of_the_spec_and_without_secrets()
    {
        var next =
            Spec.Replace("v4.5.0", "v4.5.1", StringComparison.Ordinal)
            + "    arguments: [--rpc-threads, 8, '--block-engine-url=https://x?key=hunter2']\n    variables: {TOKEN: hunter2}";

        var changes = ValidatorSettings.Compare(Template(Spec), Template(next));

        Assert.Equal(
            [
                ("image", "registry.example/agave:v4.5.1"),
                ("arguments.--rpc-threads", "8"),
                ("arguments.--block-engine-url", "***"),
                ("variables.TOKEN", "***"),
            ],
            changes.Select(change => (change.Path, change.After!))
        );
    }

    [Theory]
    [InlineData("containers: [{name: validator, resources: {limits: {cpu: 46}}}]", "cpus: 54 -> 46")]
    [InlineData(
        "containers: [{name: validator, readinessProbe: {periodSeconds: 5}}]",
        "pod.containers.validator.readinessProbe.periodSeconds: 10 -> 5"
    )]
    [InlineData(
        "containers: [{name: validator, imagePullPolicy: Always}]",
        "pod.containers.validator.imagePullPolicy: IfNotPresent -> Always"
    )]
    [InlineData("tolerations: [{key: gpu, value: a, effect: NoSchedule}]", "pod.tolerations.gpu:  -> a:NoSchedule")]
    [InlineData("volumes: [{name: geyser, configMap: {name: plugin}}]", "pod.volumes.geyser.configMap.name:  -> plugin")]
    [InlineData(
        "containers: [{name: side, image: 'a:1', args: [hunter2], env: [{name: image, value: hunter2}], future: hunter2}]",
        "pod.containers.side.image:  -> a:1|pod.containers.side.args:  -> ***|pod.containers.side.env.image.value:  -> ***|"
            + "pod.containers.side.future:  -> ***"
    )]
    public void The_rest_of_a_pod_is_shown_by_its_values_without_the_servers_defaults(string patch, string expected)
    {
        var (live, wanted) = (Template(Spec), Template($"{Spec}    patch: {{spec: {{{patch}}}}}"));
        var container = PodJson.FindContainer(live["spec"])!;
        container["resources"]!["limits"]!["cpu"] = "54";
        PodJson.FindContainer(wanted["spec"])!["resources"]!["limits"]!["cpu"] ??= 54;
        (container["imagePullPolicy"], container["readinessProbe"]!["failureThreshold"]) = ("IfNotPresent", 3);
        (live["spec"]!["schedulerName"], live["spec"]!["initContainers"]![0]!["resources"]!["limits"]!["cpu"]) = (
            "default-scheduler",
            "0.5"
        );

        var changes = ValidatorSettings.Compare(live, wanted);

        Assert.Equal(expected.Split('|'), changes.Select(change => $"{change.Path}: {change.Before} -> {change.After}"));
    }

    [Theory]
    [InlineData(786_432, null, "691Gi")]
    [InlineData(785_000, "691Gi", "691Gi")]
    [InlineData(786_432, "230Gi", "691Gi")]
    public void Memory_follows_the_machine_but_not_each_kernel(long machineMib, string? present, string expected) =>
        Assert.Equal(expected, ValidatorMemory.Follow(SpecReader.Read("cluster.yaml", Spec).Spec!.Nodes[1], machineMib, present));

    private static JsonNode Template(string text)
    {
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;
        return new StatefulSetView(ValidatorObjects.StatefulSet(spec, spec.Validators[0], spec.Nodes[1], "230Gi")).Template.Json;
    }
}
