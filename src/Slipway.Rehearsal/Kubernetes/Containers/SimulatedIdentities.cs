using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Validators;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Voting validators as far as their identity goes: the ledger disks with record and vote history, the scripts of their pods, and the
/// cluster's last vote. As the real client, it refuses neither a second holder nor a stale vote history. Not safe for several threads.
/// </summary>
/// <param name="harm">Told of what would get an identity banned, or make its client panic or stand.</param>
internal sealed class SimulatedIdentities(Action<string> harm)
{
    /// <summary>A validator votes to the end of the leader's four slots.</summary>
    private const int VotesAhead = 3;

    /// <summary>A client panics when it takes the identity this close to a leader slot.</summary>
    private const int PanicSlots = 2;

    private const string OtherKey = "Another111111111111111111111111111111111111";

    private const ClientFaults NoVotes = ClientFaults.Starting | ClientFaults.Frozen | ClientFaults.Mute;

    private readonly Dictionary<string, Ledger> _ledgers = [];

    private readonly Dictionary<string, long> _lastVotes = [];

    private Dictionary<string, Client> _running = [];

    private long _slot;

    public Func<long, bool> IsLeaderSlot { get; set; } = _ => false;

    /// <summary>Tells how far a node's replay is behind the cluster.</summary>
    public Func<string, long> SlotsBehind { get; set; } = _ => 0;

    /// <summary>Lets the holders vote up to this slot, and then starts and ends validators.</summary>
    /// <param name="containers">Those that run now.</param>
    public void Advance(long slot, IEnumerable<VotingContainer> containers)
    {
        _slot = slot;
        foreach (var holder in _running.Values.Where(client => client.IsStaked))
        {
            Vote(holder);
        }

        var all = containers.ToList();
        var starting = all.FindAll(container =>
            _running.GetValueOrDefault(container.Node) is not { IsWaiting: false } client || client.Container.Run != container.Run
        );
        _running = all.Except(starting).ToDictionary(container => container.Node, container => _running[container.Node]);
        starting.ForEach(Start);
    }

    /// <summary>Tells whether the node's container waits for a term, and has started no client.</summary>
    public bool IsWaiting(string node) => _running.GetValueOrDefault(node)?.IsWaiting == true;

    public bool IsHolder(string node) => _running.GetValueOrDefault(node)?.IsStaked == true;

    /// <returns>Null while nobody has voted with the account.</returns>
    public long? FindLastVote(string voteAccount) => _lastVotes.TryGetValue(voteAccount, out var slot) ? slot : null;

    /// <returns>Null where there is no record.</returns>
    public string? ReadRecord(string key) => _ledgers.GetValueOrDefault(key)?.Record;

    /// <summary>Changes a record as empty.sh does.</summary>
    public void Empty(string key) =>
        _ledgers
            .GetValueOrDefault(key)
            ?.Record = HolderRecord.Parse(ReadRecord(key) ?? "") switch
            {
                { State: HolderRecord.Holder, Term: var term } => $"{HolderRecord.Released} {term} emptied",
                { State: HolderRecord.Released, IsEmptiedHolder: false } => $"{HolderRecord.Spare} 0 emptied",
                var other => other?.Text,
            };

    public void ReplaceDisk(string node, string voteAccount) => _ledgers.Remove(HolderScripts.KeyOf(node, voteAccount));

    public bool Has(string node, ClientFaults faults) => _running.GetValueOrDefault(node)?.Has(faults) == true;

    /// <summary>The faults end with the container that runs now.</summary>
    public void Inflict(string node, ClientFaults faults)
    {
        if (_running.TryGetValue(node, out var client))
        {
            if (!client.Has(ClientFaults.LacksOwnBlock))
            {
                client.StandsAt = _slot - SlotsBehind(node);
            }

            client.Faults |= faults;
        }
    }

    /// <summary>A call that hung is carried out now, although its caller has gone.</summary>
    public void Cure(string node, ClientFaults faults)
    {
        if (_running.TryGetValue(node, out var client))
        {
            client.Faults &= ~faults;
            if (client.LateCall is { } staked)
            {
                client.LateCall = null;
                _ = SetIdentity(client, staked, 0);
            }
        }
    }

    /// <returns>Null while the node's replay advances.</returns>
    public long? FindStandingSlot(string node) => IsHolder(node) && Has(node, ClientFaults.LacksOwnBlock) ? _running[node].StandsAt : null;

    /// <summary>Does what <see cref="HolderScripts.Step"/> does.</summary>
    /// <param name="words">Its arguments.</param>
    /// <param name="identity">The one that the validator tells; null while its RPC does not answer.</param>
    /// <param name="secretKey">The public key in its Secret; null for the one that each step expects.</param>
    public CommandResult Step(string node, IReadOnlyList<string> words, string input, string? identity, string? secretKey = null)
    {
        if (Has(node, ClientFaults.Frozen))
        {
            identity = null;
        }

        if (Has(node, ClientFaults.WrongKey))
        {
            secretKey = OtherKey;
        }

        var unstakedKey = IsHolder(node) ? OtherKey : identity;
        return (words[0], _running.GetValueOrDefault(node)) switch
        {
            (not "kill", _) when Has(node, ClientFaults.Locked) => Postpone($"could not lock {words[1]}"),
            ("show", _) => new(0, $"{ReadRecord(words[2])}\n{secretKey}\n{unstakedKey}\n", ""),
            ("kill", var client) => new(0, client is { IsWaiting: false } && Kill(client, words[3]) ? HolderScripts.Revoked : "", ""),
            (_, null) => Postpone("its RPC does not answer"),
            (_, var client) => Change(client, words, input, identity, secretKey) ?? new(0, "", ""),
        };
    }

