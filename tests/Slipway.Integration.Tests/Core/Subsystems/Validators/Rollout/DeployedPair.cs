using System.Text;
using System.Text.Json.Nodes;
using Slipway.Cli.Input;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>How one node of a <see cref="DeployedPair"/> differs from a healthy one.</summary>
[Flags]
public enum PairNode
{
    Healthy = 0,
    NoPod = 1 << 0,
    ScaledToZero = 1 << 1,
    MarkedStopped = 1 << 2,
    Stopped = NoPod | ScaledToZero | MarkedStopped,
    HalfEmptied = 1 << 3,
    HasWorkPod = 1 << 4,
    NotReady = 1 << 5,
    Cordoned = 1 << 6,

    /// <summary>Its StatefulSet starts every pod with the staked key.</summary>
    IgnoresRecord = 1 << 7,
    ExecFails = 1 << 8,
    Crashing = 1 << 9,
    Behind = 1 << 10,
    DiskUnreadable = 1 << 11,
    OldSettings = 1 << 12,
    NoStatefulSet = 1 << 13,
}

/// <summary>A validator on two nodes of a <see cref="FakeCluster"/>. At first w1 is the holder, in term 5.</summary>
internal sealed class DeployedPair : IDisposable
{
    public const string Account = "Vote111111111111111111111111111111111111111";

    public const string SpecText = $$"""
        name: prod
        endpoint: https://10.0.0.11:6443
        talos: {version: v1.13.9}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1} }
          - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: S3} } }
          - {name: w2, address: 10.0.0.22, role: worker, profile: agave, install: {serial: S4}, disks: {ledger: {serial: S5} } }
        validators:
          - {name: main, image: 'registry.example/agave:v4.5.0', voteAccount: {{Account}}, nodes: [w1, w2]}
        """;

    private readonly Dictionary<string, PairNode> _states = [];

    private readonly Dictionary<string, string> _records = new() { ["w1"] = "holder 5 x", ["w2"] = "spare 5 x" };

    public DeployedPair(PairNode w1 = PairNode.Healthy, PairNode w2 = PairNode.Healthy)
    {
        Directory.CreateDirectory(World.Folder.Path);
        World.Desired = World.Desired with { Spec = Spec };
        World.Options = new()
        {
            Drain = new()
            {
                RestartWindow = new() { Skip = true, Timeout = TimeSpan.FromMinutes(1) },
            },
        };
        World.Release = new("cilium", "kube-system", 1, "deployed", "cilium", []);
        World.EtcdStarted(World.Nodes["cp1"]);
        World.OnExec = Execute;
        StoreKey(StakedKey.Json.Reveal());
        SetTerm(5);
        Deploy("w1", w1);
        Deploy("w2", w2);
    }

    public static ClusterSpec Spec { get; } = SpecReader.Read("cluster.yaml", SpecText).Spec!;

    public static ValidatorSpec Validator => Spec.Validators[0];

    public static NodeSpec W1 => Spec.Nodes[1];

    public static NodeSpec W2 => Spec.Nodes[2];

    public static Keypair StakedKey { get; } = Keypairs.Generate();

    public static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public FakeCluster World { get; } = new(controlPlanes: 1, workers: 2);

    /// <summary>The node whose client runs with the staked identity.</summary>
    public string? Holder { get; private set; } = "w1";

    /// <summary>The identity that the vote account names.</summary>
    public string AccountIdentity { get; set; } = StakedKey.PublicKey;

    public FakeLease IdentityLease => (FakeLease)World.SelectLease("slipway-identity-main");

    public string? IdentityLockOwner => IdentityLease.LeaseAsync(Cancel).Result.Holder;

    private static Dictionary<string, Manifest> PairSets { get; } =
        Spec.Workers.ToDictionary(node => node.Name, node => ValidatorObjects.StatefulSet(Spec, Validator, node, ValidatorMemory.Default));

    private long Slot => 1000 + (long)(World.Time.Elapsed.TotalSeconds * 4);

    public static NodeSpec FindNode(string name) => Spec.Nodes.First(node => node.Name == name);

