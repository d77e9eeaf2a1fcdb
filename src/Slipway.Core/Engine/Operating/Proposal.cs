using System.ComponentModel;

namespace Slipway.Core.Operating;

/// <summary>Looks at the cluster and proposes a run. It is asked again when the run finds more to do than was approved.</summary>
/// <param name="readOnly">Has no facts yet, and throws on any change of the cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate Task<Proposal> Operation(RunContext readOnly, CancellationToken cancellationToken);

/// <summary>A plan that waits for approval, and the phases that carry it out.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Proposal(Plan Plan, RunPhases Phases)
{
    /// <summary>Why the plan cannot be carried out; null when it can.</summary>
    public SlipwayException? Refusal { get; init; }

    /// <summary>Sentences to show before the plan.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Message for an empty plan that covers only part of the cluster; null when it covers all.</summary>
    public string? Unchanged { get; init; }

    /// <summary>The refusal that holds unless a person approves: the plan asks for a check that only a person can make.</summary>
    internal SlipwayException? Unconfirmed { get; init; }

    /// <summary>The error that the run ends with although nothing refuses its plan, such as for a node that it skips.</summary>
    internal SlipwayException? Ending { get; init; }

    /// <summary>True when the first phases find <see cref="Refusal"/> themselves, after they have waited for silent nodes.</summary>
    internal bool RunRefusesItself { get; init; }

    /// <summary>Finds a refusal of the run's preflight in advance, for a dry run and before a person is asked.</summary>
    internal Func<CancellationToken, Task<SlipwayException?>>? Preview { get; init; }

    /// <summary>The state that the run works towards; null for that of the spec.</summary>
    internal DesiredState? Desired { get; init; }

    /// <summary>Called after approval and before the run, to write files on this machine.</summary>
    internal Action? Begin { get; init; }
}
