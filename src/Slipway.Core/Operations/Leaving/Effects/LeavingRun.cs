using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Refusals;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Nodes leave their cluster, and what follows from that is done as by 'slipway up': the phases of a departure come before those of
/// <see cref="DayZero"/>.
/// </summary>
/// <param name="GoesOn">False for a command that ends when the machines are blank.</param>
/// <param name="Edit">Of the spec; null when the spec stays as it is.</param>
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
            catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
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
        await NodeFacts.For(readOnly).ObserveEtcdHealthAsync(before.Spec.ControlPlanes, cancellationToken);
        return LeavingPlan.Create(Departures, readOnly.Desired, before, readOnly.Facts.Snapshot(), GoesOn);
    }

    /// <param name="now">The spec as the run reads it.</param>
    /// <param name="before">The spec with all nodes that leave.</param>
    public RunPhases CreatePhases(ClusterSpec now, ClusterSpec before) =>
        new([
            .. Departures.SelectMany(departure => Leave(Current(departure, now), before, now)),
            .. IsGone ? Write() : [],
            .. GoesOn ? DayZero.Phases : [],
            .. IsGone ? [] : Write(),
        ]);

    /// <summary>The plan with the change of the spec at its place.</summary>
    public Plan Complete(Plan plan)
    {
        var before = IsGone
            ? plan.Actions.TakeWhile(action => DeparturePlanner.Steps.Any(step => step.Id == action.Phase)).Count()
            : plan.Actions.Count;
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
        HashSet<(string Phase, string Target)> steps = [.. shown.Actions.Select(action => (action.Phase, action.Target)), .. own];
        return desired with { Scope = steps.Select(step => step.Target).ToHashSet(), Steps = steps };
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

    public static SlipwayException Refuse(ChangeRefusal refusal, string state = "nothing was changed") =>
        new(FailureReason.Unsafe, refusal.ToString())
        {
            Node = refusal.Nodes.Count > 0 ? refusal.Nodes[0] : null,
            Expected = refusal.Expected,
            Found = refusal.Found,
            Hint = $"{refusal.Hint}; {state}",
        };

    private static IEnumerable<PhaseDefinition> Leave(Departure departure, ClusterSpec before, ClusterSpec wanted)
    {
        var name = departure.Node.Name;
        return
        [
            new("look", $"Find {name}", null, run => new FindPhase(
                departure,
                before,
                wanted,
                Facts(run),
                new ReinstallCheck(run),
                run.Facts
            )),
            .. departure.SkipsDrain ? RestartWindow() : [Drain()],
            new(
                DeparturePlanner.EtcdId,
                $"Take {name} out of etcd",
                (_, seen) => DeparturePlanner.LeaveEtcd(departure, seen),
                run => new LeaveEtcdPhase(departure, Guard(run), run.Ports.Fleet, run.Facts, run.Effects, run.Clock)
            ),
            new(
                DeparturePlanner.ResetId,
                $"Wipe {name}",
                (_, seen) => DeparturePlanner.Reset(departure, seen),
                run => new ResetPhase(
                    departure,
                    Guard(run),
                    run.Ports.Fleet,
                    DownRequest.For(run),
                    NodeWaiter.For(run),
                    new ResetFile(run.Folder),
                    run.Facts,
                    run.Effects,
                    run.Clock
                )
            ),
            .. departure.IsRemoved ? [DeleteValidator()] : (PhaseDefinition[])[],
            new(
                DeparturePlanner.DeleteId,
                $"Delete {name} from Kubernetes",
                (_, seen) => DeparturePlanner.DeleteNode(departure, seen),
                run => new DeleteNodePhase(departure, run.Kubernetes, KubernetesFacts.For(run), run.Facts, run.Effects)
            ),
        ];

        PhaseDefinition Drain() =>
            new(
                DeparturePlanner.DrainId,
                $"Drain {name}",
                (_, seen) => DeparturePlanner.Drain(departure, seen),
                run => new DrainPhase(departure.Node, NodeDrain.For(run), run.Effects)
            );

        PhaseDefinition[] RestartWindow() =>
            departure.Node.Client.Votes()
                ?
                [
                    new("restart-window", $"Wait until the validator of {name} may stop", null, run => new RestartWindowPhase(
                        departure,
                        NodeDrain.For(run),
                        run.Facts
                    )),
                ]
                : [];

        PhaseDefinition DeleteValidator() =>
            new(
                DeparturePlanner.ValidatorId,
                $"Delete the validator of {name}, if it has one",
                (_, seen) => DeparturePlanner.DeleteValidators(departure, seen),
                run => new DeleteValidatorPhase(departure, run.Kubernetes, KubernetesFacts.For(run), run.Effects, run.Log)
            );

        DepartureFacts Facts(RunContext run) =>
            new(departure, LocalFacts.For(run), NodeFacts.For(run), KubernetesFacts.For(run), NodeWaiter.For(run), run.Options);

        DepartureGuard Guard(RunContext run) => new(departure, before, wanted, NodeFacts.For(run), EtcdBackup.For(run), run.Facts);
    }

    /// <summary>
    /// Nodes that are gone for good are not in the spec any more, whatever becomes of the phases that follow: 'slipway up' would bring them
    /// back. A machine that takes the place of another is named last, so that the same command can be run again.
    /// </summary>
    private bool IsGone => Departures.All(departure => !departure.Returns);

    private IEnumerable<PhaseDefinition> Write() =>
        Edit is { } edit ? [new(SpecId, "Write the spec", (_, _) => [edit.Describe()], run => new SpecPhase(edit, run.Effects))] : [];
}
