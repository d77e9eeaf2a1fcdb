using System.ComponentModel;

namespace Slipway.Core.Journal;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum JournalLineKind
{
    Intend,
    Done,
    Failed,
    Note,
}

/// <summary>One line of journal.ndjson.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record JournalLine
{
    public required DateTimeOffset Time { get; init; }

    public required JournalLineKind Kind { get; init; }

    /// <summary>The number of the effect (a change that the run makes), counted from 1 in each run; 0 for notes.</summary>
    public int Effect { get; init; }

    public string? Phase { get; init; }

    public string? Target { get; init; }

    /// <summary>The intended effect, the reason for its failure, or the kind of note.</summary>
    public string? Text { get; init; }

    public object? Payload { get; init; }
}
