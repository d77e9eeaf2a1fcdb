namespace Slipway.Agent.Stake;

/// <summary>
/// Holds what the node's validator last said about the roles of its ports and its shred version. No other RPC is trusted with that, because
/// a wrong answer would drop valid packets.
/// </summary>
internal sealed class ContactKeeper(TimeProvider time)
{
    /// <summary>The roles outlast a restart of the client, which opens its RPC only when it has loaded a snapshot.</summary>
    private static readonly TimeSpan s_restart = TimeSpan.FromHours(1);

    /// <summary>An RPC call records its answer while the main loop reads.</summary>
    private readonly Lock _gate = new();

    private OwnContact? _confirmed;
    private long _confirmedAt;

    /// <summary>The contact info in the last answer; null if the validator did not answer, or is not in gossip.</summary>
    public OwnContact? Current { get; private set; }

    /// <summary>Like <see cref="Current"/>, but keeps the ports for a while. A restart can change the shred version.</summary>
    public OwnContact? Remembered
    {
        get
        {
            lock (_gate)
            {
                var isRecent = time.GetElapsedTime(_confirmedAt) < s_restart;
                return Current ?? (_confirmed is not null && isRecent ? _confirmed with { ShredVersion = 0 } : null);
            }
        }
    }

    /// <param name="contact">Null if the validator did not answer, or is not in gossip.</param>
    public void Record(OwnContact? contact)
    {
        lock (_gate)
        {
            Current = contact;
            if (contact is not null)
            {
                _confirmed = contact;
                _confirmedAt = time.GetTimestamp();
            }
        }
    }

    /// <summary>Forgets the ports unless the validator's last answer has confirmed them.</summary>
    public void ForgetUnconfirmed()
    {
        lock (_gate)
        {
            _confirmed = Current;
        }
    }
}
