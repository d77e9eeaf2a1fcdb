using System.Collections.Concurrent;

namespace Slipway.Core.Observing.Effects;

/// <summary>A read-only view of a run's latest facts. Only classes that gather facts get the underlying <see cref="FactStore"/>.</summary>
internal interface IFacts
{
    /// <summary>The observations, keyed by node name in the spec. A node that was not observed has no entry.</summary>
    IReadOnlyDictionary<string, NodeObservation> Nodes { get; }

    ClusterObservation Cluster { get; }

    LocalObservation Local { get; }

    /// <summary>
    /// The machines that were blank when the run began. Facts that a blank machine cannot report are read after its installation.
    /// </summary>
    IReadOnlySet<string> Blank { get; }

    ObservedState Snapshot();

    /// <summary>True for a machine that this run installs, or whose install it continues after an earlier run's wipe.</summary>
    bool IsInstalledNow(string node);
}

/// <summary>Stores a run's latest observations, so that the plan and the run evaluate the cluster with the same facts.</summary>
internal sealed class FactStore : IFacts
{
    public ConcurrentDictionary<string, NodeObservation> Nodes { get; } = new();

    public ClusterObservation Cluster { get; set; } = ClusterObservation.Nothing;

    public LocalObservation Local
    {
        get => field with { Marks = UpgradeMarks };
        set;
    } = new();

    /// <summary>The Nodes' upgrade annotations from Kubernetes' last response. They are kept while the API is unreachable.</summary>
    public IReadOnlyDictionary<string, UpgradeMark>? UpgradeMarks { get; set; }

    public HashSet<string> Blank { get; } = [];

    IReadOnlyDictionary<string, NodeObservation> IFacts.Nodes => Nodes;

    IReadOnlySet<string> IFacts.Blank => Blank;

    public bool IsInstalledNow(string node) => Blank.Contains(node) || Local.Wiped.Contains(node);

    public ObservedState Snapshot() => new(new Dictionary<string, NodeObservation>(Nodes), Cluster, Local);
}
