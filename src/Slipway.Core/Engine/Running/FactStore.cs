using System.Collections.Concurrent;

namespace Slipway.Core.Observing.Effects;

/// <summary>The latest facts of a run, to read. Only classes that find facts get the <see cref="FactStore"/> behind them.</summary>
internal interface IFacts
{
    /// <summary>By name in the spec; a node that was not asked is missing.</summary>
    IReadOnlyDictionary<string, NodeObservation> Nodes { get; }

    ClusterObservation Cluster { get; }

    LocalObservation Local { get; }

    /// <summary>Machines that were blank when the run began: what they could not tell is asked after their install.</summary>
    IReadOnlySet<string> Blank { get; }

    ObservedState Snapshot();

    /// <summary>True for a machine that this run installs, or whose install it continues after an earlier run's wipe.</summary>
    bool IsInstalledNow(string node);
}

/// <summary>Holds what the gatherers of a run saw last, so that a plan and a run judge a cluster by the same facts.</summary>
internal sealed class FactStore : IFacts
{
    public ConcurrentDictionary<string, NodeObservation> Nodes { get; } = new();

    public ClusterObservation Cluster { get; set; } = ClusterObservation.Nothing;

    public LocalObservation Local
    {
        get => field with { Marks = UpgradeMarks };
        set;
    } = new();

    /// <summary>From Kubernetes' last answer: they stay known while it is away.</summary>
    public IReadOnlyDictionary<string, UpgradeMark>? UpgradeMarks { get; set; }

    public HashSet<string> Blank { get; } = [];

    IReadOnlyDictionary<string, NodeObservation> IFacts.Nodes => Nodes;

    IReadOnlySet<string> IFacts.Blank => Blank;

    public bool IsInstalledNow(string node) => Blank.Contains(node) || Local.Wiped.Contains(node);

    public ObservedState Snapshot() => new(new Dictionary<string, NodeObservation>(Nodes), Cluster, Local);
}
