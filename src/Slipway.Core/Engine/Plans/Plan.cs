using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Refusals;

namespace Slipway.Core.Planning;

/// <summary>All the actions that a run would perform, in order.</summary>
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

    /// <summary>Maps each message in <see cref="Leftovers"/> to the name of its node or etcd member.</summary>
    [JsonIgnore]
    public IReadOnlyDictionary<string, string> LeftoverNames
    {
        get => field ?? LeftoverAdvice.ToDictionary(leftover => leftover.ToString(), leftover => leftover.Name);
        init;
    }

    /// <summary>The structured form of <see cref="Leftovers"/>.</summary>
    internal IReadOnlyList<Leftover> LeftoverAdvice { get; init; } = [];

    /// <summary>
    /// Edits that were made to Cilium's objects outside Helm. Each change's document names the object. They cause no action.
    /// </summary>
    public IReadOnlyList<ConfigChange> Edits { get; init; } = [];

    /// <summary>Conditions that a run would wait for or fail on, although it has nothing to change there.</summary>
    public IReadOnlyList<UnmetVerification> Problems { get; init; } = [];

    /// <summary>
    /// The <see cref="Warnings"/> that a view may omit if it already reports the same problem in another way, such as in an error.
    /// </summary>
    internal IReadOnlyList<PlanWarning> ConditionWarnings { get; init; } = [];

    /// <summary>The reasons why 'up' would refuse this plan. Each is also one of the <see cref="Warnings"/>.</summary>
    internal IReadOnlyList<ChangeRefusal> Refusals { get; init; } = [];

    /// <summary>
    /// The warning that the spec may be out of date; null if there is none. It is the first of the <see cref="Warnings"/>, and views print
    /// it before anything else.
    /// </summary>
    internal string? SpecNotice { get; init; }

    /// <summary>True if no node could be observed, so that an empty plan does not mean that the cluster is up to date.</summary>
    internal bool SawNoNode { get; init; }

    public bool IsEmpty => Actions.Count == 0;

    /// <summary>
    /// True if the plan includes this action: with the same intent, at the same or a higher cost, and with every setting that it changes.
    /// An install sends the whole config, so it covers every change of that config.
    /// </summary>
    public bool Covers(PlannedAction action) =>
        Actions.Any(planned =>
            planned.Phase == action.Phase
            && planned.TargetKey == action.TargetKey
            && planned.Cost >= action.Cost
            && (planned.Cost == ActionCost.Install || DoesSame(planned, action))
        );

    private bool DoesSame(PlannedAction planned, PlannedAction action) =>
        planned.Kind == action.Kind
        && planned.Intent.Covers(action.Intent)
        && (Installs(action.Node) || !Settings(action).Except(Settings(planned)).Any());

    /// <summary>True if the plan installs the node. The settings that later actions change are then not known during planning.</summary>
    private bool Installs(string? node) =>
        node is not null && Actions.Any(planned => planned.Node == node && planned.Cost == ActionCost.Install);

    /// <summary>Returns the action's changes without the fields that depend on other changes or on when the action runs.</summary>
    private static IEnumerable<ConfigChange> Settings(PlannedAction action) =>
        action.Changes.Select(change => change with { Note = null, IsMoved = false, Unmoved = null });

    /// <summary>False if a run would at most write local access files. Their absence from a second checkout is not drift.</summary>
    public bool ChangesCluster => Actions.Any(action => action.Phase != PhaseIds.Access);

    /// <summary>True if everything was observed and matches the spec.</summary>
    public bool IsAsWanted => !ChangesCluster && Unknown.Count == 0 && Leftovers.Count == 0 && Edits.Count == 0 && Problems.Count == 0;

    /// <summary>True if a part that a run must observe to succeed is unknown. Unknown Cilium objects cause only a warning.</summary>
    internal bool HasBlockingUnknown => Unknown.Any(part => !part.IsCiliumObjects);

    /// <summary>
    /// True if <see cref="Problems"/> omits the phase's conditions because the phase has pending changes. The verify phase's conditions are
    /// omitted while any phase has pending changes; only its check that policies are enforced remains.
    /// </summary>
    public bool SkipsConditionsOf(string phase) =>
        phase == PhaseIds.Verify ? ChangesCluster || HasBlockingUnknown : Actions.Any(action => action.Phase == phase);
}

/// <summary>A warning, with the node or validator that it concerns.</summary>
internal sealed record PlanWarning(string Text)
{
    /// <summary>The prefix of each warning that predicts a refusal.</summary>
    public const string RefusalPrefix = "'slipway up' refuses this plan: ";

    public string? Node { get; init; }

    public string? Validator { get; init; }

    /// <summary>
    /// The advice that fixes the problem on the <see cref="Node"/>. The warning is omitted if an error gives the same advice.
    /// </summary>
    public string? Fix { get; init; }

    /// <summary>
    /// The fault of the <see cref="Validator"/> that this warning describes. A view omits the warning if it already reports that fault. If
    /// this is null, a view omits the warning if it reports any fault of the validator.
    /// </summary>
    public Advice? Advice { get; init; }
}

/// <summary>A condition that a run verifies and that does not hold now.</summary>
/// <param name="Expected">A description of the condition when it is met.</param>
/// <param name="Node">The node that fails the condition; null if the condition concerns the whole cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnmetVerification(string Phase, string Expected, string? Node, string Found)
{
    /// <summary>Replaces <see cref="Expected"/> in human-readable output, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    /// <summary>True if the check timed out, so the condition may in fact hold.</summary>
    internal bool IsUnknown { get; init; }

    /// <summary>True if the problem is that the node is down, wiped or replaced. Its <see cref="NodeCondition"/> has the details.</summary>
    internal bool IsMissingNode { get; init; }

    /// <summary>True if etcd as a whole has failed, which makes everything else that Kubernetes reports unreliable.</summary>
    internal bool IsEtcdFailure { get; init; }

    /// <summary>The step that fixes the problem; null if the check does not know one.</summary>
    internal NextStep? Step { get; init; }

    public override string ToString() => $"expected: {DisplayText ?? Expected}; found: {Found}";
}
