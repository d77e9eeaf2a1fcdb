using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.FaultInjection.Simulation;

/// <summary>The pods of a validator of the spec: Kubernetes makes them from its StatefulSets, and the machines run them.</summary>
internal sealed class PairPods(Site site, ScenarioLog story, PairChecker checker)
{
    public const string VoteAccount = "Vote111111111111111111111111111111111111111";

    public const string Staked = "Staked1111111111111111111111111111111111111";

    public const int NodeCpus = 32;

    /// <summary>A block takes so many slots to reach the other node.</summary>
    private const int BlockDelay = 2;

    private static readonly TimeSpan s_kubeletSync = TimeSpan.FromSeconds(60);

    /// <summary>Kubelet restarts a container at once after its first crash, and then waits longer each time.</summary>
    private static readonly int[] s_backoffSeconds = [0, 10, 20, 40, 80, 160, 300];

    private readonly List<PairClient> _clients = [];

    /// <summary>The slot up to which each machine's disk has every block.</summary>
    private readonly Dictionary<Machine, long> _blockstores = [];

    /// <summary>When the kubelet kills each deleted pod, by its uid.</summary>
    private readonly Dictionary<string, TimeSpan> _deadlines = [];

    /// <summary>The ConfigMap that each pod sees, by its uid. A restart of a container does not refresh it.</summary>
    private readonly Dictionary<string, (JsonObject? Map, TimeSpan Until)> _mounts = [];

    /// <summary>When the kubelet starts a pod's container again, by its uid.</summary>
    private readonly Dictionary<string, TimeSpan> _backoffs = [];

    /// <summary>How often each pod's client has exited because it saw its duplicate, by the pod's uid.</summary>
    private readonly Dictionary<string, int> _crashes = [];

    /// <summary>The machine on which each node's client last started. A replacement has an empty ledger.</summary>
    private readonly Dictionary<string, Machine> _ledgerMachines = [];

    private long _lastBlock;

    private int _starts;

    public SimulatedIdentities Identities =>
        field ??= new(ReportHarm) { SlotsBehind = node => Slot - _clients.Single(client => client.Node == node).Replayed };

    /// <summary>On these machines the client ends at each start.</summary>
    public HashSet<Machine> FullDisks { get; } = [];

    /// <summary>Happens once, right after a holder has let go.</summary>
    public Action? InTheGap { get; set; }

    /// <summary>The scenario has made this machine a second holder. Until Slipway has had its turn, the harm is not Slipway's.</summary>
    public Machine? Usurper { get; set; }

    /// <summary>A client that starts on this machine has a long download ahead.</summary>
    public Machine? SlowStarter { get; set; }

    /// <summary>Happens once, when a switch prepares its target.</summary>
    public Action? AtPrepare { get; set; }

    /// <summary>The rightful one of two holders. Slipway must not stop a client that runs on this machine.</summary>
    public Machine? RightfulHolder { get; set; }

    public bool RefusesTerm { get; set; }

    public bool IsAdmitted { get; set; } = true;

    public long Slot => Chain.SlotAt(site.Clock.Elapsed);

    public IEnumerable<Machine> Holders => _clients.Where(IsHolder).Select(client => client.Machine);

    /// <summary>The holder, if it votes and keeps up.</summary>
    public PairClient? Voter =>
        _clients.Find(client => IsHolder(client) && client.CastsVotes && client.KeepsUp && client.Machine != Usurper);

    public PairClient? On(Machine machine) => _clients.Find(client => client.Machine == machine);

    public bool IsDeleted(Machine machine) => On(machine) is { } client && _deadlines.ContainsKey(client.Uid);

    public void LoseBlocks(Machine machine) => _blockstores.Remove(machine);

    /// <summary>A pod that changes gets its mounts refreshed.</summary>
    public void NotePatch(Manifest patched, JsonObject patch)
    {
        _mounts.Remove($"{patched.Content["metadata"]!["uid"]}");
        if (Voter is { } holder && holder.Node == patched.Id.Name && Find("Pod", $"{holder.Node}-0") is { } pod)
        {
            checker.JudgeTemplate(
                holder,
                ValidatorSettings.FindImage(pod.Content),
                ValidatorSettings.FindImage(patch["spec"]?["template"])
            );
        }
    }

