using System.Text.Json.Serialization;

namespace Slipway.Core.Verdicts;

/// <summary>One thing that is wrong with a cluster. Its names are those of the JSON of 'status' and 'doctor'.</summary>
/// <param name="Subject">A validator, a node, an object or the cluster.</param>
/// <param name="Problem">One sentence, with the cause.</param>
/// <param name="Step">Null when the problem's own text has it.</param>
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

    /// <summary>True for the cause of an unreachable Kubernetes API, which most other repairs need.</summary>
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

/// <summary>From the worst to the most harmless.</summary>
internal enum FindingKind
{
    RunningTwice,

    /// <summary>etcd is split, has lost its data, or is in the middle of a restore.</summary>
    Etcd,

    /// <summary>Comes before validators and nodes, which may only suffer from it.</summary>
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