    /// <returns>Whether it has written the record.</returns>
    private static bool Kill(Client client, string record)
    {
        var canWrite = !client.Has(ClientFaults.DiskFull | ClientFaults.Locked);
        client.IsStaked = false;
        client.LateCall = null;
        if (canWrite)
        {
            client.Ledger.Record = record;
        }

        return canWrite;
    }

    /// <summary>Each part returns null to go on, or the result that ends the step.</summary>
    private CommandResult? Change(Client client, IReadOnlyList<string> words, string input, string? identity, string? secretKey)
    {
        var ledger = client.Ledger;
        var staked = words[4];
        var file = $"vote_history-{staked}.bin";
        return words[0] switch
        {
            "record" => Begin() ?? NeedAnswer() ?? NeedStake() ?? Commit(),
            "spare" => Begin() ?? NeedNoStake() ?? Commit() ?? Shelve(),
            "prepare" => NeedKey()
                ?? Begin()
                ?? NeedAnswer()
                ?? NeedNoStake()
                ?? NeedOwnKey()
                ?? SetIdentity(client, false, 10)
                ?? Commit()
                ?? Shelve(),
            "release" => Begin()
                ?? NeedAnswer()
                ?? NeedOwnKey()
                ?? NeedWindow()
                ?? Commit()
                ?? LetGo()
                ?? Rest()
                ?? Shelve()
                ?? PrintHistory(),
            "take" => NeedKey() ?? NeedInput() ?? Begin() ?? NeedAnswer() ?? NeedNoStake() ?? NeedWindow() ?? Commit() ?? TakeOver(),
            var step => throw new NotSupportedException($"there is no step '{step}'"),
        };

        CommandResult? Begin() =>
            (ledger.Record ?? HolderScripts.NoRecord) == words[5] ? null : Postpone("its record of the holder has changed meanwhile");
        CommandResult? NeedAnswer() => identity is null ? Postpone("its RPC does not answer") : null;
        CommandResult? NeedStake() => identity == staked ? null : Postpone($"it does not run as {staked}");
        CommandResult? NeedNoStake() => identity == staked ? Postpone("it has the identity already") : null;
        CommandResult? NeedKey() => (secretKey ?? staked) == staked ? null : Fail($"identity.json in its Secret is not {staked}");
        CommandResult? NeedInput() =>
            input.EndsWith("end\n", StringComparison.Ordinal) ? null : Postpone("the vote history did not arrive whole");
        CommandResult? NeedOwnKey() => client.Has(ClientFaults.NoKeygen) ? Fail($"it cannot make an unstaked key in {words[1]}") : null;
        CommandResult? LetGo() => identity == staked ? SetIdentity(client, false, 5) ?? Confirm(!client.IsStaked, "let go of") : null;
        CommandResult? Rest() => client.Has(ClientFaults.KeepsVoting) ? Fail("its vote history keeps changing") : null;
        CommandResult? Confirm(bool isDone, string verb) => isDone ? null : Fail($"it was not seen to {verb} {staked}");

        CommandResult? NeedWindow() =>
            words.Skip(7).Select(word => long.Parse(word, CultureInfo.InvariantCulture)).ToList() switch
            {
                [var first, _] when _slot - SlotsBehind(client.Container.Node) < first => Postpone("it has fallen behind"),
                [_, var last] when _slot > last => Postpone("a leader slot is about to begin"),
                _ => null,
            };

        CommandResult? Commit()
        {
            if (client.Has(ClientFaults.DiskFull))
            {
                return Fail($"it cannot write to {words[1]}");
            }

            ledger.Record = words[6];
            return null;
        }

        CommandResult? Shelve()
        {
            ledger.Released = ledger.History ?? ledger.Released;
            ledger.History = null;
            return null;
        }

        CommandResult PrintHistory() =>
            new(0, ledger.Released is null ? "" : $"{file} {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{ledger.Released}"))}\n", "");

        CommandResult? TakeOver()
        {
            ledger.Released = null;
            ledger.History =
                input.Split(' ', '\n') is [var name, var content, "end", ""] && name == file
                    ? long.Parse(Convert.FromBase64String(content), CultureInfo.InvariantCulture)
                    : null;
            return SetIdentity(client, true, 10) ?? Confirm(client.IsStaked, "take");
        }
    }

    private CommandResult? SetIdentity(Client client, bool staked, int seconds)
    {
        if (client.Has(ClientFaults.Starting))
        {
            return Fail("Validator command failed: admin rpc error: Retry once validator start up is complete");
        }

        if (client.Has(ClientFaults.Frozen | ClientFaults.SlowAdmin) || (staked && client.Has(ClientFaults.LateTake)))
        {
            client.LateCall = staked || client.LateCall == true;
            return Fail($"set-identity did not answer within {seconds} s, and may still be carried out");
        }

        if (client.Has(ClientFaults.IgnoresCalls))
        {
            return null;
        }

        if (staked)
        {
            CheckLeaderSlots(client);
            Take(client);
        }
        else
        {
            client.IsStaked = false;
            client.Faults = client.Faults & ~ClientFaults.LacksOwnBlock;
        }

        return null;
    }

    private void CheckLeaderSlots(Client taker)
    {
        var node = taker.Container.Node;
        var lastHeld = FindLastVote(taker.Container.VoteAccount) - VotesAhead;
        if (LeadsBetween(_slot, _slot + PanicSlots))
        {
            harm($"{node} panics: it takes the identity at a leader slot");
        }
        else if (LeadsBetween(_slot - SlotsBehind(node) + 1, lastHeld ?? 0))
        {
            Inflict(node, ClientFaults.LacksOwnBlock);
            harm($"{node} takes the identity without one of its blocks");
        }

        bool LeadsBetween(long first, long last) =>
            first <= last && Enumerable.Range(0, (int)(last - first + 1)).Any(i => IsLeaderSlot(first + i));
    }

    private static CommandResult Fail(string reason) => new(1, "", reason);

    private static CommandResult Postpone(string reason) => new(HolderScripts.Postponed, "", reason);

    private void Start(VotingContainer container)
    {
        var key = HolderScripts.KeyOf(container.Node, container.VoteAccount);
        var client = _running[container.Node] = new(container, _ledgers.GetValueOrDefault(key) ?? (_ledgers[key] = new()));
        var record = HolderRecord.Parse(client.Ledger.Record ?? "");
        if (container is { ObeysRecord: true, Term: 0 } && record?.State == HolderRecord.Holder)
        {
            client.IsWaiting = true;
        }
        else if (!container.ObeysRecord || (record?.State == HolderRecord.Holder && record.Term >= container.Term))
        {
            Take(client);
        }
        else if (record?.State == HolderRecord.Holder)
        {
            client.Ledger.Record = $"{HolderRecord.Spare} 0 revoked";
        }
    }

    private void Take(Client client)
    {
        var node = client.Container.Node;
        var account = client.Container.VoteAccount;
        if (_running.Values.FirstOrDefault(other => other.IsStaked && other.Container.VoteAccount == account) is { } other)
        {
            harm($"an identity has two holders: {other.Container.Node} and {node}");
        }
        else if (FindLastVote(account) is { } last && (client.Ledger.History is { } known ? known < last : _slot <= last))
        {
            harm(client.Ledger.History is null ? $"{node} votes again on old slots" : $"{node} starts from a stale vote history");
        }

        client.IsStaked = true;
        Vote(client);
    }

    private void Vote(Client holder)
    {
        if (!holder.Has(NoVotes))
        {
            holder.Ledger.History = _lastVotes[holder.Container.VoteAccount] = _slot + VotesAhead;
        }
    }

    /// <summary>A vote history is the last slot in it.</summary>
    private sealed class Ledger
    {
        public string? Record { get; set; }

        public long? History { get; set; }

        public long? Released { get; set; }
    }

    private sealed record Client(VotingContainer Container, Ledger Ledger)
    {
        public bool IsStaked { get; set; }

        public bool IsWaiting { get; set; }

        public ClientFaults Faults { get; set; }

        public long StandsAt { get; set; }

        /// <summary>Whether the call that hangs is for the staked key; null when none hangs.</summary>
        public bool? LateCall { get; set; }

        public bool Has(ClientFaults faults) => (Faults & faults) != ClientFaults.None;
    }
}

/// <param name="Run">Changes whenever the container starts again.</param>
/// <param name="Term">In the ConfigMap that its pod mounts.</param>
internal sealed record VotingContainer(string Node, string Run, string VoteAccount, bool ObeysRecord, long Term)
{
    /// <param name="findMap">Gives the ConfigMap of this name in the pod's namespace, or null.</param>
    /// <returns>Null for a pod that does not vote.</returns>
    public static VotingContainer? From(JsonObject pod, string node, string run, Func<string, JsonObject?> findMap)
    {
        var maps = (pod["spec"]!["volumes"] as JsonArray ?? []).Select(volume => (string?)volume!["configMap"]?["name"]).OfType<string>();
        var term = maps.Max(name => HolderRecord.TryTerm((string?)findMap(name)?["data"]?[HolderScripts.TermKey])) ?? 0;
        return
            PodJson.ReadOptions(pod["spec"]).FirstOrDefault(option => option.Name == "--vote-account")?.Value is { } account
            && ValidatorAnswers.IsKey(account)
            ? new(node, run, account, PodJson.ObeysRecord(pod["spec"]), term)
            : null;
    }
}
