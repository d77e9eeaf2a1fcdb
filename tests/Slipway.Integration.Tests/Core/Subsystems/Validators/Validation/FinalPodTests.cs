using System.Diagnostics;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Validation;

public sealed class FinalPodTests
{
    private const string Key = "Vote111111111111111111111111111111111111111";

    private const string ShortKey = "Vote1111111111111111111111111111111111111";

    private const string OfTestnet = "5D1fNXzvv5NjV1ysLjirC4WY92RNsVH18vjmcszZd8on";

    private const string Spec = $$"""
        name: prod
        endpoint: https://198.18.0.11:6443
        talos: {version: v1.14.0}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8900-8930}
        profiles: {agave: {client: agave-xdp, cpus: {housekeeping: 0-7, workload: 8-63, wholeCores: true} } }
        nodes:
          - {name: cp1, address: 198.18.0.11, role: controlplane, install: {serial: S1} }
          - {name: w1, address: 198.18.0.21, role: worker, profile: agave, install: {serial: S2},
             disks: {ledger: {serial: L1}, accounts: {serial: A1} },
             interface: {name: eth0, addresses: [198.18.0.21/24], gateway: 198.18.0.1} }
          - {name: w2, address: 198.18.0.22, role: worker, profile: agave, install: {serial: S3},
             disks: {ledger: {serial: L2}, accounts: {serial: A2} },
             interface: {name: eth1, addresses: [198.18.0.22/24], gateway: 198.18.0.1} }
        validators:
          - name: main
            cluster: mainnet-beta
            voteAccount: {{Key}}
            knownValidators: [{{Key}}]
            nodes: [w1, w2]
        """;

    private const string Restart = $"--wait-for-supermajority 7 --expected-shred-version 9 --expected-bank-hash {Key}";
    private const string Agave = "image: r.example/agave:v4.5.0\n";

    private const string Jito = "image: r.example/jito:v4.5.0\n";

    [Theory]
    [InlineData("#!/bin/bash\nset -eu\nexec agave-validator \\\n  --a 1 \\\n  --b=x#y \"$@\" # it's all")]
    [InlineData("""agave-validator --a 'b  $c' "d \" \$ \e" f\ g '' h"i"'j'""")]
    [InlineData("A='--a 1'; B=\nexport C=\"$A 2\"\nD=1 agave-validator $A $B \"$B\" x${A}y \"$C\"")]
    public async Task A_start_script_gives_the_words_that_a_shell_gives(string script)
    {
        var printing = script.Replace("agave-validator", @"printf '%s\n'", StringComparison.Ordinal);
        var shell = await Process.RunAndCaptureTextAsync("sh", ["-c", printing], TestContext.Current.CancellationToken);
        var expected = shell.StandardOutput;

        Assert.Equal(expected.Split('\n')[..^1], ListWritten(Build(Agave + $"arguments: |\n{script}".ReplaceLineEndings("\n  "))));
    }

    [Theory]
    [InlineData("arguments: --a 1 \\\n  --b", "--a,1,--b")]
    [InlineData("arguments: |\n  $ agave-validator --a 1 \\ \n  # --c \\\n  --b \\", "--a,1,--b")]
    [InlineData("arguments: ExecStart=/opt/bin/agave-validator --a", "--a")]
    [InlineData("arguments: [--a 1, --b=c d, $$X, $Y]\nvariables: {X: 1}", "--a,1,--b=c d,$$X,$Y")]
    [InlineData("arguments: [--a, $X, '${X}b', $(X)]\nvariables: {X: 1 2}", "--a,1 2,1 2b,1 2")]
    [InlineData(
        "arguments: --a $X\nvariables: {X: 1}\npatch: {spec: {containers: [{name: validator, env: [{name: X, value: b}]}]}}",
        "--a,b"
    )]
    [InlineData("arguments: -n a -n b --c\nnodeArguments: {w1: --entrypoint=d, w2: --e}", "--c,--entrypoint=d")]
    [InlineData("arguments: |\n  R=a\n  U=$R.example\n  --a $U\nnodeArguments: {w1: export R=b}", "--a,b.example")]
    [InlineData("arguments: |\n  R=a\n  --a $R\nnodeArguments: {w2: export R=b}", "--a,a")]
    [InlineData("arguments: --a $R\nnodeArguments: {w1: Environment=R=b}", "--a,b")]
    [InlineData("arguments: export N=4; --a $N", "--a,4")]
    [InlineData("arguments:\n- agave-validator \\\n- --a=8 \\\n- --b=\"c d\" \\\n- --e\\\n- --f='g'", "--a=8,--b=c d,--e,--f=g")]
    [InlineData("arguments:\n- --a=1 --b=2\n- --c=d e\n- --f={\"g\":1}\n- --h=i\\j", "--a=1,--b=2,--c=d e,--f={\"g\":1},--h=i\\j")]
    public void Arguments_are_read_as_people_have_them(string keys, string expected) =>
        Assert.Equal(expected.Split(','), ListWritten(Build(Agave + keys)));

