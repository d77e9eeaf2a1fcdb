using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Ensures that no machine votes with an identity before the target takes it. Reuses the results of earlier watches.</summary>
internal sealed class VacancyWatch(SwitchWaits waits, RunClock clock)
{
    /// <summary>
    /// For this long after a holder gave up the identity, the switch assumes that the identity has not been started elsewhere.
    /// </summary>
    private static readonly TimeSpan s_freshReleaseAge = TimeSpan.FromSeconds(30);

    private Moment? _releasedAt;
    private Watch? _lastWatch;

    /// <summary>Notes that the holder is about to give up the identity.</summary>
    public void NoteRelease() => _releasedAt = clock.Now;

    /// <summary>Waits until the target can take the identity. It continues the last watch if that is still valid.</summary>
    /// <returns>A window or an obstacle. Both are null on a halted cluster, where no leader slot can begin.</returns>
    public Task<(SlotWindow? Window, string? Obstacle)> AwaitAsync(
        PairObservation pair,
        PreparedTake take,
        CancellationToken cancellationToken
    )
    {
        // The watch may start at the slot of the last observation only if no member has just given up the identity. Such a member may have
        // voted after that observation.
        var baseline = !take.HasSource && take.Target.IsLevel ? take.Target.Votes : null;
        var wasJustReleased = _releasedAt?.IsWithin(s_freshReleaseAge) == true;
        var vacancy = new Vacancy(HasHistory: take.History.Count > 0, IsFresh: wasJustReleased, Baseline: baseline);
        vacancy.NoteProvenSilence(FindProvenSilence(pair.Term, take.PreviousRecord));

        // Store the vacancy before waiting, so that the result of a completed watch survives even if the wait then throws.
        _lastWatch = new(pair.Term, take.Target.Record, vacancy);
        return waits.AwaitVacancyAsync(pair, take.Target.Node, vacancy, cancellationToken);
    }

    /// <summary>Returns the slot since which the last watch saw no vote, unless the identity may have had a holder since.</summary>
    private long? FindProvenSilence(long term, HolderRecord? targetRecord)
    {
        // Every change of holder changes the term (the counter of switches) or the target's holder record.
        if (_lastWatch is null || _lastWatch.Term != term || _lastWatch.TargetRecord != targetRecord)
        {
            return null;
        }

        return _lastWatch.Vacancy.SilentSince;
    }

    private sealed record Watch(long Term, HolderRecord? TargetRecord, Vacancy Vacancy);
}

/// <summary>The result of the steps that prepare the target to take an identity without a holder.</summary>
/// <param name="Target">The target, with the holder record that the preparation has written.</param>
/// <param name="PreviousRecord">The target's record as it was observed before these steps.</param>
/// <param name="HasSource">True if the pair has a <see cref="Handover.Source"/>.</param>
/// <param name="History">The source's vote history; empty if there is no source.</param>
internal sealed record PreparedTake(PairMember Target, HolderRecord? PreviousRecord, bool HasSource, IReadOnlyList<string> History);
