using System.ComponentModel;

namespace Slipway.Core.Daemon;

/// <summary>The daemon's current repair activity, and the changes that it holds back.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RepairState
{
    public DaemonPolicy Policy { get; init; }

    public DaemonHold? Pause { get; init; }

    /// <summary>
    /// Why the daemon makes no changes at all, such as a pause or a part of the cluster that could not be observed; null if repairs may
    /// run.
    /// </summary>
    public string? Blocked { get; init; }

    public RepairRun? Running { get; init; }

    /// <summary>Pending changes that the daemon does not make now.</summary>
    public IReadOnlyList<HeldRepair> Held { get; init; } = [];

    /// <summary>Installs that wait for 'slipway approve'.</summary>
    public IReadOnlyList<ReinstallRequest> Approvals { get; init; } = [];

    public IReadOnlyList<RepairFailure> Failures { get; init; } = [];

    /// <summary>
    /// The earliest time at which a backoff ends, a maintenance window opens, or a new spec has been unchanged for long enough to apply;
    /// null if there is none.
    /// </summary>
    public DateTimeOffset? NextTry { get; init; }

    /// <summary>True if reboots and upgrades could proceed, but only another daemon may perform them.</summary>
    public bool NeedsHandOver { get; init; }

    /// <summary>The recent runs of this process, newest first.</summary>
    public IReadOnlyList<RepairRun> LastRuns { get; init; } = [];
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HeldRepair(string Target, string Summary, HeldKind Kind, string Reason);

/// <summary>What a postponed repair waits for.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum HeldKind
{
    /// <summary>The repair needs an operator, because no repair policy allows it or it would undo an operator's work.</summary>
    Operator,

    /// <summary>The policy <c>manage</c> would allow it.</summary>
    Policy,

    Window,

    /// <summary>The repair waits for a backoff, for other repairs, or for the cluster to respond.</summary>
    Waiting,

    /// <summary>The repair waits for 'slipway resume'.</summary>
    Stopped,
}

/// <param name="Actions">Target and summary of each planned action.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RepairRun(DateTimeOffset Started, IReadOnlyList<string> Actions)
{
    /// <summary>The run's name, as passed to 'slipway rollback'; null until the journal is open.</summary>
    public string? Name { get; init; }

    /// <summary>What the run does or waits for; null when it has ended.</summary>
    public string? Step { get; init; }

    public DateTimeOffset? Ended { get; init; }

    public RepairResult Result { get; init; }

    /// <summary>Why it failed or was interrupted.</summary>
    public string? Message { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum RepairResult
{
    Running,
    Succeeded,
    Failed,

    /// <summary>The run was stopped in favor of an operator, a new spec or another daemon. It does not count as a failure.</summary>
    Interrupted,
}
