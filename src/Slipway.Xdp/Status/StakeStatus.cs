namespace Slipway.Xdp.Status;

/// <summary>The agent's stake data and its age.</summary>
public sealed record StakeStatus
{
    public required string Source { get; init; }

    /// <summary>The age of the stake data. Null, and omitted from the file, before the first successful response.</summary>
    public double? AgeSeconds { get; init; }

    /// <summary>Addresses with stake.</summary>
    public required int Staked { get; init; }

    /// <summary>The number of gossip addresses without enough stake.</summary>
    public required int Known { get; init; }

    /// <summary>
    /// True if the stake table contains an address of this node. Agents before 0.7.0 rate limit unknown senders only if it does.
    /// </summary>
    public bool HasNode { get; init; }

    /// <summary>
    /// Why the stake data cannot reliably prioritize senders: the table is stale or does not contain this node. Null if the data is usable.
    /// </summary>
    public string? Stale { get; init; }

    /// <summary>The cluster's shred version; 0 if the node's own contact info is unknown.</summary>
    public required int ShredVersion { get; init; }

    public required long Refreshes { get; init; }

    public required long Failures { get; init; }

    /// <summary>Why the latest refresh failed; null if it succeeded.</summary>
    public string? LastError { get; init; }

    /// <summary>
    /// Returns a warning for the operator, or null if there is no problem. None of these problems causes packets to be dropped.
    /// </summary>
    public string? Warning() =>
        (HasNode, LastError) switch
        {
            (true, null) => null,
            (true, _) => $"the stake source does not respond: {LastError}",
            _ => "staked senders have no priority: "
                + $"{(AgeSeconds is null ? "the stake source has not responded yet" : "this node is not in the stake table")}"
                + (LastError is null ? "" : $" ({LastError})"),
        };
}
