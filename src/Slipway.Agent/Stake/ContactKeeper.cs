namespace Slipway.Agent.Stake;

/// <summary>
/// Asks the node's validator for the roles of its ports and for its shred version. No other RPC is trusted with that, because a wrong
/// answer would drop valid packets.
/// </summary>
/// <param name="refresh">The time between two questions while the validator answers.</param>
internal sealed class ContactKeeper(Func<CancellationToken, Task<OwnContact?>> ask, TimeSpan refresh, TimeProvider time)
{
    /// <summary>The time between two questions to a source that has not answered.</summary>
    public static readonly TimeSpan Retry = TimeSpan.FromSeconds(10);

    /// <summary>The roles outlast a restart of the client, which opens its RPC only when it has loaded a snapshot.</summary>
    private static readonly TimeSpan s_restart = TimeSpan.FromHours(1);

    private Task<OwnContact?>? _asking;
    private long? _askedAt;
    private long _confirmedAt;

    /// <summary>The contact info in the last answer; null if the validator did not answer, or is not in gossip.</summary>
    public OwnContact? Current { get; private set; }

    /// <summary>Like <see cref="Current"/>, but keeps the ports for a while. A restart can change the shred version.</summary>
    public OwnContact? Remembered { get; private set; }

    /// <summary>Forgets the ports unless the validator has confirmed them. Returns true if the contact info has changed.</summary>
    public bool ForgetUnconfirmed()
    {
        var isUnconfirmed = Current is null && Remembered is not null;
        Remembered = Current;
        return isUnconfirmed;
    }

    /// <summary>Starts or collects a question without blocking. Returns true if the contact info has changed.</summary>
    public bool Poll(CancellationToken cancellationToken)
    {
        var interval = Current is null && refresh > Retry ? Retry : refresh;
        if (_asking is null && (_askedAt is not { } last || time.GetElapsedTime(last) >= interval))
        {
            _asking = ask(cancellationToken);
        }

        if (_asking is not { IsCompleted: true } answered)
        {
            return false;
        }

        _asking = null;
        _askedAt = time.GetTimestamp();
        var current = Current;
        var remembered = Remembered;
        Current = answered.IsCompletedSuccessfully ? answered.Result : null;
        if (Current is not null)
        {
            _confirmedAt = time.GetTimestamp();
        }

        var isRecent = time.GetElapsedTime(_confirmedAt) < s_restart;
        Remembered = Current ?? (Remembered is not null && isRecent ? Remembered with { ShredVersion = 0 } : null);
        return !AreEqual(current, Current) || !AreEqual(remembered, Remembered);
    }

    private static bool AreEqual(OwnContact? one, OwnContact? other) =>
        one is null || other is null ? one == other : one.ShredVersion == other.ShredVersion && one.Ports.SequenceEqual(other.Ports);
}
