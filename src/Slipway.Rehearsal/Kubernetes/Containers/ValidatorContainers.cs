using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Core.Ports;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>Simulates the validator containers in pods. Each validator gets its keys from its pod's Secret.</summary>
internal sealed class ValidatorContainers
{
    private readonly KubernetesStore _store;

    private readonly Func<Misconfiguration, string, bool> _has;

    private readonly Func<string, int?> _boots;

    private readonly Func<string, CpuManager?> _cpus;

    /// <summary>
    /// The simulated identity state, which is also used as the lock. It lets two nodes run with the same staked identity, because 'slipway
    /// status' must be able to detect that.
    /// </summary>
    private readonly SimulatedIdentities _identities;

    /// <summary>The faults already injected. Each hits a node only once, so that recovery can be rehearsed.</summary>
    private readonly HashSet<(string Node, ClientFaults Faults)> _struck = [];

    /// <param name="has">Whether a misconfiguration is injected on a node.</param>
    /// <param name="boots">How often a node has booted; null while its machine is off.</param>
    public ValidatorContainers(
        KubernetesStore store,
        TimeProvider time,
        Func<Misconfiguration, string, bool> has,
        Func<string, int?> boots,
        Func<string, CpuManager?> cpus,
        SimulatedIdentities identities
    )
    {
        _store = store;
        _has = has;
        _boots = boots;
        _cpus = cpus;
        _identities = identities;
        Rpc = new(
            time,
            (fault, node) => boots(node) is not null && (has(fault, node) || (fault == Misconfiguration.ValidatorLeads && Answers(node))),
            node => HashCode.Combine(boots(node), FindPod(node)?.Text("metadata", "uid")),
            ReadClient
        );
    }

    public SimulatedValidators Rpc { get; }

    /// <summary>True if a validator runs on the node, from a pod or an injected fault.</summary>
    public bool Listens(string node) => _has(Misconfiguration.ValidatorLeads, node) || Answers(node);

    /// <returns>
    /// The holder record, which says whether the node starts with the staked identity; null if the path refers to any other file.
    /// </returns>
    public static string? ReadRecord(SimulatedIdentities? identities, string path)
    {
        if (identities is null || path.Split($"/{HolderScripts.RecordFile}") is not [_, var key])
        {
            return null;
        }

        lock (identities)
        {
            return identities.ReadRecord(key);
        }
    }