    [Theory]
    [InlineData(Agave + "arguments: |\n  --rpc-threads 8 \\\n  --identity /keys/other.json", "error: .* only the holder")]
    [InlineData(Agave + "arguments:\n- --rpc-threads=8\n- --authorized-voter=/home/sol/a.json", "error: .* Secret main-keys")]
    [InlineData(Agave + "arguments: |\n  A=1\n  mkdir x", "error: .* another command")]
    [InlineData(Agave + "arguments: --rpc-threads $(nproc --all)", "error: .* needs a shell")]
    [InlineData(Agave + "arguments: --log - > log", "error: .* needs a shell")]
    [InlineData(Agave + "arguments: --log \"-", "error: .* not closed")]
    [InlineData(Agave + "arguments: '--private-rpc # --log -'", "error: .* would hide options")]
    [InlineData(Agave + "arguments: --rpc-threads $N", "error: .* N, which nothing sets")]
    [InlineData(Agave + "arguments: [--rpc-threads, $N]", "warning: .* N, which nothing sets")]
    [InlineData(Agave + "variables: {P: 9000}\narguments: --rpc-port $P", "error: .* '9000' is not the port")]
    [InlineData(Agave + "arguments: --bind-address 198.18.0.21", "warning: .* nodeArguments")]
    [InlineData(Agave + "nodeArguments:\n  w2: --public-tpu-address 198.18.0.21:8905", "warning: .* address of w1")]
    [InlineData(Agave + "nodeArguments:\n  w2: --bind-address 198.18.0.99", "warning: .* on no link")]
    [InlineData(Agave + "nodeArguments: {cp1: --private-rpc}", "error: .* w1 or w2")]
    [InlineData(Agave + "arguments: --xdp-interface eth0", @"warning: .* \(w2\); expected eth1")]
    [InlineData(Agave + "arguments: --xdp-interface eth9", "warning: .* no link")]
    [InlineData(Agave + "arguments: --gossip-port 8900", "warning: .* websocket")]
    [InlineData(Agave + $"arguments: --expected-bank-hash {ShortKey}", "error: .* 32 bytes")]
    [InlineData(Agave + $"arguments: --known-validator {Key}1", "error: .* 32 bytes")]
    [InlineData(Agave + "arguments: --expected-shred-version 65536", "error: .* 65535")]
    [InlineData(Agave + $"arguments: {Restart} --no-snapshot-fetch", "warning: .* --no-genesis-fetch")]
    [InlineData(Agave + "arguments: --hard-fork 1,000", "error: .* a slot")]
    [InlineData(Agave + "arguments: --geyser-plugin-config /data/ledger/a.json", "warning: .* noexec")]
    [InlineData(Agave + "failover: non", "error: .* off, report or on$")]
    [InlineData(Agave + "nodeArguments: {w1: --gossip-host 198.18.0.21}", "error: .* removed in Agave 4.0")]
    [InlineData(Agave + $"arguments: --known-validator {OfTestnet}", "warning: .* belongs to testnet")]
    [InlineData(Agave + "arguments: |\n  N=8\n  --rpc-threads $N\nnodeArguments: {w2: N=4}", "warning: .* export N=")]
    [InlineData(Agave + "arguments: |\n  --authorized-voter /home/sol/voter.json", "error: .* add any other file to the Secret")]
    [InlineData(Agave + "arguments: |\n  N=8\n  --rpc-threads $N\nvariables: {N: 4}", "warning: .* sets N too")]
    [InlineData(Agave + "nodeArguments: {w2: RUST_LOG=debug}", "warning: .* not exported")]
    [InlineData(Agave + $"arguments: agave-validator --vote-account {OfTestnet}", "error: .* under voteAccount")]
    [InlineData(Agave + "arguments: agave-validator --dynamic-port-range 8000-8020", "error: .* within policies.gossip")]
    [InlineData(Agave + "arguments: agave-validator --authorized-voter /keys/a --authorized-voter b", "error: .* Secret main-keys")]
    [InlineData(Agave + "arguments: [--ledger, /mnt/ledger]", "error: .* on no data disk")]
    [InlineData(Agave + "identity: id.json", "error: .* belongs in a Secret")]
    [InlineData(
        Agave + "patch:\n  spec:\n    containers:\n    - {name: validator, volumeMounts: [{name: a, mountPath: /a}]}",
        "no volume 'a'"
    )]
    [InlineData(Agave + "patch: {spec: {initContainers: [{name: a, image: a, resources: {limits: {cpu: 4, memory: 1Gi}}}]}}", "SMTAlign")]
    [InlineData(Jito + "arguments: --bam-url bam.example", "warning: .* without --commission-bps;")]
    [InlineData(Jito + "arguments: --commission-bps 8%", "error: .* basis points")]
    [InlineData(Jito + "arguments: --commission-bps 0 --bam-ulr a", "did you mean --bam-url")]
    [InlineData(Jito + "arguments: --commission-bps 0 --bam-url http://ny.testnet.bam.jito.wtf", "belongs to testnet")]
    [InlineData(Jito + "arguments: --commission-bps 0 --shred-receiver-address 192.0.2.1", "HOST:PORT")]
    public void A_mistake_is_reported_once_at_its_own_line(string keys, string pattern)
    {
        var finding = Assert.Single(Check(With(keys)));

        Assert.Matches(pattern, finding.ToString());
        Assert.Equal(With(keys).Split('\n').Length, finding.Line);
    }

