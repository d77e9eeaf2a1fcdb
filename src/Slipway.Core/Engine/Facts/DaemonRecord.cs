using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Daemon;

/// <summary>What the daemon and the commands of operators tell each other. It outlives the daemon's process and its machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonRecord
{
    /// <summary>The part of a spec whose checksum is <see cref="Policies"/>.</summary>
    internal const string PoliciesPart = "all/policies";

    /// <summary>Set by 'slipway pause'.</summary>
    public DaemonHold? Pause { get; init; }

    /// <summary>Work of operators that a repair could undo. A run of 'up' for the whole cluster ends them all.</summary>
    public IReadOnlyList<DaemonHold> Holds
    {
        get => field ?? [];
        init;
    }

    /// <summary>The spec that an operator applied last; null once the daemon has it too.</summary>
    public AppliedSpec? Applied { get; init; }

    /// <summary>Like <see cref="Applied"/>, but kept afterwards, because a standby daemon may still have an older spec.</summary>
    public AppliedSpec? LastApplied { get; init; }

    /// <summary>Checksum of the daemon's spec.</summary>
    public string? Spec { get; init; }

    /// <summary>Checksums of the last specs before <see cref="Spec"/>.</summary>
    public IReadOnlyList<string> FormerSpecs
    {
        get => field ?? [];
        init;
    }

    /// <summary>Checksum of the network policies that were applied last.</summary>
    public string? Policies { get; init; }

    /// <summary>Checksums of the other parts of a spec that were applied last: each node, and Cilium.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, string>? Parts { get; init; }

    /// <summary>Checksum of the whole spec that has rested last.</summary>
    [JsonInclude]
    internal string? Rested { get; init; }

    public IReadOnlyList<RepairFailure> Failures
    {
        get => field ?? [];
        init;
    }

    /// <summary>Recent repairs for this <see cref="Spec"/>, to notice an edit that keeps coming back.</summary>
    public IReadOnlyList<DoneRepair> Repairs
    {
        get => field ?? [];
        init;
    }

    /// <summary>The daemon's plans for machines in maintenance mode that need an approval.</summary>
    public IReadOnlyList<ReinstallRequest> Reinstalls
    {
        get => field ?? [];
        init;
    }

    /// <summary>Given with 'slipway approve'; one for a node at most.</summary>
    public IReadOnlyList<ReinstallApproval> Approvals
    {
        get => field ?? [];
        init;
    }

    /// <summary>For wiped nodes without marks in the spec: the UUID that their Node had, which an install deletes.</summary>
    public IReadOnlyDictionary<string, string> Uuids
    {
        get => field ?? new Dictionary<string, string>();
        init;
    }

    /// <returns>The checksum of this part in the last applied spec; null when it was never seen in force.</returns>
    internal string? FindApplied(string part) => part == PoliciesPart ? Policies : Parts?.GetValueOrDefault(part);

    /// <param name="parts">Replace all that were known.</param>
    internal DaemonRecord WithApplied(IReadOnlyDictionary<string, string> parts) =>
        this with
        {
            Policies = parts.GetValueOrDefault(PoliciesPart),
            Parts = parts.Where(part => part.Key != PoliciesPart).OrderBy(part => part.Key, StringComparer.Ordinal).ToDictionary(),
        };

    /// <summary>A run begins to apply these parts. Until a new one is seen in force, neither it nor the former counts as applied.</summary>
    /// <param name="only">The parts that the run reaches; null for all.</param>
    internal DaemonRecord BeginToApply(IReadOnlyDictionary<string, string> parts, Func<string, bool>? only = null) =>
        WithApplied(
            (
                from part in parts
                let applied = FindApplied(part.Key)
                let next = applied == part.Value || only?.Invoke(part.Key) == false ? applied : "changing"
                where next is not null
                select KeyValuePair.Create(part.Key, next)
            ).ToDictionary()
        );

    internal DaemonRecord With(ReinstallApproval approval) =>
        this with
        {
            Approvals = [.. Approvals.Where(other => other.Node != approval.Node), approval],
        };

    /// <summary>Ends the pause, and forgets failures and repeats.</summary>
    /// <param name="endsHolds">True also lets the daemon undo the work of operators.</param>
    public DaemonRecord Resume(bool endsHolds)
    {
        var resumed = this with { Pause = null, Failures = [], Repairs = [] };
        return endsHolds ? resumed with { Holds = [], Applied = null, LastApplied = null, FormerSpecs = [] } : resumed;
    }

    /// <summary>Replaces an older hold of the same reason.</summary>
    internal DaemonRecord With(DaemonHold hold) => this with { Holds = [.. Without(hold.Reason).Holds, hold] };

    internal DaemonRecord Without(string reason) => this with { Holds = [.. Holds.Where(hold => hold.Reason != reason)] };
}

/// <summary>A reason for the daemon to change nothing.</summary>
/// <param name="By">user@machine</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonHold(string Reason, string By, DateTimeOffset Since)
{
    public override string ToString() => FormattableString.Invariant($"{Reason} ({By}, {Since.UtcDateTime:yyyy-MM-dd HH:mm}Z)");
}

/// <param name="Checksum">Of all that the spec renders.</param>
/// <param name="Folder">Machine and state folder of the run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AppliedSpec(string Checksum, string Folder, DaemonHold Hold);

/// <param name="Id">Phase and target.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DoneRepair(string Id, DateTimeOffset Time)
{
    /// <summary>Checksums of the names of the first settings that it changed.</summary>
    public IReadOnlyList<string> Settings
    {
        get => field ?? [];
        init;
    }
}

/// <summary>A failed action that the daemon retries later, or has given up.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RepairFailure
{
    public required string Phase { get; init; }

    public required string Target { get; init; }

    public required string Summary { get; init; }

    /// <summary>Failures in a row; 0 for an action that succeeds, but is undone again and again.</summary>
    public int Count { get; init; }

    public DateTimeOffset Last { get; init; }

    public required string Message { get; init; }

    /// <summary>Null when the daemon has stopped trying, until 'slipway resume'.</summary>
    public DateTimeOffset? NextTry { get; init; }

    public bool IsStopped => NextTry is null;

    /// <summary>False when the run ended before the action, such as in its preflight.</summary>
    public bool HasBegun { get; init; }

    /// <summary>True when the action can leave its target broken and yet as the spec wants it.</summary>
    public bool IsRisky { get; init; }
}