    /// <summary>Call it after each change. Without an API server containers run on, and none starts.</summary>
    public void Settle()
    {
        EndDuplicate();
        _clients.RemoveAll(client => client.Machine.ValidatorStarted is null);
        _clients.ForEach(Replay);
        if (site.Serving is { } etcd)
        {
            // A kubelet that boots mounts each volume anew.
            etcd.Data.Objects.FindAll(IsOnStoppedMachine).ForEach(pod => _mounts.Remove(UidOf(pod)));
            etcd.Data = Reconcile(etcd.Data);
            site.Machines.FindAll(machine => machine is { Runs: true, Reach: Reach.All }).ForEach(machine => RunKubelet(machine, etcd));
        }

        Identities.Advance(Slot, _clients.Select(client => client.Container));
        foreach (var client in _clients)
        {
            Identities.Inflict(client.Node, client.Faults);
            Identities.Cure(client.Node, ~client.Faults);
        }
    }

    /// <summary>Deletes a pod for Slipway. It stays until its kubelet has ended it.</summary>
    public bool Delete(string name, TimeSpan? shortGrace = null)
    {
        Settle();
        if (Find("Pod", name) is not { } pod)
        {
            return false;
        }

        if (_clients.Find(client => client.Uid == UidOf(pod)) is { } client && Find("StatefulSet", client.Node) is { } set)
        {
            CheckNotRightfulHolder(client);
            checker.JudgeStop(client, FindObstacle(set.Content["spec"]!["template"]!));
        }

        var grace = shortGrace ?? TimeSpan.FromSeconds((int)pod.Content["spec"]!["terminationGracePeriodSeconds"]!);
        if (_deadlines.TryAdd(UidOf(pod), site.Clock.Elapsed + grace))
        {
            site.Clock.After(grace, Settle);
        }

        Update(site.Serving!, pod, copy => copy["metadata"]!["deletionTimestamp"] = Timestamp(_deadlines[UidOf(pod)]));
        Settle();
        return true;
    }

    /// <returns>Null while its RPC does not answer.</returns>
    public ClientView? FindView(Machine machine) =>
        On(machine) is { Answers: true } client && !Identities.IsWaiting(client.Node)
            ? new(IsHolder(client) ? Staked : $"Unstaked{machine.Number}".PadRight(40, 'x'), client.Replayed, client.Received)
            {
                LastVoteOfPair = Identities.FindLastVote(VoteAccount) ?? 0,
                IsAdmitted = IsAdmitted,
            }
            : null;

    /// <summary>Runs a step of a switch in the client's container.</summary>
    public CommandResult Step(PairClient client, IReadOnlyList<string> words, ReadOnlyMemory<byte> input)
    {
        var (wasHolder, wasVoter) = (IsHolder(client), Voter == client);
        var result = Identities.Step(client.Node, words, Encoding.UTF8.GetString(input.Span), FindView(client.Machine)?.Identity, Staked);
        if (words[0] != "show")
        {
            story.Detail($"{words[0]}: {client.Machine} {result.Error}".TrimEnd());
        }

        if (!wasHolder && IsHolder(client))
        {
            checker.JudgeTake(client, Slot, LacksBlock(client));
        }

        if (wasVoter && !IsHolder(client))
        {
            checker.JudgeRelease(client, Slot, _clients.Find(other => other != client));
            InTheGap?.Invoke();
            InTheGap = null;
        }

        if (wasHolder && !IsHolder(client) && client.Trouble == Trouble.Stands)
        {
            client.Trouble = Trouble.None;
        }

        if (words[0] == "prepare")
        {
            AtPrepare?.Invoke();
            AtPrepare = null;
        }

        if (words[0] == "kill")
        {
            CheckNotRightfulHolder(client);
            client.Machine.ValidatorStarted = null;
            Settle();
        }

        return result;
    }

    /// <summary>Runs the program of a work pod, which ends at once.</summary>
    public void Work(JsonObject pod)
    {
        var command = pod["spec"]!["containers"]![0]!["command"]!.AsArray().Select(word => (string)word!).ToList();
        if (command is [_, _, _, DataFolders.ScriptName, var key, ..])
        {
            Identities.Empty(key);
            LoseBlocks(site.Behind((string)pod["spec"]!["nodeName"]!)!);
        }

        (pod["metadata"]!["uid"], pod["status"]) = ($"pod {++_starts}", new JsonObject { ["phase"] = "Succeeded" });
    }

    private static bool IsWanted(Manifest set) => $"{set.Content["spec"]!["replicas"]}" != "0";

    private static bool Owns(Manifest set, Manifest pod) =>
        new StatefulSetView(set).PodId == pod.Id ? IsWanted(set) : WorkPod.IdOf(new(set)) == pod.Id;

    private static string UidOf(Manifest pod) => (string)pod.Content["metadata"]!["uid"]!;

