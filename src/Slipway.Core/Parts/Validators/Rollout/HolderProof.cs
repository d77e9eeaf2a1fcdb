namespace Slipway.Core.Validators;

/// <summary>Adds up the proof that a holder works: a block, or votes for the trial's time where no block is due.</summary>
internal sealed class HolderProof(TimeSpan trialTime)
{
    /// <summary>A leader slot this near to the trial's start is waited for. That is 40 to 80 seconds.</summary>
    private const int NearSlots = 200;

    private const int LeaderWindow = 4;

    /// <summary>A longer time between two signs of work is a pause, which proves nothing.</summary>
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

    /// <summary>Null until the proof is complete.</summary>
    public string? Evidence =>
        _last switch
        {
            _ when _hasBlock => "it has made a block",
            _ when _worked < trialTime || IsBlockDue => null,
            { HasStake: false } => $"it has no stake, and has replayed for {DurationText.Format(trialTime)}",
            _ => $"it has voted for {DurationText.Format(trialTime)}, but was not seen to produce a block",
        };

    /// <summary>Any leader loses a window now and then, so only the second one counts.</summary>
    public string? Fault => _skippedWindows > 1 ? "it has made no block in two leader windows" : null;

    public string Awaited =>
        (IsBlockDue ? $"it must make a block at slot {_leaderSlot}" : $"it must vote for {DurationText.Format(trialTime)}")
        + "; --skip-catch-up does not wait for that";

    private bool IsBlockDue => _leaderSlot is { } slot && (_skippedWindows > 0 || (_counts == 1 && slot - _firstSlot <= NearSlots));

    /// <summary>Tells the last slot that is both replayed and voted on. A holder whose replay stands still sends skip votes.</summary>
    public static long FindWorkedSlot(VoteProgress votes) => votes.HasStake ? Math.Min(votes.Slot, votes.LastVote) : votes.Slot;

    /// <param name="passed">The time since the holder last got further.</param>
    /// <returns>Whether it has got further.</returns>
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

    /// <summary>Blocks count once they are final. So the first count waits for the former holder's last blocks.</summary>
    public bool IsCountDue(VoteProgress now) =>
        Math.Min(now.Final, FindWorkedSlot(now)) >= (_counts == 0 ? _firstSlot : _leaderSlot + LeaderWindow);

    /// <param name="production">A client that tells none, or no new leader slots, proves itself by outliving those slots.</param>
    public void NoteCount(BlockProduction? production, long? nextLeaderSlot)
    {
        // The client's counts begin anew with each epoch.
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

    /// <summary>Takes back the last part of the proof, because the client may have crashed.</summary>
    public void Restart()
    {
        _worked = _worked > s_doubted ? _worked - s_doubted : TimeSpan.Zero;
        _firstSlot = null;
        _production = null;
        _leaderSlot = null;
        _counts = 0;
    }
}
