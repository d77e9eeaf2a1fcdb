using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Simulates how voting validators handle the staked identity: the scripts in their pods, the cluster's last vote, and the files on each
/// ledger disk. These files are the vote history and the holder record, which says whether the node is the holder (runs with the staked
/// identity). Like the real client, the simulation does not prevent two holders or a stale vote history. Not thread-safe.
/// </summary>
/// <param name="harm">Called for anything that would get an identity banned, or make its client panic or stall.</param>
internal sealed class SimulatedIdentities(Action<string> harm)
{
    /// <summary>How far a validator's votes can be ahead of the current slot: the remaining three of a leader's four slots.</summary>
    private const int VotesAhead = 3;

    /// <summary>A client panics if it takes the staked identity within this many slots before a leader slot.</summary>
    private const int PanicSlots = 2;

    private static readonly string s_otherKey = DeriveKey("another key");

    private const ClientFaults NoVotes = ClientFaults.Starting | ClientFaults.Frozen | ClientFaults.Mute;

    private readonly Dictionary<string, Ledger> _ledgers = [];

    private readonly Dictionary<string, long> _lastVotes = [];

    private Dictionary<string, Client> _running = [];

    private long _slot;

    public Func<long, bool> IsLeaderSlot { get; set; } = _ => false;

    /// <summary>Returns how many slots a node's replay is behind the cluster.</summary>
    public Func<string, long> SlotsBehind { get; set; } = _ => 0;

    /// <summary>
    /// Lets the validators that have the staked identity vote up to this slot. Then starts and stops validators to match the running
    /// containers.
    /// </summary>
    /// <param name="containers">The containers that are running now.</param>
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

    /// <summary>
    /// True if the node's container is waiting to start its client until its ConfigMap contains the counter of identity switches (the
    /// term).
    /// </summary>
    public bool IsWaiting(string node) => _running.GetValueOrDefault(node)?.IsWaiting == true;

    /// <summary>Derives a valid public key from any text.</summary>
    public static string DeriveKey(string seed) => SolanaKey.Format(SHA256.HashData(Encoding.UTF8.GetBytes(seed)));

    public static string UnstakedKey(string node) => DeriveKey($"unstaked key of {node}");

    public bool IsHolder(string node) => _running.GetValueOrDefault(node)?.IsStaked == true;

    /// <returns>Null if no validator has voted with the account yet.</returns>
    public long? FindLastVote(string voteAccount) => _lastVotes.TryGetValue(voteAccount, out var slot) ? slot : null;

    /// <returns>
    /// The holder record (the file that says whether the node starts with the staked identity), or null if the ledger disk has none.
    /// </returns>
    public string? ReadRecord(string key) => _ledgers.GetValueOrDefault(key)?.Record;

    /// <summary>
    /// Simulates how empty.sh updates the holder record when it deletes a validator's data. Afterwards, the node does not start with the
    /// staked identity.
    /// </summary>
    public void Empty(string key)
    {
        if (!_ledgers.TryGetValue(key, out var ledger))
        {
            return;
        }

        var record = HolderRecord.Parse(ledger.Record ?? "");
        ledger.Record = record switch
        {
            { State: HolderRecord.Holder } => $"{HolderRecord.Released} {record.Term} emptied",
            { State: HolderRecord.Released, IsEmptiedHolder: false } => $"{HolderRecord.Spare} 0 emptied",
            _ => record?.Text,
        };
    }

    public void ReplaceDisk(string node, string voteAccount) => _ledgers.Remove(HolderScripts.KeyOf(node, voteAccount));

    public bool Has(string node, ClientFaults faults) => _running.GetValueOrDefault(node)?.Has(faults) == true;

    /// <summary>Injects faults, which last until the node's container restarts.</summary>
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

    /// <summary>Removes faults. A hung set-identity call then takes effect, although its caller has already timed out.</summary>
    public void Cure(string node, ClientFaults faults)
    {
        if (_running.TryGetValue(node, out var client))
        {
            client.Faults &= ~faults;
            if (client.LateCall is { } staked)
            {
                client.LateCall = null;
                _ = SetIdentity(client, staked, seconds: 0);
            }
        }
    }

    /// <returns>The slot at which the node's replay has stalled; null while it advances.</returns>
    public long? FindStandingSlot(string node) => IsHolder(node) && Has(node, ClientFaults.LacksOwnBlock) ? _running[node].StandsAt : null;

