using System.ComponentModel;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Refusals;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// A run that takes nodes out of their cluster. The phases of <see cref="UpPhases"/> follow the departures, and apply the resulting changes
/// as 'slipway up' would.
/// </summary>
/// <param name="GoesOn">
/// True if the phases of 'up' run after the departures; false for a command that ends when the machines are blank.
/// </param>
/// <param name="Edit">The edit of the spec; null if the spec stays as it is.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeavingRun(IReadOnlyList<Departure> Departures, bool GoesOn, SpecEdit? Edit = null)
{
    public const string SpecId = PhaseIds.Spec;

    /// <summary>
    /// Finds a node in the spec. Otherwise observes the whole cluster to find a node left over from a previous spec. Returns null if there
    /// is no such node.
    /// </summary>
    public static async Task<NodeSpec?> FindNodeAsync(RunContext readOnly, string name, CancellationToken cancellationToken)
    {
        if (readOnly.Desired.Spec.Nodes.FirstOrDefault(node => node.Name == name) is { } known)
        {
            return known;
        }

        if (readOnly.Facts.Nodes.IsEmpty)
        {
            await UpPhases.Gatherer(readOnly).ObserveAllAsync(cancellationToken);
        }

        return Leftovers.FindNode(readOnly.Facts.Cluster, name);
    }

    /// <summary>Returns a copy whose departures list the deployed validators, which the plan and the phases need.</summary>
    public async Task<LeavingRun> FindValidatorsAsync(RunContext readOnly, CancellationToken cancellationToken)
    {
        var departures = new List<Departure>();
        foreach (var departure in Departures)
        {
            try
            {
                var found = await ValidatorFacts.FindAsync(readOnly.Kubernetes, departure.Node, cancellationToken);
                departures.Add(departure with { Validators = found });
            }
            catch (SlipwayException)
            {
                departures.Add(departure with { Validators = null });
            }
        }

        return this with
        {
            Departures = departures,
        };
    }

    /// <param name="readOnly">A context for the desired state after the departures.</param>
    /// <param name="before">The desired state of the current spec.</param>
    public async Task<LeavingPlan> PlanAsync(RunContext readOnly, DesiredState before, CancellationToken cancellationToken)
    {
        var observed = await ObserveAsync(readOnly, before, cancellationToken);
        var plan = LeavingPlan.Create(Departures, readOnly.Desired, before, observed, GoesOn);
        var refusal = plan.Refusal;
        foreach (var departure in Departures.Where(departure => departure.Validators is [_, ..]))
        {
            refusal ??= await FindValidatorRefusalAsync(readOnly, departure, cancellationToken);
        }

        foreach (var departure in Departures)
        {
            refusal ??= await EndpointWipeCheck.FindRefusalAsync(readOnly, departure, cancellationToken);
        }

        if (GoesOn)
        {
            // The phases of 'up' would refuse this too, but only after the machine was wiped.
            refusal ??= NewerVersions.Find(readOnly.Desired.Spec).FirstOrDefault();
        }

        return plan with
        {
            Refusal = refusal,
        };
    }

    /// <param name="now">The spec that the run uses.</param>
    /// <param name="before">The spec that still contains all leaving nodes.</param>
    public RunPhases CreatePhases(ClusterSpec now, ClusterSpec before)
    {
        var departures = Departures.SelectMany(departure => DeparturePhases.Create(WithCurrentNode(departure, now), before, now));
        var followUp = GoesOn ? UpPhases.Phases : [];

        // The spec is written as soon as the old machines have left. A run that is interrupted earlier still finds them in the spec.
        return new([.. CreateBuildPhases(), .. departures, .. CreateEditPhases(), .. followUp]) { Work = DescribeWork() };
    }

    /// <summary>Extends a proposal of 'up' so that it writes the spec after its checks and before its first change.</summary>
    internal Proposal AddEditTo(Proposal up)
    {
        var checks = up.Phases.All.TakeWhile(phase => phase.Planner is null).ToList();
        IEnumerable<PlannedAction> edit = Edit is null ? [] : [Edit.Describe() with { Phase = SpecId }];
        return up with
        {
            Plan = up.Plan with { Actions = [.. edit, .. up.Plan.Actions] },
            Phases = new([.. checks, .. CreateEditPhases(), .. up.Phases.All.Skip(checks.Count)])
            {
                IsUp = true,
                Work = up.Phases.Work,
                Remaining = up.Phases.Remaining,
            },
        };
    }

    /// <summary>Proposes only the spec edit. Before the cluster is created, a node exists only in the spec.</summary>
    internal Proposal ProposeEditAlone() => new(Complete(new Plan([], [])), new RunPhases([.. CreateEditPhases()]));

    /// <summary>
    /// Proposes a run that writes the spec and then fails with the given error. Used when a different command must do the remaining work.
    /// </summary>
    internal Proposal ProposeEditThenFail(SlipwayException failure)
    {
        var phases = new RunPhases([.. CreateEditPhases(), DeparturePhases.Fail(failure)]) { AlwaysRuns = true };
        return new(Complete(new Plan([], [])), phases) { Ending = failure };
    }

    /// <summary>Inserts the edit of the spec into the plan, after the actions of the departures.</summary>
    public Plan Complete(Plan plan)
    {
        if (Edit is null)
        {
            return plan;
        }

        var earlierPhases = DeparturePlanner.Steps.Select(step => step.Id).Append(PhaseIds.Installers).ToList();
        var departureActions = plan.Actions.TakeWhile(action => earlierPhases.Contains(action.Phase)).ToList();
        var edit = Edit.Describe() with { Phase = SpecId };
        return plan with { Actions = [.. departureActions, edit, .. plan.Actions.Skip(departureActions.Count)] };
    }

    /// <summary>
    /// Limits a run to the leaving nodes and those in the plan. Pending changes on other nodes, such as an upgrade, are left to
    /// 'slipway up'.
    /// </summary>
    public DesiredState Limit(DesiredState desired, Plan shown)
    {
        var phases = CreatePhases(desired.Spec, desired.Spec).All;
        var stepsOfPlan = shown.Actions.Select(action => (action.Phase, action.TargetKey));
        var stepsOfLeavingNodes = phases.SelectMany(phase => Departures.Select(departure => (phase.Id, departure.Node.Name)));
        HashSet<(string Phase, string Target)> steps = [.. stepsOfPlan, .. stepsOfLeavingNodes];
        return desired.LimitTo(steps);
    }

    public static SlipwayException Refuse(ChangeRefusal refusal, string state = DataGuard.NothingChanged) =>
        DataGuard.Refuse(refusal, state);

    /// <summary>
    /// Observes the nodes of the desired spec, plus the leaving nodes and the control planes that this spec no longer lists.
    /// </summary>
    private async Task<ObservedState> ObserveAsync(RunContext readOnly, DesiredState before, CancellationToken cancellationToken)
    {
        await UpPhases.Gatherer(readOnly).ObserveAllAsync(cancellationToken);
        var unobserved = before
            .Spec.ControlPlanes.Concat(Departures.Select(departure => departure.Node))
            .DistinctBy(node => node.Name)
            .Where(node => !readOnly.Facts.Nodes.ContainsKey(node.Name));
        await NodeFacts.For(readOnly).ObserveAsync(unobserved, ObservationDepth.Full, cancellationToken);
        await NodeFacts.For(readOnly).ObserveEtcdAsync(before.Spec.ControlPlanes, cancellationToken);
        return readOnly.Facts.Snapshot();
    }

    private static async Task<ChangeRefusal?> FindValidatorRefusalAsync(
        RunContext readOnly,
        Departure departure,
        CancellationToken cancellationToken
    )
    {
        var node = departure.Node;
        var sets = await readOnly.Kubernetes.ValidatorsAsync(cancellationToken);
        if (!departure.IsDead && sets.WantedOn(node).FirstOrDefault() is { } set)
        {
            var holderWithoutSpare = await HolderFacts.For(readOnly).FindUnnamedHolderAsync(set, isWiped: true, cancellationToken);
            if (holderWithoutSpare is not null)
            {
                return holderWithoutSpare;
            }
        }

        if (!departure.Returns)
        {
            return null;
        }

        StartMoment? moment = departure.IsDead || departure.SkipsDrain ? null : StartMoment.AfterDrain;
        var refusal = await NextPodCheck.For(readOnly).FindRefusalAsync(node, moment, cancellationToken);
        return refusal is null
            ? null
            : new([node.Name], refusal.Message, "a validator that can start again", refusal.Found!, refusal.Step!);
    }

    /// <summary>
    /// Replaces the departure's node with its entry in the run's spec. That entry no longer has the fingerprint that the wipe invalidates.
    /// </summary>
    private static Departure WithCurrentNode(Departure departure, ClusterSpec spec)
    {
        var current = spec.Nodes.FirstOrDefault(node => node.Name == departure.Node.Name);
        return departure with { Node = current ?? departure.Node with { MaintenanceFingerprint = null } };
    }

    /// <summary>
    /// Creates the phase that builds installers before any node is wiped. <see cref="Limit"/> restricts it to the builds in the plan.
    /// </summary>
    private IEnumerable<PhaseDefinition> CreateBuildPhases()
    {
        if (Departures.Any(departure => departure.Returns))
        {
            yield return new(PhaseIds.Installers, InstallerPhase.Title, PlanMissingInstallers, InstallerPhase.For);
        }

        static IReadOnlyList<PlannedAction> PlanMissingInstallers(DesiredState desired, ObservedState observed) =>
            InstallerPlanner.ForNodes(desired.Spec, desired.ActiveNodes, observed.Local);
    }

    private IEnumerable<PhaseDefinition> CreateEditPhases() => Edit is null ? [] : [DeparturePhases.WriteSpec(Edit)];

    private OperatorRunInfo DescribeWork()
    {
        if (Departures.Any(departure => departure.IsRemoved))
        {
            return new("node remove") { AppliesSpec = true };
        }

        if (!GoesOn)
        {
            return new("node reset") { LeavesSpec = true };
        }

        var command = Departures.Any(departure => departure.IsDead) ? "node replace" : "reprovision";
        return new(command) { AppliesSpec = true };
    }
}
