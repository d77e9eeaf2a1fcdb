using System.Diagnostics;
using System.Runtime.CompilerServices;
using Slipway.Cli;
using Slipway.Core.Cilium;
using Slipway.Core.Ports;

namespace Slipway.Cluster.Tests;

/// <summary>A staked validator and its spare in real pods, with the real scripts around a stand-in for Agave.</summary>
[Collection(nameof(RealCluster))]
[Trait("Runs", "daemons")]
public sealed partial class PairTests(RealCluster cluster)
{
    private const string VoteAccount = "Vote111111111111111111111111111111111111111";

    private const string Variant = "variant.yaml";

    private const string ForJupiter = "forOtherPods: 8, ";

    private const string Pair = $$"""
        validators:
        - name: main
          image: {{TestCluster.Image}}
          cluster: testnet
          voteAccount: {{VoteAccount}}
          namespace: pair
          secret: w1-keys
          nodes: [w1, w2]
          rpcService: true
          patch:
            spec:
              containers:
              - {name: validator, env: [{name: NOTE, value: patched}]}
              - {name: sidecar, image: '{{TestCluster.Image}}', resources: {limits: {cpu: 100m, memory: 64Mi} } }

        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>One story, since each step needs the pods of the one before.</summary>
    [Fact]
    public async Task A_validator_is_taken_over_switched_with_a_kill_at_every_step_upgraded_rescued_and_retired()
    {
        await using var ns = new TestCluster.Scratch(cluster, "pair");
        try
        {
            SetSlotTime();
            await StepAsync(TakeOverAsync);
            await (s_rounds > 0 ? MeasureAsync() : LiveThroughAsync());
            await StepAsync(AwaitReadyPairAsync);
        }
        finally
        {
            var spec = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);
            var rest = spec.Replace(TestCluster.NextImage, TestCluster.Image, StringComparison.Ordinal)
                .Replace(ForJupiter, "", StringComparison.Ordinal)
                .Replace(Pair, "", StringComparison.Ordinal);
            await File.WriteAllTextAsync(cluster.Folder.At("cluster.yaml"), rest, Cancel);
        }

        await StepAsync(RetireAsync);
    }

    private async Task RetireAsync()
    {
        await cluster.MustAsync("validator", "remove", "main", "--yes");
        Assert.Equal("", await cluster.KubectlAsync("get -n pair statefulsets,services -o name"));
        Assert.All(["w1", "w2"], node => Assert.StartsWith("spare ", Record(node), StringComparison.Ordinal));
        Assert.Equal("", Chain("harm"));
    }

    private async Task LiveThroughAsync()
    {
        await StepAsync(WorkOnTheDisksAsync);
        await StepAsync(KillAtEveryStepAsync);
        await StepAsync(RefuseAsync);
        await StepAsync(UpgradeAsync);
        await StepAsync(ServeJupiterAsync);
        await StepAsync(FailOverFromACrashAsync);
        await StepAsync(FailOverFromAFrozenPodOfFormat4Async);
        await StepAsync(FailOverFromAStandingHolderAsync);
        await StepAsync(SpareAVoterBehindADeafKubeletAsync);
        await StepAsync(FailOverFromAStartingHolderAsync);
        await StepAsync(EndASecondHolderAsync);
        await WithDaemonsAsync(FailOverUnattendedAsync);
    }

    /// <summary>Runs a step of the story. A failure names it, and the test's output says how long each step before it took.</summary>
    private static async Task StepAsync(Func<Task> step, [CallerArgumentExpression(nameof(step))] string code = "")
    {
        var (name, time) = (code.Replace("() => ", "", StringComparison.Ordinal), Stopwatch.StartNew());
        try
        {
            await step();
        }
        catch (Exception error) when (!Cancel.IsCancellationRequested)
        {
            throw new InvalidOperationException($"the step {name} failed after {time.Elapsed.TotalSeconds:0} s: {error.Message}", error);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{time.Elapsed.TotalSeconds, 4:0} s  {name}");
        HangWatch.NoteProgress();
    }

    private async Task TakeOverAsync()
    {
        string[] manifest = ["validator", "manifest", "--node", "w1", "--image", TestCluster.Image, "--namespace", "pair"];
        await cluster.ApplyAsync((await cluster.MustAsync([.. manifest, "--", $"--vote-account={VoteAccount}"])).Out);
        await cluster.KubectlAsync($"create secret generic w1-keys -n pair --from-literal=identity.json={Guid.NewGuid()}");
        await cluster.WaitAsync("pair", "pod/w1-0", "condition=Ready");
        var pod = await UidAsync("w1");

        await cluster.ChangeSpecAsync("\nnodes:\n", $"\n{Pair}nodes:\n");
        await cluster.KubectlAsync("create service clusterip main-rpc -n pair --tcp=443");
        Assert.Contains("which Slipway did not create", (await cluster.SlipwayAsync("up", "--yes")).Error, StringComparison.Ordinal);
        await cluster.KubectlAsync("delete service -n pair main-rpc");
        await cluster.UpAsync();
        await cluster.WaitAsync("pair", "pod/w2-0", "condition=Ready");

        Assert.Equal(pod, await UidAsync("w1"));
        Assert.Equal(["w1"], Holders);
        Assert.Contains("NOTE is patched", await cluster.KubectlAsync("logs -n pair w2-0 -c validator"), StringComparison.Ordinal);
        await cluster.MustAsync("plan", "--detailed-exitcode");

        // That pod would start with the staked key after a crash.
        await cluster.MustAsync("validator", "switch", "--yes");
        Assert.Equal(["w2"], Holders);
        await cluster.MustAsync("validator", "switch", "--yes");
        Assert.NotEqual(pod, await UidAsync("w1"));
    }

    /// <summary>A kill before a step finds the pods as one after the step before does, so each odd line stands for both.</summary>
    private async Task KillAtEveryStepAsync()
    {
        var kills = 0;
        for (var line = 3; ; line += 2, kills++)
        {
            var from = Assert.Single(Holders);
            if (!await KillSwitchAsync(line))
            {
                break;
            }

            Assert.InRange(Holders.Count, 0, 1);
            if (Holders.Count == 0 && kills == 1)
            {
                await cluster.MustAsync("validator", "switch", "--to", from, "--yes");
                Assert.Equal([from], Holders);
                Assert.True(await KillSwitchAsync(line));
            }

            await cluster.MustAsync("validator", "switch", "--yes");
            Assert.NotEqual(from, Assert.Single(Holders));
            Assert.Equal("", Chain("harm"));
        }

        Assert.Equal(4, kills);
    }

    private async Task RefuseAsync()
    {
        var holder = Assert.Single(Holders);
        var pods = (await UidAsync("w1"), await UidAsync("w2"));
        await cluster.KubectlAsync($"taint node {holder} by-hand:NoSchedule");
        var reboot = await cluster.SlipwayAsync("reboot", holder, "--yes");
        await cluster.KubectlAsync($"taint node {holder} by-hand-");

        Assert.Contains("does not tolerate the taint by-hand", reboot.Error, StringComparison.Ordinal);
        Assert.Equal(7, reboot.ExitCode);
        await RefuseUpAsync("nodes: [w1, w2]", $"nodes: [{Other(holder)}]", "may be the holder of main");
        await RefuseUpAsync("cpu: 100m", "cpu: 400", "of cpu");
        await RefuseUpAsync("name: sidecar", "name: Side_car", "Kubernetes would refuse its pod");
        Assert.Equal((holder, pods), (Assert.Single(Holders), (await UidAsync("w1"), await UidAsync("w2"))));

        async Task RefuseUpAsync(string from, string to, string reason)
        {
            await WriteVariantAsync(from, to);
            var run = await cluster.SlipwayAsync("up", "-f", Variant, "--yes");
            Assert.True(run.ExitCode == 7 && run.Error.Contains(reason, StringComparison.Ordinal), $"{to}: {run}");
        }
    }

    private async Task UpgradeAsync()
    {
        var (holder, changes) = (Assert.Single(Holders), Chain("holders").Split('\n').Length);
        await cluster.ChangeSpecAsync(TestCluster.Image, TestCluster.NextImage);
        await cluster.ChangeSpecAsync("1.13.9", "1.13.10");
        await cluster.ChangeSpecAsync("wholeCores", $"{ForJupiter}wholeCores");

        var run = await cluster.MustAsync("up", "--yes", "--progress", "plain", "--trial-time", "2s");

        Assert.Contains("has proven the new settings", run.Out + run.Error, StringComparison.Ordinal);
        Assert.Contains("the identity first moves to", run.Out + run.Error, StringComparison.Ordinal);
        var images = await cluster.KubectlAsync("get -n pair pods -o jsonpath={.items[*].spec.containers[0].image}");
        Assert.Equal($"{TestCluster.NextImage} {TestCluster.NextImage}", images);
        Assert.NotEqual(holder, Assert.Single(Holders));
        Assert.Equal(["lets-go", "takes"], Chain("holders").Split('\n').Skip(changes).Select(line => line.Split(' ')[1]));
    }

    /// <summary>Jupiter's objects are those of the example, with the stand-in's image.</summary>
    private async Task ServeJupiterAsync()
    {
        var example = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "jupiter.yaml"), Cancel);
        var patch = YamlValues.ReadAll("jupiter.yaml", example, []).Single()["patches"]!["controlPlane"]![0]!;
        var objects = $"{patch["cluster"]!["inlineManifests"]![0]!["contents"]}";
        try
        {
            await cluster.ApplyAsync(objects.Replace("registry.example/jupiter-swap-api:v6", TestCluster.Image, StringComparison.Ordinal));
            await TestCluster.UntilAsync("Jupiter runs beside a validator", async () =>
                await cluster.KubectlAsync("get -n jupiter pods -o jsonpath={.items[*].status.phase}") == "Running"
            );
            await AwaitEndpointsAsync("w1", "w2");

            var address = await cluster.KubectlAsync("get -n pair service/main-rpc -o jsonpath={.spec.clusterIP}");
            var ask = $@"exec 3<>/dev/tcp/{address}/8899; printf 'POST / HTTP/1.0\r\nContent-Length: 9\r\n\r\ngetHealth' >&3; cat <&3";
            await TestCluster.UntilAsync("the RPC answers Jupiter by its Service", async () =>
                (
                    await cluster.TryKubectlAsync(
                        "",
                        "exec",
                        "-n",
                        "jupiter",
                        "deploy/jupiter-api",
                        "--",
                        "timeout",
                        "10",
                        "bash",
                        "-c",
                        ask
                    )
                ).StandardOutput.Contains("\"ok\"", StringComparison.Ordinal)
            );
        }
        finally
        {
            await cluster.KubectlAsync("delete -n jupiter deployments,replicasets,services,pods --all --force");
        }

        await cluster.KubectlAsync(
            "patch -n pair service/main-rpc -p",
            """{"spec": {"type": "NodePort", "publishNotReadyAddresses": true}}"""
        );
        await cluster.UpAsync();
        Assert.Equal(
            "ClusterIP",
            await cluster.KubectlAsync("get -n pair service/main-rpc -o jsonpath={.spec.type}{.spec.publishNotReadyAddresses}")
        );
    }

    private Task AwaitEndpointsAsync(params string[] nodes) =>
        TestCluster.UntilAsync($"the RPC's Service leads to {string.Join(" and ", nodes)}", async () =>
            (
                await cluster.KubectlAsync(
                    "get -n pair endpointslices -o jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}"
                )
            )
                .Split(' ')
                .Order(StringComparer.Ordinal)
                .SequenceEqual(nodes)
        );

    /// <summary>Writes a changed copy of the spec to <see cref="Variant"/>.</summary>
    private async Task WriteVariantAsync(string from, string to)
    {
        var spec = await File.ReadAllTextAsync(cluster.Folder.At("cluster.yaml"), Cancel);
        Assert.Contains(from, spec, StringComparison.Ordinal);
        await File.WriteAllTextAsync(cluster.Folder.At(Variant), spec.Replace(from, to, StringComparison.Ordinal), Cancel);
    }

    private static string Other(string node) => node == "w1" ? "w2" : "w1";

    private static string[] InLedger(string node, string script) =>
        ["-n", "pair", $"{node}-0", "-c", "validator", "--", "bash", "-c", $"cd /data/ledger; {script}"];

    private Task<string> ExecAsync(string node, string script) => cluster.KubectlAsync("exec", InLedger(node, script));

    private async Task<bool> TryExecAsync(string node, string script) =>
        (await cluster.TryKubectlAsync("", ["exec", .. InLedger(node, script)])).IsSuccess;

    /// <summary>The node that has cast the newest vote.</summary>
    private string Voter => Chain("gossip").Split(' ')[0];

    private string Spare => Other(Voter);

    /// <summary>The nodes whose validator runs with the staked identity.</summary>
    private List<string> Holders => [.. ((string[])["w1", "w2"]).Where(node => Ledger(node, "identity") == Ledger(node, "staked"))];

    private string Record(string node) => Ledger(node, $"slipway-holder-{node}-{VoteAccount}");

    private string Ledger(string node, string file) => File.ReadAllText(cluster.HostOf(node).OnVolume("ledger", file)).Trim();

    private string Chain(string file) => cluster.ReadChain(file).Trim();

    private Task<string> UidAsync(string node) => cluster.KubectlAsync($"get -n pair pod/{node}-0 -o jsonpath={{.metadata.uid}}");

    /// <returns>False when the switch ended before that line of its journal.</returns>
    private async Task<bool> KillSwitchAsync(int line)
    {
        using var output = new StringWriter();
        DyingJournal? journal = null;
        var code = await RunInProcessAsync(
            output,
            file => journal = new DyingJournal(file, line),
            ["validator", "switch", "--yes"],
            Cancel
        );
        Assert.True(code == 0 || journal?.IsDead == true, output.ToString());
        return code != 0;
    }

    private Task<int> RunInProcessAsync(TextWriter output, Func<IJournal, IJournal> journal, string[] args, CancellationToken interrupt)
    {
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = output,
            Error = output,
            Variable = _ => null,
            WorkingFolder = cluster.Folder.Path,
            Time = TimeProvider.System,
            Journal = journal,
        };
        return new CliApplication(environment).RunAsync(["--request-timeout", "1m", .. args], interrupt);
    }

    /// <summary>From a line on it writes nothing and lets no step begin, as after SIGKILL.</summary>
    private sealed class DyingJournal(IJournal file, int last) : IJournal
    {
        private int _lines;

        public bool IsDead => _lines >= last;

        public string Folder => file.Folder;

        public EffectId Intend(string phase, string target, string summary)
        {
            Count();
            return file.Intend(phase, target, summary);
        }

        public void Done(EffectId effect)
        {
            Count();
            file.Done(effect);
        }

        public void Failed(EffectId effect, string reason) => IfAlive(() => file.Failed(effect, reason));

        public void Note(string kind, object payload) => IfAlive(() => file.Note(kind, payload));

        public void Keep(string name, string content) => IfAlive(() => file.Keep(name, content));

        private void Count()
        {
            if (++_lines >= last)
            {
                throw new OperationCanceledException();
            }
        }

        private void IfAlive(Action write)
        {
            if (!IsDead)
            {
                write();
            }
        }
    }
}
