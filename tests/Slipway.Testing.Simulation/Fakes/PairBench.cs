using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failover;
using Slipway.Core.Failover.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;

namespace Slipway.Testing.Simulation.Fakes;

/// <summary>Runs the real switch against the twin of the scripts, in virtual time. At first w1 is the holder.</summary>
internal sealed partial class PairBench : IDisposable
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    private const string SpecText = $$"""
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
          - {name: main, image: 'registry.example/agave:v4.5.0', cluster: mainnet, voteAccount: {{Account}}, nodes: [w1, w2]}
        """;

    private const int SlotsToStart = 400;

    private static readonly ClusterSpec s_spec = SpecReader.Read("cluster.yaml", SpecText).Spec!;

    private readonly VirtualClock _time = VirtualClock.InMemory();

    /// <summary>The slot in which each pod was made.</summary>
    private readonly Dictionary<string, long> _pods;

    private readonly List<string> _harm = [];

    private readonly Dictionary<string, JsonObject> _maps = [];

    private string _heldKey = SimulatedValidatorState.Key("staked");

    public PairBench(int nodes = 2)
    {
        _pods = Validator.Nodes.Take(nodes).ToDictionary(node => node, _ => 0L);
        Clients = new(_harm.Add);
        Advance();
        Clients.Step("w1", ["take", "", "", "", _heldKey, "-", "holder 1 x"], "end\n", "own");
        Clients.IsLeaderSlot = slot => slot % LeadsEvery < LeaderSlots;
        Clients.SlotsBehind = node => Slot - Replayed(node);
    }

    internal interface IUrgentCluster : ICluster, IUrgentPods;

    internal interface ILoggingCluster : IUrgentCluster, IPodLogs;

    public static ValidatorSpec Validator => s_spec.Validators[0];

    public static IReadOnlyList<Manifest> Sets { get; } =
    [.. s_spec.Nodes.Skip(1).Select(node => ValidatorObjects.StatefulSet(s_spec, Validator, node, "230Gi"))];

    public SimulatedIdentities Clients { get; }

    public long Slot => Math.Min(HaltsAt, 1000 + (long)(_time.Elapsed.TotalSeconds * 4));

    public long HaltsAt { get; set; } = long.MaxValue;

    public int LeaderSlots { get; init; } = 4;

    public List<string> Notices { get; } = [];

    public int LeadsEvery { get; set; } = 400;

    /// <summary>Null for a client that does not tell its blocks.</summary>
    public int? BlocksPerWindow { get; init; }

    /// <summary>The pod of this node has older settings than its StatefulSet.</summary>
    public string? Outdated { get; init; }

    public long ApiReturnsAt { get; set; }

    /// <summary>The StatefulSet of w1 would start its next pod with the staked key.</summary>
    public bool HasOldManifest { get; set; }

    /// <summary>The API server reaches no kubelet.</summary>
    public bool ExecFails { get; set; }

    public string? DeadNode { get; set; }

    /// <summary>
    /// Until this slot, a pod that starts reads the first term. It cannot be asked for some seconds, and does not vote yet.
    /// </summary>
    public long TermLagsUntil { get; init; }

    /// <summary>The kubelet of w1 renews no Lease and ends no pod, and its Node is still Ready.</summary>
    public bool KubeletHangs { get; set; }

    public List<string> Deleted { get; } = [];

    /// <summary>The number of commands that were run in pods.</summary>
    public int Commands { get; private set; }

    public bool VotesElsewhere { get; set; }

    public string StallingNode { get; init; } = "w2";

    /// <summary>The replay of <see cref="StallingNode"/> stands between these slots.</summary>
    public (long From, long Until) Stall { get; set; }

    public string AccountIdentity { get; set; } = SimulatedValidatorState.Key("staked");

    public string SecretKey { get; set; } = SimulatedValidatorState.Key("staked");

    /// <summary>Each action runs once, after the step or the report of progress that is its key.</summary>
    public Dictionary<string, Action> After { get; } = [];

    /// <summary>The first take arrives this late.</summary>
    public TimeSpan TakeDelay { get; set; }

    /// <summary>Each release arrives this late.</summary>
    public TimeSpan ReleaseDelay { get; set; }

    /// <summary>The next command reaches its pod this late.</summary>
    public TimeSpan NextDelay { get; set; }

    /// <summary>So many looks at w1 run into their deadline.</summary>
    public int HangingLooks { get; set; }

    /// <summary>The log of a client, until a pod is deleted.</summary>
    public IReadOnlyList<string> Log { get; init; } = [];

    public KeepingJournal Journal { get; } = new();

    public FakeLease Lease { get; } = new();

    public string Holders => string.Join(' ', _pods.Keys.Where(Clients.IsHolder));

    public string Ended => string.Join(' ', _pods.Keys.Where(node => _pods[node] > 0));

    public void Dispose()
    {
        _time.Dispose();
        _folder?.Dispose();
    }

    public Task<SlipwayException?> SwitchAsync(string target = "w2", bool hurries = false, bool isStuck = false) =>
        RunAsync(hurries, (parts, token) =>
            parts.Identities.MoveAsync(new(Validator, target) { MayTerminateUnresponsive = true, IsTargetStuck = isStuck }, token)
        );

    /// <summary>Waits for 40 slots, and then runs the daemon's switch from w1 to w2.</summary>
    public Task<SlipwayException?> FailOverAsync(OutageKind kind, IPowerFence fence) => RunAsync(hurries: false, async (parts, token) =>
        {
            var outage = new Outage(kind, "w1", "w2", Slot + CatchUp.LateVoteSlots);
            await Task.Delay(TimeSpan.FromSeconds(10), _time, token);
            var pair = await parts.Pairs.ObserveAsync(Validator, token);
            var guard = new FailoverGuard(pair, outage, s_spec, parts.Clients, new(CreateCluster()), parts.Effects, fence, _ => { }, _time);
            await parts.Identities.MoveAsync(new(Validator, "w2") { MayTerminateUnresponsive = true, Failover = guard }, token);
        });

    /// <summary>Runs the trial that comes before w2 goes down.</summary>
    public Task<SlipwayException?> TryHolderAsync() =>
        RunAsync(hurries: false, (parts, token) => parts.Trial.RunIfDueAsync(Validator, s_spec.Nodes[2], token));

    private Task<SlipwayException?> RunAsync(bool hurries, Func<Parts, CancellationToken, Task> run)
    {
        var cluster = CreateCluster();
        var log = new RunLog(new RecordingReporter { OnEvent = Hear }, _time);
        var clock = new RunClock(
            _time,
            new()
            {
                Drain = new()
                {
                    RestartWindow = new() { Skip = hurries, Timeout = TimeSpan.FromMinutes(10) },
                },
            }
        );
        var agents = new AgentPods(cluster, Stub.Create<IFacts>(() => new ClusterObservation()));
        var clients = new ValidatorRpcFinder(s_spec, cluster, agents, _time);
        var pairs = new PairAccess(s_spec, cluster, clients, new(s_spec with { Nodes = [] }, null!), _time);
        var waits = new SwitchWaits(pairs, cluster, log, clock);

        var effects = new EffectRecorder(Journal, log, _time);
        var steps = new SwitchSteps(new(s_spec.Policies, cluster), cluster, effects, log, _time);
        var identities = new IdentitySwitch(
            pairs,
            steps,
            waits,
            new(pairs, cluster, clock),
            new(steps, cluster, effects, log, _time),
            new(_ => Lease, () => "test", log, _time),
            new(cluster),
            log,
            clock
        );
        var trial = new HolderTrial(pairs, identities, new(cluster, effects, log, _time), new(), log, clock);

        return TryAsync(() => run(new(identities, trial, pairs, clients, effects), TestContext.Current.CancellationToken));
    }

    /// <summary>Fails the test when a switch does harm, also by a call that is carried out after its end.</summary>
    public async Task<SlipwayException?> TryAsync(Func<Task> run)
    {
        var error = await Record.ExceptionAsync(run);

        _pods.Keys.ToList().ForEach(node => Clients.Cure(node, ClientFaults.SlowAdmin | ClientFaults.LateTake));
        Assert.Empty(_harm);
        return error is null or SlipwayException
            ? (SlipwayException?)error
            : throw new InvalidOperationException("the switch crashed", error);
    }

    private ILoggingCluster CreateCluster() =>
        Stub.Create<ILoggingCluster>(
            (method, args) =>
                method.Name switch
                {
                    nameof(ICluster.ExecAsync) => ExecAsync(args),
                    nameof(ICluster.SelectLease) => Lease,
                    $"get_{nameof(ICluster.EndpointFailure)}" => null,
                    nameof(IPodLogs.StreamLogAsync) => Log.Where(_ => Deleted.Count == 0).ToAsyncEnumerable(),
                    nameof(IUrgentPods.StartAsync) => Locked(() => Task.FromResult(Start(args))),
                    _ => Locked(() => Call(method.Name, args)),
                }
        );

    private IStartedCommand Start(object?[] args) =>
        Stub.Create<IStartedCommand>(
            (method, finish) => method.Name == nameof(IDisposable.Dispose) ? null : ExecAsync([.. args[..3], finish[0], args[3]])
        );

    private T Locked<T>(Func<T> call)
    {
        lock (_pods)
        {
            Advance();
            return Slot < ApiReturnsAt ? throw new SlipwayException(FailureReason.Unreachable, "the API is away") : call();
        }
    }

    private Manifest AsApplied(Manifest set)
    {
        if (HasOldManifest && set.Id.Name == "w1")
        {
            return Manifest.Read(WithStakedKey(set.Content));
        }

        return _editedSets.GetValueOrDefault(set.Id.Name, set);
    }

    private void Advance()
    {
        var term = HolderRecord.TryTerm((string?)_maps.GetValueOrDefault("main-holder")?["data"]?[HolderScripts.TermKey]) ?? 0;
        Clients.Advance(
            Slot,
            _pods.Select(pod => new VotingContainer(pod.Key, $"{pod.Value}", Account, ObeysRecord: true, Slot < TermLagsUntil ? 1 : term))
        );
        foreach (var loading in _pods.Where(pod => pod.Value > 0 && pod.Value < TermLagsUntil))
        {
            Clients.Inflict(loading.Key, ClientFaults.Mute);
        }
    }

    private Task Call(string method, object?[] args) =>
        (method, args[0]) switch
        {
            (nameof(ICluster.ObjectsAsync), "coordination.k8s.io/v1") => Task.FromResult<IReadOnlyList<Manifest>>([
                PolicyJson.Object(
                    "v1",
                    "Lease",
                    "kube-node-lease",
                    "w1",
                    "spec",
                    new() { ["renewTime"] = $"{(KubeletHangs ? 0 : Slot / 40)}" }
                ),
            ]),
            (nameof(ICluster.ObjectsAsync), _) => Task.FromResult<IReadOnlyList<Manifest>>([.. Sets.Select(AsApplied).Take(_pods.Count)]),
            (nameof(ICluster.NodesAsync), _) => Task.FromResult<IReadOnlyList<KubernetesNode>>([
                .. _pods
                    .Keys.Where(node => node != _deletedNode)
                    .Select(node => new KubernetesNode(node, node != DeadNode, null, "v1.34.1", [])),
            ]),
            (nameof(ICluster.GetAsync), ManifestId id) => Task.FromResult(
                id.Kind == "Pod" ? Pod(id.Name[..2]) : _maps.GetValueOrDefault(id.Name)
            ),
            (nameof(ICluster.ApplyAsync), Manifest map) => Task.FromResult(Apply(map)),
            (nameof(ICluster.NotReadyReasonAsync), _) => Task.FromResult<string?>(null),
            (nameof(IUrgentPods.EndAsync) or nameof(ICluster.DeleteAsync), ManifestId id) => EndAsync(id.Name[..2]),
            (nameof(ICluster.PatchAsync), ManifestId id) => Task.FromResult(Patch(id)),
            (nameof(ICluster.ExistsAsync), _) => Task.FromResult(true),
            _ => Task.FromResult<IReadOnlyList<ClusterPod>>([]),
        };

    private Task<bool> EndAsync(string node)
    {
        Deleted.Add(node);
        Changes.Add($"delete {node}");
        _pods[node] = KubeletHangs ? _pods[node] : Slot;
        return Task.FromResult(true);
    }

    private JsonObject Pod(string node)
    {
        var pod = new StatefulSetView(Sets[0]).Template.Json.DeepClone().AsObject();
        pod["metadata"]!["uid"] = $"{_pods[node]}";
        var checksum = StatefulSetView.Pick(Sets).First(set => set.Node == node).Template.Checksum;
        pod["metadata"]!["annotations"]![ValidatorObjects.Checksum] = node == Outdated ? "old" : checksum;
        pod["status"] = JsonNode.Parse("""{"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}""");
        if (node == _terminatingPod)
        {
            pod["metadata"]!["deletionTimestamp"] = "2026-01-01T00:00:00Z";
        }

        return node == _podWithStakedKey && _pods[node] == 0 ? WithStakedKey(pod) : pod;
    }

    private async Task<CommandResult> ExecAsync(object?[] args)
    {
        var (node, words) = (((ClusterPod)args[0]!).Node, (IReadOnlyList<string>)args[2]!);
        (var delay, NextDelay) = (NextDelay, TimeSpan.Zero);
        await Task.Delay(delay, _time, TestContext.Current.CancellationToken);
        if (node == "w1" && words.Contains("show") && HangingLooks-- > 0)
        {
            await Task.Delay((TimeSpan)args[4]!, _time, TestContext.Current.CancellationToken);
            throw new SlipwayException(FailureReason.TimedOut, "no answer");
        }

        if (words.Contains("release"))
        {
            await Task.Delay(ReleaseDelay, _time, TestContext.Current.CancellationToken);
        }

        if (words.Contains("take"))
        {
            await Task.Delay(TakeDelay, _time, TestContext.Current.CancellationToken);
            TakeDelay = TimeSpan.Zero;
        }

        var input = Encoding.UTF8.GetString(((ReadOnlyMemory<byte>)args[3]!).Span);
        return Locked(() =>
        {
            Commands++;
            return CompoundCommands.Run(words, one => Run(node, one, input));
        });
    }

    private CommandResult Run(string node, IReadOnlyList<string> words, string input)
    {
        if (ExecFails || node == DeadNode || (_pods[node] < TermLagsUntil && Slot < _pods[node] + 12))
        {
            throw new SlipwayException(FailureReason.Kubernetes, $"dial tcp {node}:10250: connect: no route to host");
        }

        var answers = Slot - _pods[node] >= SlotsToStart && !Clients.Has(node, ClientFaults.Frozen);
        var identity = Clients.IsHolder(node) ? _heldKey : SimulatedValidatorState.Key(node);
        if (!words.Contains(HolderScripts.Name))
        {
            return answers && words[0] != "cat"
                ? new(0, $"HTTP/1.0 200 OK\r\n\r\n{{\"result\": {Answer(node, identity, JsonNode.Parse(words[^2])!)}}}", "")
                : new(1, "", "Connection refused");
        }

        var result = Clients.Step(node, [.. words.Skip(6)], input, answers ? identity : null, SecretKey);
        _heldKey = words[6] == "take" ? SecretKey : _heldKey;
        if (words[6] != "show")
        {
            Changes.Add($"{words[6]} {node}");
        }

        RunAfter(words[6]);

        // A client has vote history files only for the key that it has voted with.
        var lacksHistory = words[6] == "release" && (!_hasVoteHistory || words[10] != _heldKey);
        return lacksHistory ? result with { Output = "" } : result;
    }

    private void Hear(RunEvent told)
    {
        Notices.AddRange(told is Notice notice ? [notice.Message] : []);
        RunAfter((told as NodeProgress)?.State ?? "");
    }

    private void RunAfter(string key)
    {
        if (After.Remove(key, out var action))
        {
            action();
        }
    }

    private long Replayed(string node) =>
        Clients.FindStandingSlot(node) ?? (node == StallingNode && Slot < Stall.Until ? Math.Min(Slot, Stall.From) : Slot);

    private string Answer(string node, string identity, JsonNode request)
    {
        var slot = Replayed(node);
        var vote = Math.Min(VotesElsewhere ? slot : Clients.FindLastVote(Account)!.Value, slot - 2);
        var blockTime = _time.GetUtcNow().ToUnixTimeSeconds() - ((Slot - slot) / 4);
        var leads = Enumerable.Range(0, 8000).Where(one => Clients.IsLeaderSlot(one));
        return $"{request["method"]}" switch
        {
            "getIdentity" => $$"""{"identity": "{{identity}}"}""",
            "getHealth" => "\"ok\"",
            "getSlot" => $"{Math.Min(slot, _lastFinalSlot)}",
            "getAccountInfo" when _reportsBlockTime && Slot < HaltsAt =>
                $$"""{"value": {"data": {"parsed": {"info": {"slot": {{slot}}, "unixTimestamp": {{blockTime}} } } } } }""",
            "getMaxShredInsertSlot" when _reportsShreds => $"{Slot}",
            "getMaxShredInsertSlot" => """null, "error": {"code": -32601, "message": "Method not found"}""",
            "getEpochInfo" => $$"""{"slotIndex": {{slot}}, "absoluteSlot": {{slot}}, "slotsInEpoch": 432000}""",
            "getLeaderSchedule" => $$"""{"{{SecretKey}}": [{{string.Join(',', leads)}}]}""",
            "getBlockProduction" when BlocksPerWindow is { } blocks =>
                $$"""{"value": {"byIdentity": {"{{SecretKey}}": [{{slot / LeadsEvery * 4}}, {{slot / LeadsEvery * blocks}}] } } }""",
            "getVoteAccounts" => $$"""
                {"current": [{"votePubkey": "{{Account}}", "nodePubkey": "{{AccountIdentity}}",
                  "activatedStake": 1, "epochVoteAccount": true, "lastVote": {{vote}} }], "delinquent": []}
                """,
            _ => "null",
        };
    }

    private sealed record Parts(
        IdentitySwitch Identities,
        HolderTrial Trial,
        PairAccess Pairs,
        ValidatorRpcFinder Clients,
        EffectRecorder Effects
    );
}