    /// <summary>Simulates <see cref="HolderScripts.Step"/>, which runs one step of an identity switch in a validator's pod.</summary>
    /// <param name="words">The script's arguments.</param>
    /// <param name="identity">The identity that the client reports; null while its RPC does not respond.</param>
    /// <param name="secretKey">The public key in the validator's Secret; null for the key that each step expects.</param>
    public CommandResult Step(string node, IReadOnlyList<string> words, string input, string? identity, string? secretKey = null)
    {
        if (Has(node, ClientFaults.Frozen))
        {
            identity = null;
        }

        if (Has(node, ClientFaults.WrongKey))
        {
            secretKey = s_otherKey;
        }

        var client = _running.GetValueOrDefault(node);
        var arguments = new ScriptArguments(words);
        if (arguments.Step == "kill")
        {
            var isRevoked = client is { IsWaiting: false } && Kill(client, arguments.RecordAfterKill);
            return Succeed(isRevoked ? HolderScripts.Revoked : "");
        }

        if (Has(node, ClientFaults.Locked))
        {
            return Postpone($"could not lock {arguments.LedgerFolder}");
        }

        if (arguments.Step == "show")
        {
            var unstakedKey = IsHolder(node) ? UnstakedKey(node) : identity;
            return Succeed($"{ReadRecord(arguments.RecordKey)}\n{secretKey}\n{unstakedKey}\n");
        }

        if (client is null)
        {
            return Postpone("its RPC does not answer");
        }

        return new StepScript(this, client, arguments, input, identity, secretKey).Run();
    }

    /// <returns>True if the new holder record was written to the ledger disk.</returns>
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
            client.Faults &= ~ClientFaults.LacksOwnBlock;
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

    private static CommandResult Succeed(string output) => new(0, output, "");

    private static CommandResult Fail(string reason) => new(1, "", reason);

    private static CommandResult Postpone(string reason) => new(HolderScripts.Postponed, "", reason);

    private void Start(VotingContainer container)
    {
        var key = HolderScripts.KeyOf(container.Node, container.VoteAccount);
        _ledgers.TryAdd(key, new());
        var client = new Client(container, _ledgers[key]);
        _running[container.Node] = client;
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
        else if (client.Ledger.History is null && _slot <= FindLastVote(account))
        {
            harm($"{node} votes again on old slots");
        }
        else if (client.Ledger.History < FindLastVote(account))
        {
            harm($"{node} starts from a stale vote history");
        }

        client.IsStaked = true;
        Vote(client);
    }

    private void Vote(Client holder)
    {
        if (!holder.Has(NoVotes))
        {
            var vote = _slot + VotesAhead;
            holder.Ledger.History = vote;
            _lastVotes[holder.Container.VoteAccount] = vote;
        }
    }

    /// <summary>The positional arguments of the scripts in <see cref="HolderScripts"/>.</summary>
    private sealed class ScriptArguments(IReadOnlyList<string> words)
    {
        public string Step => words[0];

        public string LedgerFolder => words[1];

        public string RecordKey => words[2];

        public string RecordAfterKill => words[3];

        public string StakedIdentity => words[4];

        public string ExpectedRecord => words[5];

        public string NextRecord => words[6];

        /// <summary>The first and the last slot in which the step may run; empty if it may run at any time.</summary>
        public long[] ParseWindow() => [.. words.Skip(7).Select(word => long.Parse(word, CultureInfo.InvariantCulture))];
    }

