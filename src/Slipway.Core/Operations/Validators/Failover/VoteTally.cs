using Slipway.Core.Validators;

namespace Slipway.Core.Failover;

/// <summary>One client's view of the chain: the newest slot that it has replayed, and the validator's last vote.</summary>
internal sealed record ClientSlotReading(long Slot, long LastVote, bool HasStake)
{
    /// <summary>True if the client runs with the staked identity.</summary>
    public bool IsHolder { get; init; }

    public long SlotsSinceVote => Slot - LastVote;
}

/// <summary>
/// Counts the slots in which a validator did not vote or its replay stalled. A slot counts only if a client was seen to replay it, so
/// neither a halted chain nor a disconnected daemon increases a count.
/// </summary>
internal sealed class VoteTally
{
    public const int Limit = CatchUp.MaxSlotsMissed;

    /// <summary>
    /// The maximum number of slots that one poll adds to a count. It is below <see cref="Limit"/>, so that a single poll cannot trigger a
    /// failover.
    /// </summary>
    private const int MaxPerPoll = 20;

    /// <summary>
    /// The maximum number of slots to count when the previous poll showed no progress. A halted chain resumes at a much later slot, and no
    /// validator could vote on the slots in between.
    /// </summary>
    private const int MaxAfterPause = 4;

    private readonly Dictionary<string, Count> _counts = [];

    /// <summary>Each node's slot before the last poll. The responses within one poll may be seconds apart.</summary>
    private Dictionary<string, long> _previousSlots = [];

    private bool _hasLostPulse;

    /// <summary>The responses to the last poll, by node.</summary>
    public IReadOnlyDictionary<string, ClientSlotReading> Pulses { get; private set; } = new Dictionary<string, ClientSlotReading>();

    /// <summary>True if the last poll showed a new, recent vote, and no replaying node reports missing votes.</summary>
    public bool HasNewVote { get; private set; }

    public bool IsSilent => Pulses.Keys.Any(MissesVotes);

    public bool IsSuspect => IsSilent || Pulses.Keys.Any(IsStalled);

    /// <summary>True if a node has just stopped responding or a count is nearing the limit, so polling should speed up.</summary>
    public bool IsCounting =>
        _hasLostPulse || Pulses.Keys.Any(node => _counts[node] is { Replayed: > 0, WithoutVote: >= Limit / 2 and < Limit });

    /// <summary>Checks whether a node reported this slot in both of the last two polls.</summary>
    public bool StaysAt(string node, long slot) =>
        Pulses.GetValueOrDefault(node)?.Slot == slot && _previousSlots.GetValueOrDefault(node) == slot;

    public bool Replays(string node) => Pulses.ContainsKey(node) && _counts[node].Replayed > 0;

    /// <summary>Checks whether a node replays, and has seen no vote for <see cref="Limit"/> slots.</summary>
    public bool MissesVotes(string node) => Replays(node) && _counts[node].WithoutVote >= Limit && !ReplaysThePast(node);

    /// <summary>Checks whether a node has stalled: it reported the same slot while another replayed <see cref="Limit"/> slots.</summary>
    public bool IsStalled(string node) => Pulses.ContainsKey(node) && _counts[node].Stalled >= Limit;

    /// <summary>Checks whether a node was a stalled holder when it last responded.</summary>
    public bool WasStalledHolder(string node) => _counts.GetValueOrDefault(node) is { Pulse.IsHolder: true, Stalled: >= Limit };

    /// <summary>Checks whether a node ran without the staked identity when it last responded.</summary>
    public bool WasSpare(string node) => _counts.GetValueOrDefault(node) is { Pulse.IsHolder: false };

    /// <summary>Checks whether a node is too far behind another node to produce blocks.</summary>
    public bool Lags(string node) =>
        Pulses.TryGetValue(node, out var own) && _previousSlots.Values.Max(slot => (long?)slot) - own.Slot > CatchUp.HealthyBehind;

    public void Add(IReadOnlyDictionary<string, ClientSlotReading> pulses)
    {
        _previousSlots = _counts.ToDictionary(entry => entry.Key, entry => entry.Value.Pulse.Slot);
        var newestKnownVote = _counts.Values.Max(count => (long?)count.Pulse.LastVote);
        var replayed = pulses.ToDictionary(entry => entry.Key, entry => CountReplayedSlots(entry.Key, entry.Value));
        foreach (var (node, pulse) in pulses)
        {
            _counts[node] = Advance(_counts.GetValueOrDefault(node), pulse, replayed[node], replayedByFastest: replayed.Values.Max());
        }

        _hasLostPulse = Pulses.Keys.Except(pulses.Keys).Any();
        Pulses = pulses;
        HasNewVote = !IsSilent && pulses.Values.Any(pulse => pulse.LastVote > newestKnownVote && pulse.SlotsSinceVote < Limit);
    }

    /// <summary>Resets all counts, so that a new holder is not blamed for the votes that its predecessor missed.</summary>
    public void Restart()
    {
        foreach (var (node, count) in _counts.ToList())
        {
            _counts[node] = new(count.Pulse, Replayed: 0);
        }
    }

    /// <summary>
    /// Checks whether a node is replaying old slots, as a previous holder does while it catches up on the period of its own outage.
    /// </summary>
    private bool ReplaysThePast(string node) => Pulses.Values.Any(other => other.LastVote > Pulses[node].Slot + (Limit / 2));

    private long CountReplayedSlots(string node, ClientSlotReading pulse)
    {
        if (!_counts.TryGetValue(node, out var last))
        {
            return 0;
        }

        var max = last.Replayed > 0 ? MaxPerPoll : MaxAfterPause;
        return Math.Clamp(pulse.Slot - last.Pulse.Slot, 0, max);
    }

    private static Count Advance(Count? last, ClientSlotReading pulse, long replayed, long replayedByFastest)
    {
        // Start counting only once the account has stake, because the validator then needs time for its first vote.
        if (!pulse.HasStake || last is { Pulse.HasStake: false })
        {
            return new(pulse, replayed);
        }

        // A new vote restarts the count. Of the slots just replayed, only those after that vote count.
        var replayedAfterVote = Math.Min(pulse.SlotsSinceVote, replayed);
        if (last is null)
        {
            return new(pulse, replayed, WithoutVote: replayedAfterVote);
        }

        var sawNewVote = pulse.LastVote != last.Pulse.LastVote;
        var withoutVote = sawNewVote ? replayedAfterVote : last.WithoutVote + replayed;
        var hasMoved = pulse.Slot != last.Pulse.Slot;
        var stalled = hasMoved ? 0 : last.Stalled + replayedByFastest;
        return new(pulse, replayed, withoutVote, stalled);
    }

    /// <param name="Replayed">
    /// The number of slots that the node replayed between its last two readings, capped at the maximum for one poll.
    /// </param>
    /// <param name="WithoutVote">The slots that the node has replayed since it last saw a new vote.</param>
    /// <param name="Stalled">The slots that other nodes have replayed since this node last advanced.</param>
    private sealed record Count(ClientSlotReading Pulse, long Replayed, long WithoutVote = 0, long Stalled = 0);
}
