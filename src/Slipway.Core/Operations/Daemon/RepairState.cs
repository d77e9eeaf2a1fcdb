using System.ComponentModel;

namespace Slipway.Core.Daemon;

/// <summary>What the daemon does, and what it leaves undone.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RepairState
{
    public DaemonPolicy Policy { get; init; }

    public DaemonHold? Pause { get; init; }

    /// <summary>Why nothing at all is changed now, such as a pause or a node that does not answer; null when repairs may run.</summary>
    public string? Blocked { get; init; }

    public RepairRun? Running { get; init; }

    /// <summary>Pending changes that the daemon does not make now.</summary>
    public IReadOnlyList<HeldRepair> Held { get; init; } = [];

    /// <summary>Installs that wait for 'slipway approve'.</summary>
    public IReadOnlyList<ReinstallRequest> Approvals { get; init; } = [];

    public IReadOnlyList<RepairFailure> Failures { get; init; } = [];

    /// <summary>When a backoff ends, a maintenance window opens, or a new spec has settled; null when nothing waits for a time.</summary>
    public DateTimeOffset? NextTry { get; init; }

    /// <summary>True when reboots and upgrades could go on now, but only under another daemon.</summary>
    public bool NeedsHandOver { get; init; }

    /// <summary>Of this process, the newest first.</summary>
    public IReadOnlyList<RepairRun> LastRuns { get; init; } = [];
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HeldRepair(string Target, string Summary, HeldKind Kind, string Reason);

/// <summary>What a held repair waits for.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum HeldKind
{
    /// <summary>No policy allows it, or an operator's work is in its way.</summary>
    Operator,

    /// <summary>The policy <c>manage</c> would allow it.</summary>
    Policy,

    Window,

    /// <summary>For a backoff, for other repairs, or for the cluster to answer.</summary>
    Waiting,

    /// <summary>For 'slipway resume'.</summary>
    Stopped,
}

/// <param name="Actions">Target and summary of each planned action.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RepairRun(DateTimeOffset Started, IReadOnlyList<string> Actions)
{
    /// <summary>As 'slipway rollback' takes it; null until the journal is open.</summary>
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

    /// <summary>It gave way to an operator, a new spec or another daemon. No failure is counted.</summary>
    Interrupted,
}