    [Theory]
    [InlineData($"arguments: {Restart} --hard-fork 7 --no-snapshot-fetch --no-genesis-fetch")]
    [InlineData("nodeArguments: {w1: --bind-address 198.18.0.21, w2: --bind-address 198.18.0.22}")]
    [InlineData(
        """
            arguments: --geyser-plugin-config /a/a.json --log /a/log --bind-address $(IP)
            patch:
              spec:
                volumes: [{name: a, emptyDir: {}}]
                containers:
                  - name: validator
                    volumeMounts: [{name: a, mountPath: /a}]
                    env: [{name: IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}]
            """
    )]
    public void A_pod_that_works_has_no_findings(string keys) => Assert.Empty(Check(With(Agave + keys)));

    [Theory]
    [InlineData("containers: [{name: validator, resources: null}]", 54)]
    [InlineData("containers: [{name: validator, resources: {requests: {memory: 1Gi}, limits: {cpu: 40500m}}}]", 40)]
    [InlineData("containers: [{name: a, image: a, resources: {requests: {cpu: 100m}, limits: {cpu: 200m, memory: 1Gi}}}]", 54)]
    [InlineData("initContainers: [{name: check-disks, resources: {limits: {memory: null}}}]", 54)]
    [InlineData("resources: {limits: {cpu: 55}}", 54)]
    public void No_patch_costs_the_validator_its_own_CPUs(string patch, int cpus)
    {
        var keys = Agave + $$"""patch: {spec: { {{patch}} } }""";
        var pod = Build(keys);

        Assert.Equal($"{cpus}", pod.Container.FieldText("resources", "limits", "cpu"));
        Assert.Null(pod.Content["resources"]);
        foreach (var resources in PodJson.ListContainers(pod.Content).Select(container => container["resources"]))
        {
            Assert.Equal(["cpu", "memory"], resources.FieldKeys("limits").Order());
            Assert.All(resources.FieldKeys("requests"), name =>
                Assert.Equal(resources.FieldText("limits", name), resources.FieldText("requests", name))
            );
        }

        Assert.Contains("its own CPUs", Assert.Single(Check(With(keys))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("no", "Off")]
    [InlineData("False", "Off")]
    [InlineData("true", "On")]
    [InlineData("ON", "On")]
    [InlineData("Report", "Report")]
    public void Failover_takes_any_letter_case_and_the_words_for_true_and_false(string typed, string meant) =>
        Assert.Equal(meant, $"{Build(Agave + $"failover: {typed}").Validator!.Failover}");

    [Theory]
    [InlineData($"voteAccount: {Key}", $"voteAccount: {ShortKey}", "error: .*voteAccount.* 32 bytes")]
    [InlineData($"[{Key}]", $"[{OfTestnet}, dv1ZAGvdsz5hHLwWXsVnM94hWf1pjbKVau1QVkaMJ92]", "error: .* knownValidators: .7Np41")]
    public void Keys_with_which_no_client_starts_are_refused(string right, string wrong, string pattern) =>
        Assert.Matches(pattern, $"{Assert.Single(Check(With(Agave).Replace(right, wrong, StringComparison.Ordinal)))}");

    [Fact]
    public void Jitos_build_keeps_an_option_that_Agave_has_removed() =>
        Assert.Empty(Check(With(Jito + "arguments: --commission-bps 0\nnodeArguments: {w1: --gossip-host 198.18.0.21}")));

    [Fact]
    public void A_pasted_script_loses_the_options_of_its_old_machine_with_one_note()
    {
        const string Keys = """
            arguments: |
              exec agave-validator -i ~/id.json --vote-account vote.json --authorized-voter ~/id.json \
                --ledger $HOME/ledger --accounts /data/accounts/a --log=/var/log/sol --dynamic-port-range 8900-8920 --rpc-port 8899
            """;

        Assert.Equal(["--accounts", "/data/accounts/a", "--rpc-port", "8899"], ListWritten(Build(Agave + Keys)));
        Assert.Matches(
            "warning: .* --identity, --vote-account, --authorized-voter, --ledger, --log, --dynamic-port-range;",
            $"{Assert.Single(Check(With(Agave + Keys)))}"
        );
    }

    [Fact]
    public void Kubelet_fills_in_a_variable_of_a_Secret_which_must_have_it()
    {
        var pod = Build(Agave + "variablesFrom: [feed]\narguments: ['--a=${TOKEN}/pa$word']");

        Assert.Contains("--a=$(TOKEN)/pa$$word", pod.Container.FieldItems("args").Select(argument => $"{argument}"));
        Assert.Contains(PodReference.ListVariables(pod.Content, "validators"), needed => needed is { Id.Name: "feed", Key: "TOKEN" });
    }

    [Fact]
    public void A_plan_masks_an_exported_variable_also_in_an_argument()
    {
        var next = Build(Agave + "arguments: |\n  export PATH=/opt:$PATH TOKEN=hunter2\n  agave-validator --a $TOKEN");

        var changes = ValidatorSettings.Compare(Build(Agave).Content.Parent, next.Content.Parent!);

        Assert.Equal([("arguments.--a", "***"), ("variables.TOKEN", "***")], changes.Select(change => (change.Path, change.After!)));
    }

    [Theory]
    [InlineData("cluster: mainnet", "mainnet")]
    [InlineData("cluster: testnet", "testnet")]
    [InlineData("cluster: devnet", "devnet")]
    [InlineData("arguments: --entrypoint entrypoint.testnet.solana.com:8001", "testnet")]
    [InlineData("arguments: --entrypoint 10.0.0.9:8001", null)]
    [InlineData("cluster: mainnet\n    knownValidators: []", null)]
    [InlineData($"cluster: mainnet\n    arguments: --trusted-validator {Key}", null)]
    [InlineData($"cluster: mainnet\n    arguments: --expected-genesis-hash {Key}", null)]
    public void Omitted_known_validators_are_those_of_the_public_cluster(string keys, string? cluster)
    {
        var text = With(Agave)
            .Replace($"knownValidators: [{Key}]", "", StringComparison.Ordinal)
            .Replace("cluster: mainnet-beta", keys, StringComparison.Ordinal);
        var spec = SpecReader.Read("cluster.yaml", text).Spec!;

        var added = FinalPod
            .Build(spec, spec.Nodes[1], spec.Validators[0])
            .CommandLine.Where(word => word.StartsWith("--known-validator=", StringComparison.Ordinal));

        Assert.Equal(cluster is null ? [] : PublicCluster.Find(cluster)!.KnownValidators, added.Select(word => word.Split('=')[1]));
    }

    [Fact]
    public void The_warning_about_snapshots_from_anybody_has_the_line_that_ends_it()
    {
        const string Known = $"knownValidators: [{Key}]";

        var hint = Assert.Single(Check(With(Agave).Replace(Known, "knownValidators: []", StringComparison.Ordinal))).Hint!;

        Assert.Empty(Check(With(Agave).Replace(Known, hint.Split(" add ")[1], StringComparison.Ordinal)));
        Assert.All(
            PublicCluster.All.SelectMany(cluster => cluster.KnownValidators.Concat(TipOptions.ListKeys(cluster).Select(one => one.Key))),
            key => Assert.True(SolanaKey.IsValid(key), key)
        );
    }

    [Fact]
    public async Task A_command_prints_a_nodes_command_line()
    {
        using var folder = new CommandFolder(With(Jito + "arguments: --commission-bps 800 --bam-url a\nnodeArguments: {w2: --bam-url b}"));

        var run = await folder.Run("validator", "arguments", "w2");

        Assert.Matches(
            $"(?s)^# main on w2.*--gossip-port=8901 .*800 .\n  --bam-url b .*--tip-payment-program-pubkey=T1py.*--known-validator={Key}",
            run.Out
        );
    }

    private static string With(string keys) => Spec + $"\n{keys}".ReplaceLineEndings("\n    ");

    private static IEnumerable<string> ListWritten(FinalPod pod) => pod.Origins.Where(one => one.Word is not null).Select(one => one.Text);

    private static FinalPod Build(string keys)
    {
        var (spec, findings) = SpecReader.Read("cluster.yaml", With(keys));
        Assert.True(spec is not null, string.Join('\n', findings));
        return FinalPod.Build(spec, spec.Nodes[1], spec.Validators[0]);
    }

    private static IEnumerable<Diagnostic> Check(string text)
    {
        var read = SpecReader.ReadForValidation("cluster.yaml", text);
        return read.HasErrors
            ? read.Findings.Where(one => one.Severity == Severity.Error)
            : SpecValidatorFindings.Check(read.Spec!, "cluster.yaml");
    }
}
