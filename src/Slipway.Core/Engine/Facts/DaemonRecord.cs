using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Daemon;

/// <summary>The state that the daemon shares with operators' commands. It outlives the daemon's process and its machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonRecord
{
    /// <summary>The key of the network policies among the parts of a spec. Their checksum is stored in <see cref="Policies"/>.</summary>
    internal const string PoliciesPart = "all/policies";

    /// <summary>Set by 'slipway pause'.</summary>
    public DaemonHold? Pause { get; init; }

    /// <summary>
    /// The holds: operator changes that a repair could undo, and that therefore stop the daemon's repairs. A full 'up' clears them all.
    /// </summary>
    public IReadOnlyList<DaemonHold> Holds
    {
        get => field ?? [];
        init;
    }

    /// <summary>The spec that an operator applied last; null once the daemon has the same spec.</summary>
    public AppliedSpec? Applied { get; init; }

    /// <summary>
    /// Like <see cref="Applied"/>, but kept after the daemon has the spec, because a standby daemon may still have an older spec.
    /// </summary>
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

    /// <summary>The checksum of the last spec that stayed unchanged for the daemon's debounce period.</summary>
    [JsonInclude]
    internal string? Rested { get; init; }

    public IReadOnlyList<RepairFailure> Failures
    {
        get => field ?? [];
        init;
    }

    /// <summary>Recent repairs for this <see cref="Spec"/>, used to detect a manual edit that keeps recurring.</summary>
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

    /// <summary>The approvals from 'slipway approve', at most one per node.</summary>
    public IReadOnlyList<ReinstallApproval> Approvals
    {
        get => field ?? [];
        init;
    }

    /// <summary>
    /// The system UUID of each wiped node that has no identity in the spec. It is saved because an install deletes the Node that reported
    /// it.
    /// </summary>
    public IReadOnlyDictionary<string, string> Uuids
    {
        get => field ?? new Dictionary<string, string>();
        init;
    }

    /// <returns>The checksum of this part in the last applied spec; null if the part was never confirmed as applied.</returns>
    internal string? FindApplied(string part) => part == PoliciesPart ? Policies : Parts?.GetValueOrDefault(part);

    /// <param name="parts">The checksums of the applied parts, which replace all recorded parts.</param>
    internal DaemonRecord WithApplied(IReadOnlyDictionary<string, string> parts) =>
        this with
        {
            Policies = parts.GetValueOrDefault(PoliciesPart),
            Parts = parts.Where(part => part.Key != PoliciesPart).OrderBy(part => part.Key, StringComparer.Ordinal).ToDictionary(),
        };

    /// <summary>
    /// Records that a run starts to apply these parts of the spec. Until the run confirms a changed part, neither its new nor its previous
    /// version counts as applied.
    /// </summary>
    /// <param name="only">Selects the parts within the run's scope; null for all.</param>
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

    /// <summary>Ends the pause, and clears the failures and the repair history.</summary>
    /// <param name="endsHolds">True to also clear <see cref="Holds"/>, which lets the daemon undo operators' changes.</param>
    public DaemonRecord Resume(bool endsHolds)
    {
        var resumed = this with { Pause = null, Failures = [], Repairs = [] };
        return endsHolds ? resumed with { Holds = [], Applied = null, LastApplied = null, FormerSpecs = [] } : resumed;
    }

    /// <summary>Adds a hold, replacing an older hold with the same reason.</summary>
    internal DaemonRecord With(DaemonHold hold) => this with { Holds = [.. Without(hold.Reason).Holds, hold] };

    internal DaemonRecord Without(string reason) => this with { Holds = [.. Holds.Where(hold => hold.Reason != reason)] };
}

/// <summary>A pause or an operator's change that stops the daemon from changing the cluster.</summary>
/// <param name="By">Who set the hold, as user@machine.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonHold(string Reason, string By, DateTimeOffset Since)
{
    public override string ToString() => FormattableString.Invariant($"{Reason} ({By}, {Since.UtcDateTime:yyyy-MM-dd HH:mm}Z)");
}

/// <param name="Checksum">The checksum of everything that the spec renders.</param>
/// <param name="Folder">Machine and state folder of the run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AppliedSpec(string Checksum, string Folder, DaemonHold Hold);

/// <param name="Id">The repair's phase and target.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DoneRepair(string Id, DateTimeOffset Time)
{
    /// <summary>Checksums of the names of the first few settings that the repair changed.</summary>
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

    /// <summary>The number of consecutive failures; 0 for an action that succeeds but is repeatedly undone.</summary>
    public int Count { get; init; }

    public DateTimeOffset Last { get; init; }

    public required string Message { get; init; }

    /// <summary>The time of the next attempt; null if the daemon has given up until 'slipway resume'.</summary>
    public DateTimeOffset? NextTry { get; init; }

    public bool IsStopped => NextTry is null;

    /// <summary>False if the run ended before the action started, for example in its preflight.</summary>
    public bool HasBegun { get; init; }

    /// <summary>True if the action can leave its target broken even though the target then matches the spec.</summary>
    public bool IsRisky { get; init; }
}
