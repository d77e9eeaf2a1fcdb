namespace Slipway.Core.Validators;

/// <summary>
/// Collects evidence that a holder works: it produces a block or, if no leader slot is due, votes for the whole trial time.
/// </summary>
internal sealed class HolderProof(TimeSpan trialTime)
{
    /// <summary>
    /// If the holder's next leader slot is at most this many slots (40 to 80 seconds) after the trial's start, the trial waits for its
    /// block.
    /// </summary>
    private const int NearSlots = 200;

    private const int LeaderWindow = 4;

    /// <summary>
    /// The maximum time that one observation of progress adds to the holder's proven working time. A longer interval between observations
    /// is a pause and proves nothing.
    /// </summary>
    private static readonly TimeSpan s_longestStep = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan s_doubted = TimeSpan.FromSeconds(30);

    private VoteProgress? _last;
    private long? _firstSlot;
    private TimeSpan _worked;
    private BlockProduction? _production;
    private long? _leaderSlot;
    private int _counts;
    private int _skippedWindows;
    private bool _hasBlock;

    /// <summary>A description of the evidence; null until the proof is complete.</summary>
    public string? Evidence =>
        _last switch
        {
            _ when _hasBlock => "it has made a block",
            _ when _worked < trialTime || IsBlockDue => null,
            { HasStake: false } => $"it has no stake, and has replayed for {DurationText.Format(trialTime)}",
            _ => $"it has voted for {DurationText.Format(trialTime)}, but was not seen to produce a block",
        };

    /// <summary>
    /// Describes a failed trial, or is null. Every leader occasionally misses a leader window, so only a second miss is a failure.
    /// </summary>
    public string? Fault => _skippedWindows > 1 ? "it has made no block in two leader windows" : null;

    public string Awaited =>
        (IsBlockDue ? $"it must make a block at slot {_leaderSlot}" : $"it must vote for {DurationText.Format(trialTime)}")
        + "; --skip-catch-up does not wait for that";

    private bool IsBlockDue => _leaderSlot is { } slot && (_skippedWindows > 0 || (_counts == 1 && slot - _firstSlot <= NearSlots));

    /// <summary>
    /// Returns the last slot that was both replayed and voted on. Votes alone are not enough, because a holder whose replay has stalled
    /// still sends skip votes.
    /// </summary>
    public static long FindWorkedSlot(VoteProgress votes) => votes.HasStake ? Math.Min(votes.Slot, votes.LastVote) : votes.Slot;

    /// <param name="passed">The time since the holder last made progress.</param>
    /// <returns>True if the holder has made progress.</returns>
    public bool NoteWork(VoteProgress now, TimeSpan passed)
    {
        if (_last is not null && FindWorkedSlot(now) <= FindWorkedSlot(_last))
        {
            return false;
        }

        _last = now;
        _firstSlot = _firstSlot ?? now.Slot;
        _worked += passed < s_longestStep ? passed : s_longestStep;
        return true;
    }

    /// <summary>
    /// True if it is time to read the block production. Only finalized blocks are counted, so the first reading waits until the previous
    /// holder's last blocks are final.
    /// </summary>
    public bool IsCountDue(VoteProgress now) =>
        Math.Min(now.Final, FindWorkedSlot(now)) >= (_counts == 0 ? _firstSlot : _leaderSlot + LeaderWindow);

    /// <param name="production">
    /// The client's block production. If it is null or shows no new leader slots, no block is required: the client only has to keep working
    /// past its expected leader slots.
    /// </param>
    public void NoteCount(BlockProduction? production, long? nextLeaderSlot)
    {
        // The client's counters reset with each epoch.
        if (production?.LeaderSlots < _production?.LeaderSlots)
        {
            _production = new(0, 0);
        }

        if (_production is { } before && production?.LeaderSlots > before.LeaderSlots)
        {
            _hasBlock = production.LeaderSlots - production.Skipped > before.LeaderSlots - before.Skipped;
            _skippedWindows += _hasBlock ? 0 : 1;
        }

        _production = production;
        _leaderSlot = nextLeaderSlot;
        _counts++;
    }

    /// <summary>Discards the last 30 seconds of voting time and the block counts, because the client may have crashed.</summary>
    public void Restart()
    {
        _worked = _worked > s_doubted ? _worked - s_doubted : TimeSpan.Zero;
        _firstSlot = null;
        _production = null;
        _leaderSlot = null;
        _counts = 0;
    }
}
