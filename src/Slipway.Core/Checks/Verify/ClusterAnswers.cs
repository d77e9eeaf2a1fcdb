using System.ComponentModel;
using Slipway.Core.Benchmarks;
using Slipway.Core.Configs;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence;

/// <summary>
/// The input of the criteria that 'slipway verify' checks: the desired state, and the results of all queries to the cluster.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterAnswers
{
    public required DesiredState Desired { get; init; }

    /// <summary>The results of each node, in the order of the spec.</summary>
    public required IReadOnlyList<NodeAnswers> Nodes { get; init; }

    /// <summary>The pending changes and unmet conditions of the phases that create a cluster.</summary>
    public Answer<Plan> Pending { get; init; } = Answer.NotAsked<Plan>();

    public Answer<ReleaseObservation> Release { get; init; } = Answer.NotAsked<ReleaseObservation>();

    public Answer<IReadOnlyList<Component>> Workloads { get; init; } = Answer.NotAsked<IReadOnlyList<Component>>();

    internal Answer<WantedSettings> Settings { get; init; } = Answer.NotAsked<WantedSettings>();

    /// <summary>Who can reach what now; null if the nodes and the policies were not observed.</summary>
    internal LiveReach? Reach { get; init; }

    /// <summary>The addresses that the firewalls must admit besides those in the spec; null if the nodes were not observed.</summary>
    internal LiveMembers? Members { get; init; }

    /// <summary>Nodes as Hubble's relay sees them.</summary>
    public Answer<IReadOnlyList<HubbleNode>> HubbleNodes { get; init; } = Answer.NotAsked<IReadOnlyList<HubbleNode>>();

    /// <summary>The results from the probe pods; null if probe pods were not requested.</summary>
    public ProbeAnswers? Probes { get; init; }

    /// <summary>The last run of 'slipway bench network'; null when there was none.</summary>
    public NetworkBenchReport? Bench { get; init; }

    /// <summary>The current checksum of the network between the nodes of <see cref="Bench"/>; null if it could not be read.</summary>
    internal string? BenchNetwork { get; init; }

    internal DateTimeOffset Time { get; init; }

    /// <summary>The result of Cilium's own connectivity tests; null if they were not requested.</summary>
    public Answer<SuiteResult>? Suite { get; init; }

    /// <summary>The page that Hubble's UI serves.</summary>
    public Answer<string> HubbleUi { get; init; } = Answer.NotAsked<string>();

    /// <summary>
    /// True if Cilium's pods may be missing for a reason that a run cannot fix: a node is not ready, no untainted node can run them, or
    /// Cilium's objects were edited manually.
    /// </summary>
    internal bool MayLackPods { get; init; }

    /// <summary>Evaluates the same query result for every node.</summary>
    internal IEnumerable<Proof> PerNode<T>(Func<NodeAnswers, Answer<T>> answer, Func<T, Verdict> judge)
        where T : class => Proof.PerNode(Nodes, answer, judge);
}

/// <summary>A DaemonSet or Deployment.</summary>
/// <param name="Ready">The number of ready pods, out of <paramref name="Desired"/>.</param>
/// <param name="IsCurrent">True if the pods run the workload's latest revision.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Component(string Name, int Desired, int Ready, bool IsCurrent);

/// <param name="Summary">The count of tests that passed or failed, or the error that ended them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SuiteResult(bool HasPassed, string Summary);
