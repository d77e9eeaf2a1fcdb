using Slipway.Core.Etcd;

namespace Slipway.Core.Identity;

/// <summary>Finds the nodes that a run skips, and describes them before and after the run.</summary>
internal static class SkippedNodes
{
    /// <summary>
    /// The suffix of a warning about a node. It refers to 'slipway status' instead of giving the fix, because warnings do not check whether
    /// a fix would be refused; 'status' and errors do.
    /// </summary>
    public const string SeeFix = "see the fix with 'slipway status'";

    private const int MaxNames = 5;

    public static List<NodeCondition> Find(DesiredState desired, ObservedState observed) =>
        [.. NodeCondition.DecideAll(desired, observed).Where(condition => IsSkipped(desired, condition))];

    /// <summary>
    /// True if the run continues without the node. False if the run is meant to change a machine that is new or unrecognized, or a wiped
    /// machine that the command names; the run then stops.
    /// </summary>
    public static bool IsSkipped(DesiredState desired, NodeCondition condition) =>
        condition.CanBeSpared
        && (
            condition.IsSilent
            || !desired.Concerns(condition.Node.Name)
            || (condition.State is NodeState.Wiped or NodeState.StaleMember && desired.Scope is null)
        );

    /// <summary>Warns about skipped and unconfirmed nodes. Nodes in an unknown state are omitted, because the run waits for them.</summary>
    public static IEnumerable<PlanWarning> Warnings(DesiredState desired, ObservedState observed)
    {
        var skipped = Find(desired, observed).FindAll(condition => condition.State != NodeState.Unknown);
        foreach (var condition in skipped)
        {
            var shown = observed.Nodes[condition.Node.Name].Fingerprint is { } fingerprint ? $" (fingerprint {fingerprint})" : "";
            yield return new($"{Describe(condition)}{shown}; 'slipway up' continues without it; {SeeFix}")
            {
                Node = condition.Node.Name,
                Fix = condition.Fix,
            };
        }

        var others = desired.Without([.. skipped.Select(condition => condition.Node)]);
        foreach (var machine in BlankMachineCheck.Find(others.Spec, others.ActiveNodes, observed))
        {
            yield return new(BlankMachineCheck.Warn(machine)) { Node = machine.Node.Name, Fix = machine.TrustOption };
        }
    }

    public static string Notice(IReadOnlyList<NodeCondition> skipped) =>
        skipped.All(condition => condition.State == NodeState.Unknown)
            ? $"no response from {Names(skipped)}; continuing without {Pronoun(skipped)}"
            : $"{ShortList.Sentences([.. skipped.Select(Describe)], MaxNames)}; continuing without {Pronoun(skipped)}";

    /// <summary>
    /// Creates the warning about a skipped node. It is shown if the run fails for another reason, so that the error from
    /// <see cref="CreateError"/> is not reported.
    /// </summary>
    public static PlanWarning CreateWarning(NodeCondition skipped) =>
        new($"{skipped.Node.Name} was skipped: {skipped.Problem}; {SeeFix}") { Node = skipped.Node.Name, Fix = skipped.Fix };

    /// <summary>Creates the error that reports the skipped nodes after the run has completed all other work.</summary>
    public static SlipwayException CreateError(
        IReadOnlyList<NodeCondition> skipped,
        DesiredState desired,
        ObservedState observed,
        bool isPreview = false
    )
    {
        var names = Names(skipped);
        var verb = skipped.Count == 1 ? "was" : "were";
        var isFirstRun = NodeCondition
            .DecideAll(desired.Spec, desired.ActiveControlPlanes, observed)
            .All(one => one.State == NodeState.New);
        var happened = skipped switch
        {
            _ when skipped.All(one => one.IsSilent) => $"{names} did not respond and {verb} skipped",
            _ when skipped.All(one => one.State == NodeState.Wiped) => $"{names} {verb} wiped, and {verb} skipped",
            _ => $"{names} {verb} skipped",
        };
        var late = skipped.Where(one => EtcdBootstrap.MayBeWaitingForBootstrap(desired.Spec, one.Node, observed)).ToList();
        var caveat = late.Count == 0 ? "" : $", but first wait for {Names(late)} to respond after the etcd bootstrap";
        var allNeedReinstall = skipped.All(one => one.State is NodeState.Wiped or NodeState.StaleMember);
        var areAllStale = skipped.All(one => one.State == NodeState.StaleMember);
        return new(
            allNeedReinstall ? FailureReason.Unsafe : FailureReason.Unreachable,
            isPreview ? $"a run would skip {names}{caveat}" : $"{happened}; all other nodes match the spec"
        )
        {
            Node = skipped[0].Node.Name,
            Phase = PhaseIds.Connect,
            Expected = areAllStale ? "every control plane is a member of etcd" : "every node responds on its Talos API",
            Found = ShortList.Sentences([.. skipped.Select(DescribeFound)], MaxNames),
            Step = isFirstRun
                ? SuggestRetry(skipped[0].Node)
                : skipped.Take(MaxNames).Select(SuggestFix).Aggregate((first, next) => first.Or(next)),
        };

        NextStep SuggestRetry(NodeSpec node)
        {
            var retry = NextStep.Retry(
                "run the same command again: a worker that received its config in an earlier run is unreachable until a control plane "
                    + "runs. If it stays unreachable, check the machine's console and the network"
            );
            return MaintenanceAddressCheck.AddStep(retry, desired.Spec, node, observed.Nodes[node.Name]);
        }

        NextStep SuggestFix(NodeCondition condition) =>
            desired.Spec.ValidatorOn(condition.Node.Name) is { VoteAccount: not null } validator
                ? condition.Advice!.Step.After($"first see with 'slipway status' whether {validator.Name} votes")
                : condition.Advice!.Step;

        string DescribeFound(NodeCondition condition) =>
            condition.State != NodeState.StaleMember && observed.Nodes[condition.Node.Name].Fingerprint is { } fingerprint
                ? $"{condition.Node.Name}={fingerprint}"
                : condition.Problem!;
    }

    private static string Describe(NodeCondition condition) =>
        condition.State switch
        {
            NodeState.Wiped => $"{condition.Node.Name} was wiped",
            NodeState.Dead => $"{condition.Node.Name} is down",
            _ => condition.Problem!,
        };

    private static string Names(IEnumerable<NodeCondition> skipped) =>
        ShortList.Names([.. skipped.Select(condition => condition.Node.Name)], MaxNames);

    private static string Pronoun(IReadOnlyList<NodeCondition> skipped) => skipped.Count == 1 ? "it" : "them";
}
