using System.ComponentModel;
using Slipway.Core.Access;
using Slipway.Core.Configs;
using Slipway.Core.Refusals;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving;

/// <summary>
/// The plan of a command that takes nodes out of the cluster. It includes the resulting changes to other nodes, because network policies
/// and packet filters list every node.
/// </summary>
/// <param name="Refusal">Why the plan cannot be carried out; null if it can.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeavingPlan(Plan Plan, ChangeRefusal? Refusal)
{
    /// <param name="desired">The desired state after the departures.</param>
    /// <param name="before">The desired state of the current spec. Changes that are already pending there are left to 'slipway up'.</param>
    /// <param name="goesOn">
    /// True to also plan the changes of 'up' after the departures; false for a command that ends when the machines are blank.
    /// </param>
    public static LeavingPlan Create(
        IReadOnlyList<Departure> departures,
        DesiredState desired,
        DesiredState before,
        ObservedState observed,
        bool goesOn
    )
    {
        var departed = ListDepartedAddresses(departures, before, observed);
        var planner = new LeavingPlanner(departures, desired with { DepartedAddresses = departed }, before, observed);
        var followUp = goesOn ? planner.PlanFollowUp() : FollowUp.None;
        var plan = new Plan(planner.PlanActions(followUp), planner.FindWarnings(followUp));
        var refusal = planner.FindDepartureRefusal();
        if (goesOn)
        {
            refusal ??= planner.FindReinstallRefusal(followUp);
        }

        return new LeavingPlan(plan, refusal) { MustBeOff = planner.MustBeOff, DepartedAddresses = departed };
    }

    /// <inheritdoc cref="DesiredState.DepartedAddresses"/>
    internal IReadOnlyList<string> DepartedAddresses { get; private init; } = [];

    private static List<string> ListDepartedAddresses(IReadOnlyList<Departure> departures, DesiredState before, ObservedState observed)
    {
        var gone = departures.Where(departure => departure.IsRemoved || departure.IsDead).ToList();
        var inSpec = before.Spec.Nodes.IntersectBy(gone.Select(departure => departure.Node.Name), node => node.Name);
        var recorded =
            from departure in gone
            let state = new DepartureState(departure, observed)
            select MemberAddresses.Create(
                [.. state.RegisteredNode?.InternalAddresses ?? [], .. state.EtcdMember?.PeerAddresses ?? []],
                false
            );
        var known = MemberAddresses.Combine(recorded.Append(new LiveMembers(before, observed).FindAddresses(inSpec)));
        // After an interrupted run, the address of a departed machine may be known only as a vacant one.
        return [.. known.Nodes.Union(observed.Cluster.VacantAddresses)];
    }

    /// <summary>The validator nodes whose old machine an operator must have powered off. The plan warns about each.</summary>
    public IReadOnlyList<string> MustBeOff { get; init; } = [];

    /// <summary>The changes that 'up' would make once the nodes have left.</summary>
    /// <param name="Actions">The changes that this run makes.</param>
    /// <param name="DeferredTargets">The targets that are left to the next 'up'.</param>
    private sealed record FollowUp(IReadOnlyList<PlannedAction> Actions, IReadOnlyList<string> DeferredTargets)
    {
        public static FollowUp None { get; } = new([], []);
    }

    private sealed class LeavingPlanner(
        IReadOnlyList<Departure> departures,
        DesiredState desired,
        DesiredState before,
        ObservedState observed
    )
    {
        private readonly ObservedState _predicted = DeparturePrediction.Predict(departures, observed);

        private readonly HashSet<string> _returning = [.. departures.Where(one => one.Returns).Select(one => one.Node.Name)];

        public List<string> MustBeOff => [.. States.Where(state => state.MustBeOff).Select(state => state.Node.Name)];

        private IEnumerable<DepartureState> States => departures.Select(departure => new DepartureState(departure, observed));

        public FollowUp PlanFollowUp()
        {
            var pending = Planner
                .Plan(before, observed)
                .Actions.Where(action => !PhaseIds.IsOfAddresses(action.Phase))
                .Select(action => action.TargetKey)
                .ToHashSet();
            pending.ExceptWith(departures.SelectMany(departure => departure.ResumedTargets));

            // This run is limited to some nodes, and such a run restarts no validator.
            var actions = Planner.Plan(desired, _predicted).Actions.Where(action => action.Phase != PhaseIds.ValidatorRestart).ToList();

            // PlanBuilds and PlanFirewalls add back the actions of these phases that this run needs.
            actions.RemoveAll(action => action.Phase is PhaseIds.Installers or PhaseIds.Firewalls);
            var included = actions.FindAll(action => BelongsToThisRun(action, pending));
            var deferred = actions.Where(action => !BelongsToThisRun(action, pending));
            return new([.. PlanFirewalls(included), .. included], [.. deferred.Select(action => action.Target).Distinct()]);
        }

        /// <summary>
        /// Plans firewall updates. A node whose config change is deferred to the next 'up' must still accept traffic from the nodes of this
        /// run.
        /// </summary>
        private IEnumerable<PlannedAction> PlanFirewalls(List<PlannedAction> included)
        {
            var scope = included.Select(action => action.TargetKey).Concat(_returning).ToHashSet();
            var actions = FirewallPlanner.PlanAdmissions(desired with { Scope = scope }, _predicted);
            return actions.Select(action => action with { Phase = PhaseIds.Firewalls });
        }

        public List<PlannedAction> PlanActions(FollowUp followUp)
        {
            var actions = PlanBuilds(followUp);
            foreach (var (index, departure) in departures.Index())
            {
                var afterEarlierDepartures = DeparturePrediction.Predict(departures.Take(index), observed);
                foreach (var step in DeparturePlanner.Steps)
                {
                    var planned = step.Plan(departure, afterEarlierDepartures).Select(action => action with { Phase = step.Id });
                    actions.AddRange(planned.Select(action => AnnounceSwitch(action, departure)));
                }
            }

            actions.AddRange(
                followUp.Actions.Select(action => desired.SecretPlaces.Mask(ReinstallRules.AddChanges(action, desired, observed)))
            );
            return actions;
        }

        /// <summary>Plans the installer builds. They run first, so that no machine is wiped if its installer cannot be built.</summary>
        private List<PlannedAction> PlanBuilds(FollowUp followUp)
        {
            var upgraded = followUp.Actions.Where(action => action.Cost == ActionCost.Upgrade).Select(action => action.Node).ToHashSet();
            var builds = InstallerPlanner.ForNodes(
                desired.Spec,
                desired.ActiveNodes.Where(node => upgraded.Contains(node.Name)),
                observed.Local
            );
            return [.. builds.Select(build => build with { Phase = PhaseIds.Installers })];
        }

        /// <summary>
        /// Adds the notice of the validator switch to the step that stops the validator: the drain, or the wipe if the drain is skipped.
        /// Only that step moves the identity.
        /// </summary>
        private PlannedAction AnnounceSwitch(PlannedAction action, Departure departure)
        {
            var stoppingStep = departure.SkipsDrain ? DeparturePlanner.ResetId : DeparturePlanner.DrainId;
            return action.Phase == stoppingStep ? SwitchAnnouncement.AddTo(action, desired.Spec, observed) : action;
        }

        public List<string> FindWarnings(FollowUp followUp) =>
            [
                .. States.SelectMany(DepartureWarnings.ResumedRun),
                .. States.SelectMany(DepartureWarnings.ConsoleNeeded),
                .. States.SelectMany(WipedNetwork.Warnings),
                .. States.SelectMany(state => DepartureWarnings.EndpointDown(state, desired.Spec)),
                .. MustBeOff.Select(DepartureWarnings.SwitchOff),
                .. departures.SelectMany(DepartureWarnings.RemainingValidators),
                .. EmptyDisks.Warnings(desired with { Scope = _returning }, _predicted),
                .. States.SelectMany(DepartureWarnings.ForeignCordon),
                .. States.SelectMany(state => DepartureWarnings.LostLabels(state, before)),
                .. States.SelectMany(state => DepartureWarnings.SharedMachine(state, desired.Spec)),
                .. States.SelectMany(DepartureWarnings.Unreachable),
                .. DepartureWarnings.DeferredChanges(followUp.DeferredTargets),
            ];

        public ChangeRefusal? FindDepartureRefusal() =>
            departures
                .Select(departure => DepartureRefusals.Find(departure, before.Spec, desired.Spec, observed))
                .FirstOrDefault(refusal => refusal is not null);

        public ChangeRefusal? FindReinstallRefusal(FollowUp followUp)
        {
            // An unreachable machine cannot be checked. The run waits for it before it changes anything.
            var unreachable = States.Where(state => state.IsUnexpectedlyUnreachable).Select(state => state.Node.Name);
            var reachable = _returning.Except(unreachable).ToHashSet();
            return reachable.Count == 0 ? null : ReinstallRules.FindRefusal(desired, reachable, followUp.Actions, observed, _predicted);
        }

        /// <summary>
        /// True if this run applies the action. An action is deferred if its target already had pending changes, because a machine config
        /// is applied as a whole and would include them. Rejoining nodes, and talosconfig or kubeconfig updates that this run causes, are
        /// never deferred.
        /// </summary>
        private bool BelongsToThisRun(PlannedAction action, HashSet<string> pendingTargets)
        {
            var isReturningNode = _returning.Contains(action.TargetKey);
            var hadNoPendingChange = !pendingTargets.Contains(action.TargetKey);
            return isReturningNode || hadNoPendingChange || action.Phase == PhaseIds.FirewallCleanup || IsAccessChangeOfThisRun(action);
        }

        private bool IsAccessChangeOfThisRun(PlannedAction action)
        {
            if (action.Phase != PhaseIds.Access)
            {
                return false;
            }

            // The talosconfig was compared with the control planes that remain after the departure. Its update therefore looks like a
            // previously pending change, although this run causes it.
            var isOutdatedTalosconfig = action.Target == AccessPlanner.Talosconfig && observed.Local.TalosconfigProblem is not null;

            // If this run moves the endpoint, the operator's files must be updated, or they would still point to the node that has left.
            var movesEndpoint = desired.Spec.Endpoint != before.Spec.Endpoint;
            return isOutdatedTalosconfig || movesEndpoint;
        }
    }
}
