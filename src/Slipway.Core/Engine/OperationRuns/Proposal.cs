using System.ComponentModel;

namespace Slipway.Core.Operating;

/// <summary>Observes the cluster and proposes a run. Called again if the run finds changes that were not approved.</summary>
/// <param name="readOnly">A read-only context that has no facts yet and throws on any attempt to change the cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public delegate Task<Proposal> Operation(RunContext readOnly, CancellationToken cancellationToken);

/// <summary>A plan that waits for approval, and the phases that carry it out.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Proposal(Plan Plan, RunPhases Phases)
{
    /// <summary>Why the plan cannot be carried out; null when it can.</summary>
    public SlipwayException? Refusal { get; init; }

    /// <summary>Messages to show before the plan.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Warnings about the command, shown with those of the plan. They are not part of the plan's JSON or of its record.</summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>
    /// The message to show for an empty plan that covers only part of the cluster; null if the plan covers the whole cluster.
    /// </summary>
    public string? Unchanged { get; init; }

    /// <summary>The refusal to use if the approver is not a person. Set when the plan needs a manual check.</summary>
    internal SlipwayException? Unconfirmed { get; init; }

    /// <summary>The error that the run is expected to end with although it is not refused, for example because it skips a node.</summary>
    internal SlipwayException? Ending { get; init; }

    /// <summary>
    /// True if the run starts despite <see cref="Refusal"/>. Its first phases wait for unreachable nodes and then repeat the checks.
    /// </summary>
    internal bool RunRefusesItself { get; init; }

    /// <summary>Runs the preflight checks in advance, for a dry run or an approval prompt. Returns their refusal, or null.</summary>
    internal Func<CancellationToken, Task<SlipwayException?>>? Preview { get; init; }

    /// <summary>The desired state of this run; null to use the spec's.</summary>
    internal DesiredState? Desired { get; init; }

    /// <summary>
    /// The recovery advice that a failed run prints instead of suggesting a rollback; null if a rollback can undo the run.
    /// </summary>
    internal string? WayBack { get; init; }

    /// <summary>Called after approval and before the run, to write files on this machine.</summary>
    internal Action? Begin { get; init; }
}
