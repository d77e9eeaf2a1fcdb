using System.ComponentModel;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Refusals;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Nodes leave their cluster, and what follows from that is done as by 'slipway up': the phases of a departure come before those of
/// <see cref="DayZero"/>.
/// </summary>
/// <param name="GoesOn">False for a command that ends when the machines are blank.</param>
/// <param name="Edit">Of the spec; null when the spec stays as it is.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeavingRun(IReadOnlyList<Departure> Departures, bool GoesOn, SpecEdit? Edit = null)
{
    public const string SpecId = "spec";

    /// <summary>
    /// A node by its name: of the spec, or one that is left over from a former spec. Looks at the whole cluster. Null when there is none.
    /// </summary>
    public static async Task<NodeSpec?> FindNodeAsync(RunContext readOnly, string name, CancellationToken cancellationToken)
    {
        if (readOnly.Desired.Spec.Nodes.FirstOrDefault(node => node.Name == name) is { } known)
        {
            return known;
        }

        if (readOnly.Facts.Nodes.IsEmpty)
        {
            await DayZero.Gatherer(readOnly).ObserveAllAsync(cancellationToken);
        }

        return Leftovers.FindNode(readOnly.Facts.Cluster, name);
    }

    /// <summary>The same run with each node's validators, for its plan and its phases.</summary>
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

    /// <param name="readOnly">Of the cluster that is wanted afterwards.</param>
    /// <param name="before">The cluster as its spec wants it now.</param>
    public async Task<LeavingPlan> PlanAsync(RunContext readOnly, DesiredState before, CancellationToken cancellationToken)
    {
        await DayZero.Gatherer(readOnly).ObserveAllAsync(cancellationToken);
        await NodeFacts
            .For(readOnly)
            .ObserveAsync(
                before
                    .Spec.ControlPlanes.Concat(Departures.Select(departure => departure.Node))
                    .DistinctBy(node => node.Name)
                    .Where(node => !readOnly.Facts.Nodes.ContainsKey(node.Name)),
                ObservationDepth.Full,
                cancellationToken
            );
        await NodeFacts.For(readOnly).ObserveEtcdAsync(before.Spec.ControlPlanes, cancellationToken);
        var plan = LeavingPlan.Create(Departures, readOnly.Desired, before, readOnly.Facts.Snapshot(), GoesOn);
        foreach (var departure in Departures.Where(departure => departure.Validators is [_, ..]))
        {
            plan = plan with { Refusal = plan.Refusal ?? await FindValidatorRefusalAsync(readOnly, departure, cancellationToken) };
        }

        foreach (var departure in Departures)
        {
            plan = plan with { Refusal = plan.Refusal ?? await EndpointWipeCheck.FindRefusalAsync(readOnly, departure, cancellationToken) };
        }

        // The phases of 'up' would refuse this too, but only after the machine was wiped.
        return GoesOn ? plan with { Refusal = plan.Refusal ?? NewerVersions.Find(readOnly.Desired.Spec).FirstOrDefault() } : plan;
    }

    /// <param name="now">The spec as the run reads it.</param>
    /// <param name="before">The spec with all nodes that leave.</param>
    public RunPhases CreatePhases(ClusterSpec now, ClusterSpec before) =>
        new([
            .. Departures.SelectMany(departure => Leave(Current(departure, now), before, now)),
            // The old machines have left the cluster at this point, whatever happens in the later phases.
            .. Write(),
            .. GoesOn ? DayZero.Phases : [],
        ])
        {
            Work =
                Departures.Any(departure => departure.IsRemoved) ? new("node remove") { AppliesSpec = true }
                : GoesOn ? new(Departures.Any(departure => departure.IsDead) ? "node replace" : "reprovision") { AppliesSpec = true }
                : new("node reset") { LeavesSpec = true },
        };

    /// <summary>The same run of 'up', which writes the spec after its checks and before its first change.</summary>
    internal Proposal AddEditTo(Proposal up)
    {
        var checks = up.Phases.All.TakeWhile(phase => phase.Planner is null).ToList();
        IEnumerable<PlannedAction> edit = Edit is null ? [] : [Edit.Describe() with { Phase = SpecId }];
        return up with
        {
            Plan = up.Plan with { Actions = [.. edit, .. up.Plan.Actions] },
            Phases = new([.. checks, .. Write(), .. up.Phases.All.Skip(checks.Count)])
            {
                IsUp = true,
                Work = up.Phases.Work,
                Remaining = up.Phases.Remaining,
            },
        };
    }

    /// <summary>Before day 0 a node is only an entry in the spec.</summary>
    internal Proposal ProposeEditAlone() => new(Complete(new Plan([], [])), new RunPhases([.. Write()]));

    /// <summary>Proposes to write the spec and then fail, for a command whose remaining work needs another command.</summary>
    internal Proposal ProposeEditThenFail(SlipwayException failure)
    {
        var stop = new PhaseDefinition(PhaseIds.Preflight, "Preflight", null, _ => new StepPhase(_ => Task.FromException(failure), null));
        return new(Complete(new Plan([], [])), new RunPhases([.. Write(), stop]) { AlwaysRuns = true }) { Ending = failure };
    }

    /// <summary>The plan with the change of the spec at its place.</summary>
    public Plan Complete(Plan plan)
    {
        var before = plan.Actions.TakeWhile(action => DeparturePlanner.Steps.Any(step => step.Id == action.Phase)).Count();
        return Edit is null
            ? plan
            : plan with
            {
                Actions = [.. plan.Actions.Take(before), Edit.Describe() with { Phase = SpecId }, .. plan.Actions.Skip(before)],
            };
    }

    /// <summary>
    /// Changes only the nodes that leave and those in the plan. Pending changes on other nodes, such as an upgrade, are left to
    /// 'slipway up'.
    /// </summary>
    public DesiredState Limit(DesiredState desired, Plan shown)
    {
        var own = CreatePhases(desired.Spec, desired.Spec)
            .All.SelectMany(phase => Departures.Select(departure => (phase.Id, departure.Node.Name)));
        HashSet<(string Phase, string Target)> steps = [.. shown.Actions.Select(action => (action.Phase, action.TargetKey)), .. own];
        return desired with { Scope = steps.Select(step => step.Target).ToHashSet(), Steps = steps };
    }

    private static async Task<ChangeRefusal?> FindValidatorRefusalAsync(
        RunContext readOnly,
        Departure departure,
        CancellationToken cancellationToken
    )
    {
        var node = departure.Node;
        var sets = await readOnly.Kubernetes.ValidatorsAsync(cancellationToken);
        if (
            !departure.IsDead
            && sets.WantedOn(node).FirstOrDefault() is { } set
            && await HolderFacts.For(readOnly).FindUnnamedHolderAsync(set, isWiped: true, cancellationToken) is { } holder
        )
        {
            return holder;
        }

        StartMoment? moment = departure.IsDead || departure.SkipsDrain ? null : StartMoment.AfterDrain;
        return departure.Returns && await SuccessorCheck.For(readOnly).FindRefusalAsync(node, moment, cancellationToken) is { } refusal
            ? new([node.Name], refusal.Message, "a validator that can start again", refusal.Found!, refusal.Step!)
            : null;
    }

    /// <summary>The spec may know by now that the node's fingerprint is out of date.</summary>
    private static Departure Current(Departure departure, ClusterSpec spec) =>
        departure with
        {
            Node = spec.Nodes.FirstOrDefault(node => node.Name == departure.Node.Name)
                ?? departure.Node with
                {
                    MaintenanceFingerprint = null,
                },
        };

    public static SlipwayException Refuse(ChangeRefusal refusal, string state = "nothing was changed") => DataGuard.Refuse(refusal, state);

    private static IEnumerable<PhaseDefinition> Leave(Departure departure, ClusterSpec before, ClusterSpec wanted)
    {
        var name = departure.Node.Name;
        yield return Step("look", $"Find {name}", null, steps => new(steps.FindAsync, null));
        if (!departure.SkipsDrain)
        {
            yield return Step(DeparturePlanner.DrainId, $"Drain {name}", DeparturePlanner.Drain, steps => new(null, steps.DrainAsync));
        }
        else if (departure.Node.Client.Votes() || departure.Validators?.Any(validator => validator.Votes) == true)
        {
            yield return Step("restart-window", $"Wait until the validator of {name} may stop", null, steps =>
                new(null, (_, token) => steps.AwaitValidatorAsync(token))
            );
        }

        yield return Step(DeparturePlanner.EtcdId, $"Take {name} out of etcd", DeparturePlanner.LeaveEtcd, steps =>
            new(steps.ObserveMembersAsync, steps.LeaveEtcdAsync)
        );
        yield return Step(DeparturePlanner.ResetId, $"Wipe {name}", DeparturePlanner.Reset, steps => new(null, steps.ResetAsync));
        if (departure.IsRemoved)
        {
            yield return Step(
                DeparturePlanner.ValidatorId,
                $"Delete the validator of {name}, if it has one",
                DeparturePlanner.DeleteValidators,
                steps => new(null, steps.DeleteValidatorsAsync)
            );
        }

        yield return Step(DeparturePlanner.DeleteId, $"Delete {name} from Kubernetes", DeparturePlanner.DeleteNode, steps =>
            new(steps.ObserveKubernetesAsync, steps.DeleteNodeAsync)
        );

        PhaseDefinition Step(
            string id,
            string title,
            Func<Departure, ObservedState, IReadOnlyList<PlannedAction>>? plan,
            Func<DepartureSteps, StepPhase> create
        ) =>
            new(id, title, plan is null ? null : (_, seen) => plan(departure, seen), run =>
                create(DepartureSteps.For(run, departure, before, wanted))
            );
    }

    /// <summary>A run that is cut off before the spec is written finds in it what it still has to do.</summary>
    private IEnumerable<PhaseDefinition> Write() =>
        Edit is { } edit
            ?
            [
                new(
                    SpecId,
                    "Write the spec",
                    (_, _) => [edit.Describe()],
                    run => new StepPhase(null, (actions, _) => WriteAsync(run, edit, actions))
                ),
            ]
            : [];

    private static async Task WriteAsync(RunContext run, SpecEdit edit, IReadOnlyList<PlannedAction> actions)
    {
        foreach (var action in actions)
        {
            await run.Effects.EffectAsync(action, () =>
            {
                edit.Write();
                return Task.CompletedTask;
            });
        }
    }

    private sealed class StepPhase(
        Func<CancellationToken, Task>? observe,
        Func<IReadOnlyList<PlannedAction>, CancellationToken, Task>? apply
    ) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken) => observe?.Invoke(cancellationToken) ?? Task.CompletedTask;

        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            apply?.Invoke(actions, cancellationToken) ?? Task.CompletedTask;
    }
}