    private static string Timestamp(TimeSpan elapsed) => $"{SteppedClock.Start + elapsed:s}Z";

    /// <summary>Snapshots of etcd share the pod, so a copy is changed.</summary>
    private static void Update(Etcd etcd, Manifest pod, Action<JsonObject> change)
    {
        var copy = pod.Content.DeepClone().AsObject();
        change(copy);
        etcd.Data = etcd.Data with { Objects = etcd.Data.Objects.Replace(pod, new(pod.Id, copy)) };
    }

    private Manifest? Find(string kind, string name) => site.Serving!.Data.Objects.Find(one => one.Id.Kind == kind && one.Id.Name == name);

    private bool IsHolder(PairClient client) => Identities.IsHolder(client.Node);

    private void ReportHarm(string harm) => (Usurper is null ? story.Fault : (Action<string>)story.Detail)(harm);

    /// <summary>Of two clients with one identity the older ends when it hears the newer one in gossip.</summary>
    private void EndDuplicate()
    {
        if (_clients.FindAll(IsHolder) is [var older, { IsStarting: false }])
        {
            story.Detail($"duplicate running instances: {older.Machine}");
            var crashes = _crashes.GetValueOrDefault(older.Uid);
            var backoff = TimeSpan.FromSeconds(s_backoffSeconds[Math.Min(crashes, s_backoffSeconds.Length - 1)]);
            older.Machine.ValidatorStarted = null;
            _crashes[older.Uid] = crashes + 1;
            _backoffs[older.Uid] = site.Clock.Elapsed + backoff;
            site.Clock.After(backoff, Settle);
        }
    }

    private void CheckNotRightfulHolder(PairClient client)
    {
        if (client.Machine == RightfulHolder)
        {
            story.Fault($"the repair of two holders stops the rightful holder on {client.Machine}");
        }
    }

    private bool IsOnStoppedMachine(Manifest one) =>
        one.Id.Kind == "Pod" && site.Machines.Exists(machine => !machine.Runs && one.Id.Name == $"{machine.Saved?.Hostname}-0");

    private JsonObject? ReadMount(Manifest pod, Machine machine)
    {
        if (site.Clock.Elapsed >= _mounts.GetValueOrDefault(UidOf(pod)).Until && machine.Kubelet != KubeletTrouble.LacksApi)
        {
            _mounts[UidOf(pod)] = (Find("ConfigMap", "main-holder")?.Content, site.Clock.Elapsed + s_kubeletSync);
        }

        return _mounts[UidOf(pod)].Map;
    }

    private bool LacksBlock(PairClient client) => _blockstores.GetValueOrDefault(client.Machine) < _lastBlock;

    /// <summary>A client discards the shreds of its own identity's leader slots, so it never gets such a block from another node.</summary>
    private void Replay(PairClient client)
    {
        if (Identities.IsWaiting(client.Node))
        {
            return;
        }

        var before = client.Replayed;
        client.Replay(IsHolder(client) && LacksBlock(client) ? _lastBlock : null);
        if (client == Voter && Chain.LastLed(Slot) > before)
        {
            _lastBlock = Chain.LastLed(Slot);
        }

        var stored = client.Replayed - (IsHolder(client) ? 0 : BlockDelay);
        _blockstores[client.Machine] = Math.Max(_blockstores.GetValueOrDefault(client.Machine), stored);
    }

    /// <returns>Why this pod or template does not start; null when it does.</returns>
    private string? FindObstacle(JsonNode pod)
    {
        var secrets = pod["spec"]!["volumes"]!.AsArray().Select(volume => (string?)volume!["secret"]?["secretName"]).OfType<string>();
        if (secrets.FirstOrDefault(name => Find("Secret", name) is null) is { } missing)
        {
            return $"secret \"{missing}\" not found";
        }

        var cpus = pod["spec"]!["containers"]!.AsArray().Select(container => $"{container!["resources"]?["limits"]?["cpu"]}");
        return cpus.Sum(text => int.TryParse(text, out var count) ? count : 0) > NodeCpus ? "Insufficient cpu" : null;
    }

