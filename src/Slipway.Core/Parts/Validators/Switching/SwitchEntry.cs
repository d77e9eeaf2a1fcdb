namespace Slipway.Core.Validators;

/// <summary>One switch in the history. The status page shows it, and the daemon uses it to decide on the next failover.</summary>
/// <param name="From">The node that had the identity, or may have had it; null for a first holder.</param>
/// <param name="By">The user and the computer that ran it.</param>
internal sealed record SwitchEntry(DateTimeOffset Time, string? From, string To, string Reason, string By)
{
    public bool IsFailover { get; init; }

    public SwitchResult Result { get; init; }

    /// <summary>The node that was seen to have the identity at the end.</summary>
    public string? Holder { get; init; }

    /// <summary>A daemon has seen the validator work after this switch, whatever its result was.</summary>
    public bool HasRecovered { get; init; }

    public bool IsOpen() => Result != SwitchResult.Done && !HasRecovered;

    public bool IsOpenFailoverTo(string? node) => IsFailover && IsOpen() && To == node;
}

internal enum SwitchResult
{
    /// <summary>The switch still runs, or was killed.</summary>
    Unfinished,

    Done,

    /// <summary>The switch ended before any node was told to take the identity.</summary>
    Abandoned,

    /// <summary>The target was told to take the identity, and was not seen to vote.</summary>
    Failed,

    /// <summary>The identity was seen to vote while no node of the validator had it.</summary>
    VotedElsewhere,
}
