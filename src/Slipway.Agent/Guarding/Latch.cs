namespace Slipway.Agent.Guarding;

/// <summary>
/// Remembers that dropping is needed. Dropping ends the loss, so the end of the loss does not show that a flood is over: the latch opens
/// when the filter has little left to drop, too.
/// </summary>
internal sealed class Latch(TimeProvider time)
{
    /// <summary>Without a need and without a flood for so long, it opens.</summary>
    public static readonly TimeSpan Calm = TimeSpan.FromSeconds(10);

    /// <summary>Fewer drops a second are the noise of any public address.</summary>
    public const int FloodRate = 20;

    private const int MostPatience = 32;

    /// <summary>Without a need for so long it opens despite drops. Only a trial shows whether the node can bear that traffic.</summary>
    private static readonly TimeSpan s_trial = TimeSpan.FromMinutes(10);

    /// <summary>A need so soon after it opened shows that this was too early, and doubles both times.</summary>
    private static readonly TimeSpan s_relapse = TimeSpan.FromMinutes(5);

    private int _patience = 1;
    private long _neededAt;
    private long _floodedAt;
    private long? _openedAt;

    public bool IsSet { get; private set; }

    /// <returns>Why it has just opened; otherwise null.</returns>
    public string? Update(bool isNeeded)
    {
        if (isNeeded)
        {
            Set();
            return null;
        }

        var cause = IsSet ? FindCauseToOpen() : null;
        if (cause is not null)
        {
            Open();
        }

        return cause;
    }

    public void CountDrops(double perSecond)
    {
        if (perSecond >= FloodRate)
        {
            _floodedAt = time.GetTimestamp();
        }
    }

    public void Open()
    {
        if (IsSet)
        {
            (IsSet, _openedAt) = (false, time.GetTimestamp());
        }
    }

    private void Set()
    {
        _neededAt = _floodedAt = time.GetTimestamp();
        if (!IsSet)
        {
            _patience = _openedAt is { } at && time.GetElapsedTime(at) < s_relapse ? Math.Min(2 * _patience, MostPatience) : 1;
            IsSet = true;
        }
    }

    private string? FindCauseToOpen()
    {
        if (time.GetElapsedTime(_floodedAt) >= Calm * _patience)
        {
            return $"no loss and no flood for {(long)Calm.TotalSeconds * _patience} s";
        }

        return time.GetElapsedTime(_neededAt) >= s_trial * _patience
            ? $"no loss for {(long)s_trial.TotalMinutes * _patience} min, although the filter still drops"
            : null;
    }
}