    public static StatefulSetView CreateSet(string node, PairNode state = PairNode.Healthy)
    {
        var json = PairSets[node].Content.ToJsonString();
        if (state.HasFlag(PairNode.IgnoresRecord))
        {
            json = json.Replace("@IDENTITY@", HolderScripts.StakedKey, StringComparison.Ordinal);
        }

        var set = JsonNode.Parse(json)!.AsObject();
        set["spec"]!["replicas"] = state.HasFlag(PairNode.ScaledToZero) ? 0 : 1;
        if (state.HasFlag(PairNode.MarkedStopped))
        {
            var mark = state.HasFlag(PairNode.HalfEmptied) ? StopMarks.Emptying : StopMarks.Stopped;
            set["metadata"]!["annotations"] = new JsonObject { [StopMarks.Annotation] = mark };
        }

        return new(Manifest.Read(set));
    }

    public void Dispose() => World.Dispose();

    public void Deploy(string node, PairNode state)
    {
        _states[node] = state;
        var set = CreateSet(node, state);
        World.Nodes[node].IsDead = state.HasFlag(PairNode.NotReady);
        WriteRecord(node, _records[node]);
        if (state.HasFlag(PairNode.NoStatefulSet))
        {
            return;
        }

        Apply(set.Manifest);
        if (!state.HasFlag(PairNode.NoPod))
        {
            StartPod(set, state);
        }

        if (state.HasFlag(PairNode.HasWorkPod))
        {
            Apply(WorkPod.Create(set, node, ["sleep", "9"]));
        }

        if (state.HasFlag(PairNode.Cordoned))
        {
            World.Work.Cordons[node] = CordonOutcome.Foreign;
        }
    }

    /// <summary>Replaces a pod with one from its StatefulSet's current template.</summary>
    public void RecreatePod(string node, PairNode state = PairNode.Healthy)
    {
        _states[node] = state;
        StartPod(new(Manifest.Read(ReadSetAsync(node).Result.Manifest.Content.DeepClone().AsObject())), state);
    }

    /// <summary>Makes w2 the holder, as a switch by another operator would.</summary>
    public void SwitchToW2()
    {
        WriteRecord("w1", "released 6 x");
        WriteRecord("w2", "holder 6 x");
        SetTerm(6);
        Holder = "w2";
    }

    /// <param name="term">0 counts as a lost ConfigMap.</param>
    public void SetTerm(long term) => Apply(ValidatorObjects.Term(Validator.Name, Validator.Namespace, term));

    public void StoreKey(string content, string file = IdentitySecrets.FileName)
    {
        var data = new JsonObject { [file] = Convert.ToBase64String(Encoding.UTF8.GetBytes(content)) };
        Apply(new(ValidatorObjects.SecretOf(Validator), new() { ["data"] = data }));
    }

    public void ChangeSpec(params ValidatorSpec[] validators) =>
        World.Desired = World.Desired with { Spec = Spec with { Validators = validators } };

    public async Task<StatefulSetView> ReadSetAsync(string node) => new(Manifest.Read((await World.GetAsync(PairSets[node].Id, Cancel))!));

    /// <summary>Creates the context of a run that has observed Kubernetes.</summary>
    public async Task<RunContext> ObserveAsync()
    {
        var run = World.Context(new KeepingJournal());
        await KubernetesFacts.For(run).ObserveAsync(Cancel);
        return run;
    }

    public Task<Proposal> PlanAsync(Operation operation) => operation(World.Context(new ReadOnlyJournal(World.Folder.Path)), Cancel);

    /// <summary>Ignores the proposal's refusal, so that only the checks of the run itself can stop it.</summary>
    public async Task RunAsync(Operation operation) => await RunAsync((await PlanAsync(operation)).Phases);

    public async Task RunAsync(RunPhases phases)
    {
        using var journal = FileJournal.Start(World.Folder, World.Time);
        await new Runner(World.Context(journal), phases).RunAsync(Cancel);
    }

    /// <summary>Asserts that an action fails for the expected reason, and changes no StatefulSet, pod or holder.</summary>
    public async Task AssertRefusedAsync(string expected, Func<Task> action)
    {
        var before = await DescribeStateAsync();

        var error = await Assert.ThrowsAsync<SlipwayException>(action);

        var text = $"{error.Message}: {error.Found}";
        Assert.True(text.Contains(expected, StringComparison.Ordinal), text);
        Assert.Equal(before, await DescribeStateAsync());
    }

