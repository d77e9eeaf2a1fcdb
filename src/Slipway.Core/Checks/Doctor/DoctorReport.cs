using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Doctor;

/// <summary>The results that <c>slipway doctor</c> reports for a set of nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DoctorReport
{
    /// <summary>The cluster's name; null if the nodes were checked without a spec.</summary>
    public string? Cluster { get; init; }

    /// <summary>Cluster-wide results; empty if only selected nodes were checked, or if the cluster does not exist yet.</summary>
    public IReadOnlyList<CheckLine> ClusterChecks { get; init; } = [];

    public required IReadOnlyList<NodeCheckup> Nodes { get; init; }

    /// <summary>
    /// The cluster verdict: the problems found, worst first. If only selected nodes were checked, it lists only the problems of those
    /// nodes.
    /// </summary>
    [JsonInclude]
    internal IReadOnlyList<ClusterFinding> Findings { get; init; } = [];

    public int Passed => Count(CheckOutcome.Pass);

    public int Warnings => Count(CheckOutcome.Warn);

    public int Failed => Count(CheckOutcome.Fail);

    /// <summary>The number of checks that could not run, including cluster-wide checks.</summary>
    public int Unknown => Count(CheckOutcome.Unknown);

    public int NotApplicable => Count(CheckOutcome.NotApplicable);

    public int Count(CheckOutcome outcome) => Nodes.Sum(node => node.Count(outcome)) + ClusterChecks.Count(line => line.Outcome == outcome);
}

/// <summary>Check results for one node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeCheckup
{
    public required string Node { get; init; }

    public required string Address { get; init; }

    /// <summary>The node's role; null if it is unknown.</summary>
    public string? Role { get; init; }

    public string? Talos { get; init; }

    public required IReadOnlyList<CheckLine> Checks { get; init; }

    public int Count(CheckOutcome outcome) => Checks.Count(line => line.Outcome == outcome);
}
