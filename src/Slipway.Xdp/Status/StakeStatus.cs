namespace Slipway.Xdp.Status;

/// <summary>The agent's stake data and its age.</summary>
public sealed record StakeStatus
{
    public required string Source { get; init; }

    /// <summary>Null before the first good answer, and left out of the file then.</summary>
    public double? AgeSeconds { get; init; }

    /// <summary>Addresses with stake.</summary>
    public required int Staked { get; init; }

    /// <summary>Addresses in gossip without enough of it.</summary>
    public required int Known { get; init; }

    /// <summary>An address of this node is in the table. Agents before 0.7.0 limit unknown senders only then.</summary>
    public bool HasNode { get; init; }

    /// <summary>Why stake gives no reliable priority: the table is not fresh, or lacks this node. Otherwise null.</summary>
    public string? Stale { get; init; }

    /// <summary>0 when the node's own contact is not known.</summary>
    public required int ShredVersion { get; init; }

    public required long Refreshes { get; init; }

    public required long Failures { get; init; }

    /// <summary>Why the newest attempt failed; null when it did not.</summary>
    public string? LastError { get; init; }

    /// <summary>A warning for the operator; null when all is well. Nobody loses a packet by any of it.</summary>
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