    private KubernetesData Reconcile(KubernetesData data)
    {
        var sets = data.Objects.FindAll(one => one.Id.Kind == "StatefulSet" && data.Nodes.ContainsKey(one.Id.Name));
        var objects = data.Objects.RemoveAll(one => one.Id.Kind == "Pod" && (!sets.Exists(set => Owns(set, one)) || HasEnded(one)));
        foreach (var set in sets.Where(IsWanted))
        {
            var (id, node) = (new StatefulSetView(set).PodId, set.Id.Name);
            if (!objects.Exists(one => one.Id == id) && !data.Nodes[node].IsCordoned && site.Behind(node) is not null)
            {
                var pod = JsonNode.Parse(set.Content["spec"]!["template"]!.ToJsonString())!.AsObject();
                (pod["metadata"]!["name"], pod["metadata"]!["namespace"]) = (id.Name, id.Namespace);
                (pod["metadata"]!["uid"], pod["spec"]!["nodeName"]) = ($"pod {++_starts}", node);
                objects = objects.Add(new Manifest(id, pod));
            }
        }

        return objects == data.Objects ? data : data with { Objects = objects };
    }

    private bool HasEnded(Manifest pod) =>
        pod.Content["metadata"]!["deletionTimestamp"] is not null
        && site.Behind((string)pod.Content["spec"]!["nodeName"]!) is { Kubelet: not KubeletTrouble.LacksApi } machine
        && (On(machine)?.Trouble != Trouble.Frozen || site.Clock.Elapsed >= _deadlines[UidOf(pod)]);

    private void RunKubelet(Machine machine, Etcd etcd)
    {
        var pod = Find("Pod", $"{machine.Active!.Hostname}-0");
        if (_clients.RemoveAll(client => client.Machine == machine && (pod is null || client.Uid != UidOf(pod))) > 0)
        {
            machine.ValidatorStarted = null;
        }

        if (pod is null)
        {
            return;
        }

        var (mount, isInBackoff) = (ReadMount(pod, machine), site.Clock.Elapsed < _backoffs.GetValueOrDefault(UidOf(pod)));
        // A container that has waited for its term starts its client only now.
        _clients.RemoveAll(client =>
            client.Machine == machine && (string?)mount?["data"]!["term"] is not (null or "0") && Identities.IsWaiting(client.Node)
        );
        if (On(machine) is null && !FullDisks.Contains(machine) && !isInBackoff && FindObstacle(pod.Content) is null)
        {
            Start(machine, pod, mount);
        }

        // The text stands for the whole status, which is built only when it changes.
        var state = $"{On(machine)?.Started} {On(machine)?.KeepsUp} {FullDisks.Contains(machine)}";
        if (state != (string?)pod.Content["metadata"]!["resourceVersion"])
        {
            var status = JsonNode.Parse(Status(machine, isInBackoff))!;
            if (
                !FullDisks.Contains(machine)
                && _crashes.TryGetValue(UidOf(pod), out var crashes)
                && status["containerStatuses"]?[0] is { } container
            )
            {
                container["restartCount"] = isInBackoff ? crashes - 1 : crashes;
                container["lastState"] = JsonNode.Parse("""{"terminated": {"exitCode": 1}}""");
            }

            Update(etcd, pod, copy =>
            {
                copy["metadata"]!["resourceVersion"] = state;
                copy["status"] = status;
            });
        }
    }

    private void Start(Machine machine, Manifest pod, JsonObject? mount)
    {
        var node = machine.Active!.Hostname;
        if (_ledgerMachines.GetValueOrDefault(node, machine) != machine)
        {
            Identities.ReplaceDisk(node, VoteAccount);
        }

        _ledgerMachines[node] = machine;
        var container = VotingContainer.From(pod.Content, node, $"{++_starts}", _ => mount);
        _clients.Add(
            new(machine, site.Clock, container!, UidOf(pod)) { Trouble = machine == SlowStarter ? Trouble.LongStart : Trouble.None }
        );
        machine.ValidatorStarted = site.Clock.Elapsed;
        foreach (var seconds in PairClient.Stages)
        {
            site.Clock.After(TimeSpan.FromSeconds(seconds), Settle);
        }
    }

    private string Status(Machine machine, bool isInBackoff) =>
        On(machine) switch
        {
            { } client =>
                $$"""
                {"phase": "Running",
                 "conditions": [{"type": "Ready", "status": "{{client.KeepsUp}}", "lastTransitionTime": "{{Timestamp(
                    site.Clock.Elapsed
                )}}"}],
                 "containerStatuses": [{"name": "validator", "state": {"running": {"startedAt": "{{Timestamp(client.Started)}}"} } }]}
                """,
            null when FullDisks.Contains(machine) => """
                {"phase": "Running",
                 "containerStatuses": [{"name": "validator", "restartCount": 5, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
                   "lastState": {"terminated": {"exitCode": 1, "message": "Validator command failed: No space left on device"}}}]}
                """,
            null when isInBackoff => """
                {"phase": "Running", "containerStatuses": [{"name": "validator", "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}
                """,
            null => """{"phase": "Pending"}""",
        };
}
