using System.ComponentModel;
using Slipway.Core.Benchmarks;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence;

/// <summary>All that was asked, beside what was wanted: what criteria judge by.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterAnswers
{
    public required DesiredState Desired { get; init; }

    /// <summary>In the order of the spec.</summary>
    public required IReadOnlyList<NodeAnswers> Nodes { get; init; }

    /// <summary>Pending changes and unmet conditions of the phases of a day-0 run.</summary>
    public Answer<Plan> Pending { get; init; } = Answer.NotAsked<Plan>();

    public Answer<ReleaseObservation> Release { get; init; } = Answer.NotAsked<ReleaseObservation>();

    public Answer<IReadOnlyList<Component>> Workloads { get; init; } = Answer.NotAsked<IReadOnlyList<Component>>();

    internal Answer<WantedSettings> Settings { get; init; } = Answer.NotAsked<WantedSettings>();

    /// <summary>Nodes as Hubble's relay sees them.</summary>
    public Answer<IReadOnlyList<HubbleNode>> HubbleNodes { get; init; } = Answer.NotAsked<IReadOnlyList<HubbleNode>>();

    /// <summary>Null when no pods were to be placed.</summary>
    public ProbeAnswers? Probes { get; init; }

    /// <summary>The last run of 'slipway bench network'; null when there was none.</summary>
    public NetworkBenchReport? Bench { get; init; }

    /// <summary>The checksum that the network between the nodes of <see cref="Bench"/> has now; null when it could not be read.</summary>
    internal string? BenchNetwork { get; init; }

    internal DateTimeOffset Time { get; init; }

    /// <summary>Result of Cilium's own connectivity tests; null when they were not to run.</summary>
    public Answer<SuiteResult>? Suite { get; init; }

    /// <summary>The page that Hubble's UI serves.</summary>
    public Answer<string> HubbleUi { get; init; } = Answer.NotAsked<string>();

    /// <summary>
    /// Whether pods may be missing for a reason that no run removes: their node was left out, they wait for a node without taints, or
    /// somebody has scaled them down by hand.
    /// </summary>
    internal bool MayLackPods { get; init; }

    /// <summary>Judges the same answer of every node.</summary>
    internal IEnumerable<Proof> PerNode<T>(Func<NodeAnswers, Answer<T>> answer, Func<T, Verdict> judge)
        where T : class => Proof.PerNode(Nodes, answer, judge);
}

/// <summary>A DaemonSet or Deployment.</summary>
/// <param name="Ready">Pods ready, of <paramref name="Desired"/>.</param>
/// <param name="IsCurrent">Whether these pods are of its newest version.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Component(string Name, int Desired, int Ready, bool IsCurrent);

/// <param name="Summary">The count of tests that passed or failed, or the error that ended them.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SuiteResult(bool HasPassed, string Summary);