    /// <returns>Null unless the command is an identity switch step, an RPC request or the query for the container's CPUs.</returns>
    public async Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken)
    {
        var node = pod.Text("spec", "nodeName")!;
        if (_boots(node) is null)
        {
            return new(1, "", "error dialing backend: the machine is off\n");
        }

        if (command.Arguments is ["sh", "-c", CpuPlacement.Script])
        {
            return new(0, $"{_cpus(node)?.ListCpus(pod, command.Container)}\n");
        }

        if (command.Arguments is not ["timeout", _, "bash", "-c", _, HolderScripts.Name, var step, ..])
        {
            return Rpc.Run(node, command.Arguments);
        }

        var input = "";
        using var reader = new StreamReader(command.Input, leaveOpen: true);
        while (step == "take" && !input.EndsWith("end\n", StringComparison.Ordinal))
        {
            input += await reader.ReadLineAsync(cancellationToken) is { } line ? $"{line}\n" : throw new EndOfStreamException();
        }

        if (Rpc.IsStarting(node))
        {
            Rpc.LetTimePass();
        }

        var keys = ReadKeys(node);
        var identity = Answers(node) && Rpc.HasRpc(node) ? keys?.Identity : null;
        var result = CompoundCommands.Run(command.Arguments, words =>
            words[5] == HolderScripts.Name ? RunStep(words) : Rpc.Ask(node, words[^2])
        );
        return new(result.ExitCode, result.Output, result.Error);

        CommandResult RunStep(IReadOnlyList<string> words)
        {
            lock (_identities)
            {
                return _identities.Step(node, [.. words.Skip(6)], input, identity, keys?.Staked);
            }
        }
    }

    /// <summary>Simulates a command that runs on a stopped validator's disks, and returns its exit code.</summary>
    public int Work(IReadOnlyList<string> command)
    {
        if (command is ["bash", "-c", _, DataFolders.ScriptName, var key, ..])
        {
            lock (_identities)
            {
                _identities.Empty(key);
            }
        }

        return SimulatedWork.Answer(command).ExitCode;
    }

    private bool Answers(string node) => !_has(Misconfiguration.ValidatorSilent, node) && FindPod(node) is not null;

    private IEnumerable<JsonObject> Pods =>
        _store
            .List(BuiltInResources.Pods)
            .Items.Select(pod => pod.Json)
            .Where(pod => pod.Text("status", "phase") == "Running" && PodJson.FindContainer(pod["spec"]) is not null)
            .Where(pod => _boots(pod.Text("spec", "nodeName") ?? "") is not null);

    private JsonObject? FindPod(string node) => Pods.FirstOrDefault(pod => pod.Text("spec", "nodeName") == node);

    private SimulatedValidatorState? ReadClient(string node)
    {
        if (ReadKeys(node) is not { } keys || FindPod(node) is not { } pod)
        {
            return null;
        }

        return keys with
        {
            WaitsForSupermajority = WaitsForSupermajority(node, pod),
            HasBamUrl = HasOption(pod, "--bam-url"),
            Version = $"{ValidatorSettings.FindImage(pod)}".Split(":v") is [_, var tag] ? tag.Split('-', '@')[0] : keys.Version,
        };
    }

    private bool WaitsForSupermajority(string node, JsonObject pod) =>
        HasOption(pod, "--wait-for-supermajority") && Rpc.StartedDuringHalt(node) && !Rpc.IsStarting(node);

    private static bool HasOption(JsonObject pod, string name) => PodJson.ReadOptions(pod["spec"]).Any(option => option.Name == name);

    /// <summary>
    /// Returns a validator's keys. The staked identity is derived from the file in its Secret, and the vote account belongs to that
    /// identity.
    /// </summary>
    private SimulatedValidatorState? ReadKeys(string node)
    {
        if (
            FindPod(node) is not { } pod
            || pod.Items("spec", "volumes")
                .Select(volume => Find(BuiltInResources.Secrets, pod, volume.Text("secret", "secretName"))?.Text("data", "identity.json"))
                .FirstOrDefault(found => found is not null)
                is not { } file
        )
        {
            return null;
        }

        var keys = SimulatedValidatorState.From(file);

        // The keys to report if the pod passes no public key to --vote-account. A validator that Slipway deployed is then non-voting, so it
        // gets an unrelated vote account. Any other validator keeps the derived account, because it may pass its vote account as a file.
        var withoutAccount = pod.Text("metadata", "labels", ValidatorManifest.PairLabel) is null
            ? keys
            : SimulatedValidatorState.From("a stranger") with
            {
                Identity = keys.Identity,
            };
        List<VotingContainer> voting = [.. Pods.Select(Describe).OfType<VotingContainer>().DistinctBy(container => container.Node)];
        var isStarting = Rpc.IsStarting(node) || WaitsForSupermajority(node, pod);
        var ordered = FindOrderedFaults(node);
        lock (_identities)
        {
            _identities.Advance(Rpc.Newest, voting);
            SetFaults(node, isStarting, ordered);
            if (voting.Find(container => container.Node == node) is not { VoteAccount: var account })
            {
                return withoutAccount;
            }

            var identity = _identities.IsHolder(node) ? keys.Staked : SimulatedIdentities.UnstakedKey(node);
            return new(identity, keys.Staked, account)
            {
                LastVote = _identities.FindLastVote(account) ?? 0,
                StandsAt = _identities.FindStandingSlot(node),
                WaitsForTerm = _identities.IsWaiting(node),
                IsFrozen = _identities.Has(node, ClientFaults.Frozen),
            };
        }
    }

    private ClientFaults FindOrderedFaults(string node) =>
        (_has(Misconfiguration.HolderHangs, node) ? ClientFaults.Frozen : ClientFaults.None)
        | (_has(Misconfiguration.HolderStands, node) ? ClientFaults.LacksOwnBlock : ClientFaults.None);

    private void SetFaults(string node, bool isStarting, ClientFaults ordered)
    {
        if (isStarting)
        {
            _identities.Inflict(node, ClientFaults.Starting);
        }
        else if (_identities.Has(node, ClientFaults.Starting))
        {
            _identities.Cure(node, ClientFaults.Starting);
        }

        if (_identities.IsHolder(node) && _struck.Add((node, ordered)))
        {
            _identities.Inflict(node, ordered);
        }
    }

    private VotingContainer? Describe(JsonObject pod)
    {
        var node = pod.Text("spec", "nodeName")!;
        return VotingContainer.From(pod, node, $"{_boots(node)} {pod.Text("metadata", "uid")}", name =>
            Find(BuiltInResources.ConfigMaps, pod, name)
        );
    }

    /// <summary>Finds an object in the pod's namespace.</summary>
    private JsonObject? Find(ResourceType type, JsonObject pod, string? name) =>
        _store.List(type).Items.FirstOrDefault(item => item.Namespace == pod.Text("metadata", "namespace") && item.Name == name)?.Json;
}
