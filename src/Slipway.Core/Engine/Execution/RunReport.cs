using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Filter;
using Slipway.Core.Reporting;

namespace Slipway.Core.Running;

/// <summary>The result of a run, stored as report.json in the run's directory.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunReport
{
    public required string Cluster { get; init; }

    public required DateTimeOffset Started { get; init; }

    public required TimeSpan Elapsed { get; init; }

    public required IReadOnlyList<PhaseReport> Phases { get; init; }

    /// <summary>The actions that the run completed, in order.</summary>
    public required IReadOnlyList<PlannedAction> Done { get; init; }

    public required IReadOnlyList<NodeReport> Nodes { get; init; }

    public required string Kubeconfig { get; init; }

    public required string Talosconfig { get; init; }

    public required string JournalFolder { get; init; }

    /// <summary>Things an operator should know although the run succeeded.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>What the XDP filter did on each validator node, when the run last observed it.</summary>
    internal IReadOnlyDictionary<string, FilterProtection> Filters { get; init; } = new Dictionary<string, FilterProtection>();

    /// <summary>True if the run was against simulated machines; omitted from JSON otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Simulated { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PhaseReport(string Phase, string Title, PhaseOutcome Outcome, int Effects, TimeSpan Elapsed);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeReport(string Name, string Address, string Role, string? Talos, string State);