    /// <summary>
    /// One run of an identity switch step that changes whether the node starts with the staked identity. Each stage returns null to
    /// continue, or the result that ends the step.
    /// </summary>
    private sealed class StepScript(
        SimulatedIdentities cluster,
        Client client,
        ScriptArguments arguments,
        string input,
        string? identity,
        string? secretKey
    )
    {
        private string Staked => arguments.StakedIdentity;

        private string HistoryFile => $"vote_history-{Staked}.bin";

        public CommandResult Run()
        {
            Func<CommandResult?>[] stages = arguments.Step switch
            {
                "record" => [CheckRecord, CheckRpc, CheckStaked, WriteRecord],
                "spare" => [CheckRecord, CheckUnstaked, WriteRecord, ArchiveHistory],
                "prepare" => [CheckSecret, CheckRecord, CheckRpc, CheckUnstaked, CreateKey, TryAdminSocket, WriteRecord, ArchiveHistory],
                "release" => [CheckRecord, CheckRpc, CreateKey, CheckWindow, WriteRecord, Release, CheckIdle, ArchiveHistory, PrintHistory],
                "take" => [CheckSecret, CheckInput, CheckRecord, CheckRpc, CheckUnstaked, CheckWindow, WriteRecord, TakeOver],
                _ => throw new NotSupportedException($"there is no step '{arguments.Step}'"),
            };
            foreach (var stage in stages)
            {
                if (stage() is { } result)
                {
                    return result;
                }
            }

            return Succeed("");
        }

        private CommandResult? CheckRecord()
        {
            var current = client.Ledger.Record ?? HolderScripts.NoRecord;
            return current == arguments.ExpectedRecord ? null : Postpone("its record of the holder has changed meanwhile");
        }

        private CommandResult? CheckRpc() => identity is null ? Postpone("its RPC does not answer") : null;

        private CommandResult? CheckStaked() => identity == Staked ? null : Postpone($"it does not run as {Staked}");

        private CommandResult? CheckUnstaked() => identity == Staked ? Postpone("it has the identity already") : null;

        private CommandResult? CheckSecret() =>
            secretKey is null || secretKey == Staked ? null : Fail($"identity.json in its Secret is not {Staked}");

        private CommandResult? CheckInput() =>
            input.EndsWith("end\n", StringComparison.Ordinal) ? null : Postpone("the vote history did not arrive whole");

        private CommandResult? CheckIdle() => client.Has(ClientFaults.KeepsVoting) ? Fail("its vote history keeps changing") : null;

        private CommandResult? CheckWindow() =>
            arguments.ParseWindow() switch
            {
                [var first, _] when cluster._slot - cluster.SlotsBehind(client.Container.Node) < first => Postpone("it has fallen behind"),
                [_, var last] when cluster._slot > last => Postpone("a leader slot is about to begin"),
                _ => null,
            };

        private CommandResult? CreateKey() =>
            client.Has(ClientFaults.NoKeygen) ? Fail($"it cannot make an unstaked key in {arguments.LedgerFolder}") : null;

        private CommandResult? TryAdminSocket() => cluster.SetIdentity(client, staked: false, seconds: 10);

        private CommandResult? WriteRecord()
        {
            if (client.Has(ClientFaults.DiskFull))
            {
                return Fail($"it cannot write to {arguments.LedgerFolder}");
            }

            client.Ledger.Record = arguments.NextRecord;
            return null;
        }

        private CommandResult? Release()
        {
            if (identity != Staked)
            {
                return null;
            }

            return cluster.SetIdentity(client, staked: false, seconds: 5) ?? Confirm(!client.IsStaked, "let go of");
        }

        private CommandResult? ArchiveHistory()
        {
            client.Ledger.Released = client.Ledger.History ?? client.Ledger.Released;
            client.Ledger.History = null;
            return null;
        }

        private CommandResult PrintHistory() =>
            client.Ledger.Released is { } history
                ? Succeed($"{HistoryFile} {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{history}"))}\n")
                : Succeed("");

        private CommandResult? TakeOver()
        {
            client.Ledger.Released = null;
            client.Ledger.History = null;
            if (input.Split(' ', '\n') is [var name, var content, "end", ""] && name == HistoryFile)
            {
                client.Ledger.History = long.Parse(Convert.FromBase64String(content), CultureInfo.InvariantCulture);
            }

            return cluster.SetIdentity(client, staked: true, seconds: 10) ?? Confirm(client.IsStaked, "take");
        }

        private CommandResult? Confirm(bool isDone, string verb) => isDone ? null : Fail($"it was not seen to {verb} {Staked}");
    }

    /// <summary>A ledger disk. A vote history is represented by its last slot.</summary>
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

        /// <summary>
        /// The key of the hanging set-identity call: true for the staked key, false for the unstaked key, and null if no call hangs.
        /// </summary>
        public bool? LateCall { get; set; }

        public bool Has(ClientFaults faults) => (Faults & faults) != ClientFaults.None;
    }
}

/// <param name="Run">Changes whenever the container starts again.</param>
/// <param name="Term">The counter of identity switches, from the ConfigMap that the pod mounts; 0 if it has none.</param>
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
