namespace Slipway.Core.Validators;

/// <summary>One switch in the history. The status page shows it, and the daemon uses it to decide on the next failover.</summary>
/// <param name="From">The node that had the identity, or may have had it; null for a first holder.</param>
/// <param name="By">The user and the computer that ran the switch.</param>
internal sealed record SwitchEntry(DateTimeOffset Time, string? From, string To, string Reason, string By)
{
    public bool IsFailover { get; init; }

    public SwitchResult Result { get; init; }

    /// <summary>The node that was observed with the identity when the switch ended.</summary>
    public string? Holder { get; init; }

    /// <summary>True if a daemon has observed the validator working after this switch, regardless of the switch's result.</summary>
    public bool HasRecovered { get; init; }

    public bool IsOpen() => Result != SwitchResult.Done && !HasRecovered;

    public bool IsOpenFailoverTo(string? node) => IsFailover && IsOpen() && To == node;
}

internal enum SwitchResult
{
    /// <summary>The switch still runs, or was killed.</summary>
    Unfinished,

    Done,

    /// <summary>The switch ended before any node was asked to take the identity.</summary>
    Abandoned,

    /// <summary>The target was asked to take the identity, but no votes were observed.</summary>
    Failed,

    /// <summary>The identity was seen to vote while no node of the validator had it.</summary>
    VotedElsewhere,
}
