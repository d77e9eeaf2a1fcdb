using Slipway.Core.Validators;

namespace Slipway.Core.Failover;

/// <summary>A pulse is what one client tells of the chain: the newest slot that it has replayed, and the validator's last vote.</summary>
internal sealed record Pulse(long Slot, long LastVote, bool HasStake)
{
    /// <summary>It runs with the staked identity.</summary>
    public bool IsHolder { get; init; }

    public long SlotsSinceVote => Slot - LastVote;
}

/// <summary>
/// Counts the slots in which a validator did not work. Only slots count that a client was seen to replay, so neither a chain that stands
/// nor a daemon that sees nothing adds to a count.
/// </summary>
internal sealed class VoteTally
{
    public const int Limit = CatchUp.MaxSlotsMissed;

    /// <summary>One look never reaches the limit alone.</summary>
    private const int MaxPerLook = 20;

    /// <summary>A chain that has stood goes on with a much later slot, and nobody could vote on those in between.</summary>
    private const int MaxAfterPause = 4;

    private readonly Dictionary<string, Count> _counts = [];

    /// <summary>The slot that each node had told before the last look. The answers of one look may be seconds apart.</summary>
    private Dictionary<string, long> _before = [];

    private bool _hasLostPulse;

    /// <summary>These nodes have answered the last look.</summary>
    public IReadOnlyDictionary<string, Pulse> Pulses { get; private set; } = new Dictionary<string, Pulse>();

    /// <summary>The last look has shown a recent vote that no node had shown before, and no node that replays misses the votes.</summary>
    public bool HasNewVote { get; private set; }

    public bool IsSilent => Pulses.Keys.Any(MissesVotes);

    public bool IsSuspect => IsSilent || Pulses.Keys.Any(Stands);

    /// <summary>A node has just fallen silent, or a count is on its way to the limit, so it is worth looking more often.</summary>
    public bool IsCounting => _hasLostPulse || Pulses.Keys.Any(node => _counts[node] is { Passed: > 0, Silent: >= Limit / 2 and < Limit });

    /// <summary>Tells whether a node has told this slot at the last two looks.</summary>
    public bool StaysAt(string node, long slot) => Pulses.GetValueOrDefault(node)?.Slot == slot && _before.GetValueOrDefault(node) == slot;

    public bool Replays(string node) => Pulses.ContainsKey(node) && _counts[node].Passed > 0;

    /// <summary>Tells whether a node replays, and has seen no vote for <see cref="Limit"/> slots.</summary>
    public bool MissesVotes(string node) => Replays(node) && _counts[node].Silent >= Limit && !ReplaysThePast(node);

    /// <summary>Tells whether a node has told the same slot while another replayed <see cref="Limit"/> slots.</summary>
    public bool Stands(string node) => Pulses.ContainsKey(node) && _counts[node].Standing >= Limit;

    /// <summary>Tells whether a node was a holder that stood when it last answered.</summary>
    public bool StoodAsHolder(string node) => _counts.GetValueOrDefault(node) is { Pulse.IsHolder: true, Standing: >= Limit };

    /// <summary>Checks whether a node ran without the staked identity when it last responded.</summary>
    public bool WasSpare(string node) => _counts.GetValueOrDefault(node) is { Pulse.IsHolder: false };

    /// <summary>Tells whether a node is so far behind another that it can make no blocks.</summary>
    public bool Lags(string node) =>
        Pulses.TryGetValue(node, out var own) && _before.Values.Max(slot => (long?)slot) - own.Slot > CatchUp.HealthyBehind;

    public void Add(IReadOnlyDictionary<string, Pulse> pulses)
    {
        _before = _counts.ToDictionary(one => one.Key, one => one.Value.Pulse.Slot);
        var newest = _counts.Values.Max(count => (long?)count.Pulse.LastVote);
        var passed = pulses.ToDictionary(one => one.Key, one => _counts.GetValueOrDefault(one.Key)?.SlotsUntil(one.Value) ?? 0);
        foreach (var (node, pulse) in pulses)
        {
            var last = _counts.GetValueOrDefault(node);
            var silent = last?.Pulse.LastVote == pulse.LastVote ? last.Silent + passed[node] : Math.Min(pulse.SlotsSinceVote, passed[node]);
            var standing = last?.Pulse.Slot == pulse.Slot ? last.Standing + passed.Values.Max() : 0;

            // An account that gets its stake with a new epoch needs time for its first vote.
            _counts[node] = pulse.HasStake ? new(pulse, passed[node], silent, standing) : new(pulse, passed[node], 0, 0);
        }

        _hasLostPulse = Pulses.Keys.Except(pulses.Keys).Any();
        Pulses = pulses;
        HasNewVote = !IsSilent && pulses.Values.Any(pulse => pulse.LastVote > newest && pulse.SlotsSinceVote < Limit);
    }

    /// <summary>Starts all counts again, because a new holder does not answer for the silence of the last one.</summary>
    public void Restart()
    {
        foreach (var (node, count) in _counts.ToList())
        {
            _counts[node] = new(count.Pulse, 0, 0, 0);
        }
    }

    /// <summary>A former holder that catches up replays the very outage that it has caused.</summary>
    private bool ReplaysThePast(string node) => Pulses.Values.Any(other => other.LastVote > Pulses[node].Slot + (Limit / 2));

    /// <param name="Passed">The slots that count for the node's last look.</param>
    private sealed record Count(Pulse Pulse, long Passed, long Silent, long Standing)
    {
        public long SlotsUntil(Pulse next) => Math.Clamp(next.Slot - Pulse.Slot, 0, Passed > 0 ? MaxPerLook : MaxAfterPause);
    }
}
