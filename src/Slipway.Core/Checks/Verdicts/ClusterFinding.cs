using System.Text.Json.Serialization;

namespace Slipway.Core.Verdicts;

/// <summary>One problem of a cluster. The property names are those in the JSON output of 'status' and 'doctor'.</summary>
/// <param name="Subject">A validator, a node, an object or the cluster.</param>
/// <param name="Problem">One sentence, with the cause.</param>
/// <param name="Step">The next step; null if the problem's text already includes it.</param>
internal sealed record ClusterFinding(FindingKind Kind, string Subject, string Problem, [property: JsonIgnore] NextStep? Step)
{
    public string? Fix => Step?.ToString();

    /// <summary>The problem in a few words, for a headline.</summary>
    [JsonIgnore]
    public string Title
    {
        get => field ?? Problem;
        init;
    }

    /// <summary>True if the subject is a validator, whose name also begins the title.</summary>
    [JsonIgnore]
    public bool IsAboutValidator { get; init; }

    /// <summary>True if this finding is the reason why the Kubernetes API is unreachable. Most other repairs need that API.</summary>
    [JsonIgnore]
    public bool StopsKubernetes { get; init; }

    [JsonIgnore]
    public Urgency Urgency =>
        Kind switch
        {
            FindingKind.StoppedOnPurpose => Urgency.None,
            <= FindingKind.Unmet => Urgency.High,
            _ => Urgency.Low,
        };
}

/// <summary>The kinds of finding, from most to least severe.</summary>
internal enum FindingKind
{
    RunningTwice,

    /// <summary>etcd is split, has lost its data, or is in the middle of a restore.</summary>
    Etcd,

    /// <summary>The cluster has no pod network. This ranks above validator and node findings, which may only be its symptoms.</summary>
    NoNetwork,
    Silent,
    NoKubernetes,
    ValidatorDown,
    NoSpare,
    NodeAway,
    Approval,
    NodeNotReady,
    RepairStopped,
    Unmet,
    HolderUnseen,
    Unknown,
    Ahead,
    Pending,
    Filter,
    Edited,
    Leftover,
    StoppedOnPurpose,
}

internal enum Urgency
{
    None,
    Low,
    High,
}