    private async Task<string> DescribeStateAsync()
    {
        var sets = await World.ObjectsAsync("apps/v1", "StatefulSet", Cancel);
        var pods = await World.ObjectsAsync("v1", "Pod", Cancel);
        return Holder + string.Concat(sets.Concat(pods).Select(one => one.Content.ToJsonString()));
    }

    /// <summary>The fake API completes synchronously, and returns the object that it stores.</summary>
    private JsonObject Apply(Manifest manifest) => World.ApplyAsync(manifest, Cancel).Result;

    private void StartPod(StatefulSetView set, PairNode state)
    {
        const string Ready = """{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}""";
        const string Crashing = """
            {"phase": "Running",
             "containerStatuses": [{"name": "validator", "restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}
            """;
        var pod = Apply(new(set.PodId, set.Template.Json.AsObject()));
        pod["metadata"]!["uid"] = $"{Guid.NewGuid()}";
        pod["status"] = JsonNode.Parse(state.HasFlag(PairNode.Crashing) ? Crashing : Ready);
        if (state.HasFlag(PairNode.OldSettings))
        {
            pod["metadata"]!["annotations"]![ValidatorObjects.Checksum] = "old";
        }
    }

    public void WriteRecord(string node, string record)
    {
        _records[node] = record;
        if (!_states[node].HasFlag(PairNode.DiskUnreadable))
        {
            var ledger = DataDiskSpec.MountPoint + AgaveArguments.DefaultLedger[ValidatorVolumes.Folder.Length..];
            World.Nodes[node].Files[$"{ledger}/{HolderScripts.RecordFile}{HolderScripts.KeyOf(node, Account)}"] = record;
        }
    }

    private CommandAnswer? Execute(string node, IReadOnlyList<string> words)
    {
        if (_states[node].HasFlag(PairNode.ExecFails))
        {
            throw new SlipwayException(FailureReason.Kubernetes, "exec failed");
        }

        if ((_states[node] & (PairNode.NoPod | PairNode.Crashing | PairNode.NoStatefulSet)) != 0)
        {
            return null;
        }

        if (words.Contains(HolderScripts.Name))
        {
            return new(0, RunStep(node, words));
        }

        if (words is [.., ['{', ..] request, _])
        {
            var result = AnswerRpc(node, JsonNode.Parse(request).FieldText("method"));
            return new(0, $"HTTP/1.0 200 OK\r\n\r\n{{\"result\": {result}}}");
        }

        return null;
    }

    /// <param name="words">The command of <see cref="Slipway.Core.Validators.Effects.PodSteps"/>.</param>
    private string RunStep(string node, IReadOnlyList<string> words)
    {
        var step = words[6];
        if (step == "show")
        {
            return $"{_records[node]}\n{StakedKey.PublicKey}\n{SimulatedValidatorState.Key(node)}\n";
        }

        WriteRecord(node, record: words[12]);
        if (step == "release")
        {
            Holder = null;
            return $"vote_history-{StakedKey.PublicKey}.bin AAAA\n";
        }

        if (step == "take")
        {
            Holder = node;
        }

        return "";
    }

    private string AnswerRpc(string node, string method)
    {
        var slot = _states[node].HasFlag(PairNode.Behind) ? Slot - 100 : Slot;
        return method switch
        {
            "getIdentity" => $$"""{"identity": "{{(node == Holder ? StakedKey.PublicKey : SimulatedValidatorState.Key(node))}}"}""",
            "getHealth" => "\"ok\"",
            "getSlot" => $"{slot}",
            "getMaxShredInsertSlot" => $"{Slot}",
            "getEpochInfo" => $$"""{"slotIndex": {{slot}}, "absoluteSlot": {{slot}}, "slotsInEpoch": 432000}""",
            "getLeaderSchedule" => "{}",
            "getVoteAccounts" => $$"""
                {"current": [{"votePubkey": "{{Account}}", "nodePubkey": "{{AccountIdentity}}",
                  "activatedStake": 1, "epochVoteAccount": true, "lastVote": {{slot - 2}} }], "delinquent": []}
                """,
            _ => "null",
        };
    }
}
