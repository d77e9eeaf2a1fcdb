using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Refusals;

namespace Slipway.Core.Planning;

/// <summary>All that a run would do, in the order in which it would do it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Plan(IReadOnlyList<PlannedAction> Actions, IReadOnlyList<string> Warnings)
{
    /// <summary>Parts that could not be observed: a run may find more to do there.</summary>
    public IReadOnlyList<UnknownPart> Unknown { get; init; } = [];

    /// <summary>Objects in the cluster but not in the spec, each with a remedy. A run leaves them alone.</summary>
    public IReadOnlyList<string> Leftovers
    {
        get => field ?? [.. LeftoverAdvice.Select(leftover => leftover.ToString())];
        init;
    }

    /// <summary>The node or etcd member that each of <see cref="Leftovers"/> is about.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string> LeftoverNames
    {
        get => field ?? LeftoverAdvice.ToDictionary(leftover => leftover.ToString(), leftover => leftover.Name);
        init;
    }

    /// <summary>The <see cref="Leftovers"/> as values.</summary>
    internal IReadOnlyList<Leftover> LeftoverAdvice { get; init; } = [];

    /// <summary>Edits of Cilium's objects that were made outside helm; the document is the object. They cause no action.</summary>
    public IReadOnlyList<ConfigChange> Edits { get; init; } = [];

    /// <summary>Conditions that a run would wait for or fail on, although it has nothing to change there.</summary>
    public IReadOnlyList<UnmetVerification> Problems { get; init; } = [];

    /// <summary>Those of <see cref="Warnings"/> that a verdict, an error or another finding may report in other words.</summary>
    internal IReadOnlyList<PlanWarning> ConditionWarnings { get; init; } = [];

    /// <summary>The reasons why 'up' would refuse this plan. Each is also one of the <see cref="Warnings"/>.</summary>
    internal IReadOnlyList<ChangeRefusal> Refusals { get; init; } = [];

    /// <summary>The first of the <see cref="Warnings"/> if the spec may be out of date. Views print it before anything else.</summary>
    internal string? SpecNotice { get; init; }

    /// <summary>True when no node could be checked, so that the lack of actions says nothing.</summary>
    internal bool SawNoNode { get; init; }

    public bool IsEmpty => Actions.Count == 0;

    /// <summary>Whether the plan shows this effect: at the same cost or a higher one, and every setting that it changes.</summary>
    public bool Covers(PlannedAction action) =>
        Actions.Any(planned =>
            planned.Phase == action.Phase
            && planned.TargetKey == action.TargetKey
            && planned.Cost >= action.Cost
            && (Installs(action.Node) || (planned.Kind == action.Kind && !Settings(action).Except(Settings(planned)).Any()))
        );

    /// <summary>A machine that is installed gets all of its config; its state at upgrade time is not known yet.</summary>
    private bool Installs(string? node) =>
        node is not null && Actions.Any(planned => planned.Node == node && planned.Cost == ActionCost.Install);

    /// <summary>Without what depends on the other changes, or on the time at which this one is due.</summary>
    private static IEnumerable<ConfigChange> Settings(PlannedAction action) =>
        action.Changes.Select(change => change with { Note = null, IsMoved = false, Unmoved = null });

    /// <summary>False when a run would do no more than write access files on this machine: a second checkout is no drift.</summary>
    public bool ChangesCluster => Actions.Any(action => action.Phase != PhaseIds.Access);

    /// <summary>True when all was looked at, and is what the spec says.</summary>
    public bool IsAsWanted => !ChangesCluster && Unknown.Count == 0 && Leftovers.Count == 0 && Edits.Count == 0 && Problems.Count == 0;

    /// <summary>True when a part is unknown that a run must see to succeed. It only warns about Cilium's objects.</summary>
    internal bool HasBlockingUnknown => Unknown.Any(part => !part.IsCiliumObjects);

    /// <summary>
    /// True when <see cref="Problems"/> leaves a phase out: it has pending changes. The last phase waits for all others, except for its
    /// check that policies are in force.
    /// </summary>
    public bool SkipsConditionsOf(string phase) =>
        phase == PhaseIds.Verify ? ChangesCluster || HasBlockingUnknown : Actions.Any(action => action.Phase == phase);
}

/// <summary>A warning, with the node or validator whose condition it tells of.</summary>
internal sealed record PlanWarning(string Text)
{
    /// <summary>Begins each warning that predicts a refusal.</summary>
    public const string RefusalPrefix = "'slipway up' refuses this plan: ";

    public string? Node { get; init; }

    public string? Validator { get; init; }

    /// <summary>The fix for the <see cref="Node"/>. An error that gives the same fix replaces the warning.</summary>
    public string? Fix { get; init; }

    /// <summary>Null when any fault of the <see cref="Validator"/> says as much.</summary>
    public Advice? Advice { get; init; }
}

/// <summary>A condition that a run verifies and that does not hold now.</summary>
/// <param name="Expected">As the condition reads when it is met.</param>
/// <param name="Node">The node that holds it up; null when it is the whole cluster's.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnmetVerification(string Phase, string Expected, string? Node, string Found)
{
    /// <summary>Replaces <see cref="Expected"/> for people, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    /// <summary>No answer came in time, so the condition may hold.</summary>
    internal bool IsUnknown { get; init; }

    /// <summary>The problem is that the node is down, wiped or replaced. Its <see cref="NodeCondition"/> has the details.</summary>
    internal bool IsMissingNode { get; init; }

    /// <summary>etcd as a whole has failed, which makes everything else that Kubernetes reports doubtful.</summary>
    internal bool IsEtcdFailure { get; init; }

    /// <summary>The step that fixes the problem; null if the check does not know one.</summary>
    internal NextStep? Step { get; init; }

    public override string ToString() => $"expected: {DisplayText ?? Expected}; found: {Found}";
}
