using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Draining;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Maintenance;

namespace Slipway.Core.Daemon;

/// <summary>The inputs of a <see cref="RepairChoice"/> that exist only in the daemon's memory.</summary>
/// <param name="Hold">Returns why another daemon must perform an action. Called only for actions that all other rules allow.</param>
/// <param name="CanHandOver">False if no other daemon would perform those actions.</param>
internal sealed record DaemonProcess(AppliedPartsTracker InForce, Func<PlannedAction, string?> Hold, bool CanHandOver);

/// <summary>
/// Splits the plan of 'up' into the actions that the daemon performs now and those that it holds (postpones or leaves to an operator). A
/// repair restores the last applied spec, and can run independently of other actions. The changes of a new spec run either all together or
/// not at all.
/// </summary>
internal sealed class RepairChoice
{
    private readonly DesiredState _spec;
    private readonly ObservedState _observed;
    private readonly DaemonRecord _record;
    private readonly DateTimeOffset _now;
    private readonly RepairRules _rules;
    private readonly Deferral? _deferral;
    private readonly List<PlannedAction> _allowed;
    private readonly List<HeldAction> _held = [];
    private readonly bool _runsAllPhases;

    /// <param name="pending">The plan of 'up' from a check that observed the whole cluster, except for missing nodes.</param>
    public RepairChoice(
        DesiredState spec,
        ObservedState observed,
        Plan pending,
        DaemonRecord record,
        DateTimeOffset now,
        DaemonProcess process
    )
    {
        _spec = spec;
        _observed = observed;
        _record = record;
        _now = now;
        _allowed = [.. pending.Actions];
        _rules = new RepairRules(spec, observed, record);
        _deferral = DeferralRule.Find(spec, observed, pending.Actions);

        HoldForMissingNodes();
        HoldByPolicy();
        HoldAfterFailures();
        HoldDisruptions();
        HoldDependentConfigs();
        HoldRestOfNewSpec();

        var isLeftToOthers = HoldForOtherDaemon(process.Hold);
        HoldDependentConfigs();
        if (!process.CanHandOver)
        {
            HoldRestOfNewSpec();
        }

        NeedsHandOver = isLeftToOthers && !Disturbs;
        AppliesSpec = _allowed.Exists(_rules.IsChange);
        UncordonWaitingNodes();
        _runsAllPhases = _held.Count == 0 && Disturbs;
        Desired = _runsAllPhases ? spec : Narrow(process.InForce);

        // If only some actions run, Desired may contain previously applied configs instead of the spec's, so the actions are planned again.
        var actions = _runsAllPhases || !IsDue ? _allowed : Planner.Plan(Desired, observed).Actions;
        Plan = new Plan(actions, []);
    }

    /// <summary>The desired state, limited to the actions that run now.</summary>
    public DesiredState Desired { get; }

    public Plan Plan { get; }

    /// <summary>
    /// True if a run is needed. A pending talosconfig or kubeconfig starts a run by itself only if its certificate needs renewal.
    /// </summary>
    public bool IsDue =>
        _allowed.Exists(action =>
            action.Phase != PhaseIds.Access
            || (_observed.Local.Certificates.Any(file => file.IsDue && file.Name == action.Target) && FindFailure(action) is null)
        );

    public IReadOnlyList<HeldRepair> Held =>
        [.. _held.Select(held => new HeldRepair(held.Action.Target, held.Action.Summary, held.Kind, held.Reason))];

    public bool NeedsHandOver { get; }

    public bool AppliesSpec { get; }

    public DateTimeOffset? NextTry =>
        _record
            .Failures.Select(failure => failure.NextTry)
            .Append(_held.Exists(held => held.Kind == HeldKind.Window) ? NextWindow : null)
            .Where(time => time > _now)
            .Min();

    private bool Manages => _spec.Spec.Daemon.Policy == DaemonPolicy.Manage;

    private bool Disturbs => _allowed.Exists(RepairRules.Disturbs);

    private DateTimeOffset? NextWindow => Disruptions.ClosedUntil(_spec.Spec.MaintenanceWindows, _now);

    /// <summary>
    /// True if the run includes this phase. If the plan is disruptive and no action is postponed, all phases of 'up' run. Otherwise only
    /// the connect and preflight phases and the phases with actions run, because the others would wait for postponed actions or fail on
    /// unrelated problems.
    /// </summary>
    public bool Needs(string phase) =>
        _runsAllPhases || phase is PhaseIds.Connect or PhaseIds.Preflight || _allowed.Exists(action => action.Phase == phase);

    private void Hold(HeldKind kind, Func<PlannedAction, string?> findReason)
    {
        foreach (var action in _allowed.Where(action => action.Phase != PhaseIds.Access).ToList())
        {
            if (findReason(action) is { } reason)
            {
                _allowed.Remove(action);
                _held.Add(new(action, kind, reason));
            }
        }
    }

    /// <summary>
    /// Postpones the actions that 'up' would also skip or defer. If a new spec affects a missing node, postpones all its changes.
    /// </summary>
    private void HoldForMissingNodes()
    {
        foreach (var missing in NodeCondition.DecideAll(_spec, _observed).Where(condition => condition.IsMissing))
        {
            var name = missing.Node.Name;
            var reason = missing.IsSilent ? $"{name} does not respond" : missing.Problem;
            Hold(HeldKind.Waiting, action => action.Node == name ? reason : null);
            Hold(HeldKind.Waiting, action =>
                _rules.IsNew(name) && _rules.IsChange(action) ? $"a new spec is applied whole, and {reason}" : null
            );
        }

        if (_deferral is { } deferral)
        {
            Hold(HeldKind.Waiting, action => deferral.Holds(action.Phase, action.TargetKey) ? deferral.Cause : null);
        }
    }

    private void HoldByPolicy()
    {
        Hold(HeldKind.Operator, action => _rules.FindOperatorReason(action) is { } why ? $"needs 'slipway up': {why}" : null);
        Hold(HeldKind.Policy, action => RepairRules.Disturbs(action) && !Manages ? "needs 'slipway up', or daemon.policy: manage" : null);
    }

    private void HoldAfterFailures()
    {
        Hold(HeldKind.Stopped, action => FindFailure(action) is { IsStopped: true } failure ? Describe(failure, action) : null);
        Hold(HeldKind.Waiting, action => FindFailure(action) is { } failure ? Describe(failure, action) : null);
    }

    private void HoldDisruptions()
    {
        Hold(HeldKind.Window, action =>
            RepairRules.Disturbs(action) && NextWindow is { } opens ? $"the next window opens {FormatTime(opens)}" : null
        );
        var blocker = FindDisruptionBlocker();
        Hold(HeldKind.Waiting, action => RepairRules.Disturbs(action) ? blocker : null);
    }

    /// <summary>
    /// Postpones a node's config change while another action of that node is postponed, because the config includes that action's images
    /// and settings.
    /// </summary>
    private void HoldDependentConfigs()
    {
        var heldByNode = _held.Where(held => held.Action.Node is not null).ToLookup(held => held.Action.Target);
        Hold(HeldKind.Waiting, action =>
            RepairRules.IsConfig(action) && heldByNode[action.Target].Any()
                ? $"follows: {heldByNode[action.Target].First().Action.Summary}"
                : null
        );
    }

    /// <summary>If one change of a new spec is postponed, postpones all its other changes too.</summary>
    private void HoldRestOfNewSpec()
    {
        if (_held.Find(held => _rules.IsChange(held.Action)) is not { } first)
        {
            return;
        }

        var kind = first.Kind == HeldKind.Stopped ? HeldKind.Waiting : first.Kind;
        var reason = $"a new spec is applied whole, so it waits with {first.Action.Target}: {first.Action.Summary}";
        Hold(kind, action => _rules.IsChange(action) ? reason : null);
    }

    /// <summary>
    /// Postpones the actions that another daemon must perform, and the disruptive actions that depend on them. Other nodes in the same
    /// phase still proceed. Kubernetes upgrades wait, because they follow the Talos upgrades and have a fixed order.
    /// </summary>
    /// <returns>True if an action is left to another daemon.</returns>
    private bool HoldForOtherDaemon(Func<PlannedAction, string?> hold)
    {
        var order = _allowed.ConvertAll(action => action.Phase);
        if (_allowed.Find(action => action.Phase != PhaseIds.Access && hold(action) is not null) is not { } first)
        {
            return false;
        }

        Hold(HeldKind.Waiting, hold);
        Hold(HeldKind.Waiting, action =>
            RepairRules.Disturbs(action) && order.IndexOf(action.Phase) >= order.IndexOf(first.Phase) && !IsIndependent(action)
                ? $"follows {first.Target}: {first.Summary}"
                : null
        );
        return true;

        bool IsIndependent(PlannedAction action) => action.Phase == first.Phase && action.Phase != PhaseIds.Kubernetes;
    }

    /// <summary>
    /// Uncordons the nodes that an interrupted run cordoned and whose reboot is postponed. 'up' would uncordon them only after the reboot,
    /// and a validator must not stay down until then.
    /// </summary>
    private void UncordonWaitingNodes()
    {
        var waiting = _held.Where(held => RepairRules.Disturbs(held.Action)).Select(held => held.Action.Node).ToHashSet();
        var nodes = _spec.Spec.Nodes.Where(node => !NeedsHandOver && waiting.Contains(node.Name) && IsReady(node));
        var planned = _allowed.Concat(_held.Select(held => held.Action)).Where(action => action.Phase == PhaseIds.Uncordon);
        var names = nodes.Select(node => node.Name).Except(planned.Select(action => action.Target)).ToHashSet();
        _allowed.AddRange(
            UncordonPlanner
                .Plan(_spec with { Steps = _allowed.Select(action => (action.Phase, action.TargetKey)).ToHashSet() }, _observed)
                .Select(action => action with { Phase = PhaseIds.Uncordon })
                .Where(action => names.Contains(action.Target) && FindFailure(action) is null)
        );
    }

    /// <summary>Finds the failure that blocks an action. A risky change that failed on one node is not rolled out to the others.</summary>
    private RepairFailure? FindFailure(PlannedAction action) =>
        _record
            .Failures.Where(failure => failure.IsStopped || failure.NextTry > _now)
            .OrderByDescending(failure => failure.IsAbout(action))
            .FirstOrDefault(failure => failure.IsAbout(action) || (failure.IsRisky && IsBlockedBy(action, failure)));

    /// <summary>
    /// True if the failure of a risky action blocks this action: one in the same phase, a disruptive one, or the uncordon of the failed
    /// node. That node stays cordoned because its validator may have lost a disk or a kernel argument.
    /// </summary>
    private static bool IsBlockedBy(PlannedAction action, RepairFailure failure) =>
        action.Phase == failure.Phase
        || RepairRules.Disturbs(action)
        || (action.Phase == PhaseIds.Uncordon && action.Target == failure.Target);

    /// <summary>
    /// Returns why reboots and upgrades must wait, or null. They depend on each other, and require a cluster that can tolerate a node's
    /// downtime.
    /// </summary>
    private string? FindDisruptionBlocker()
    {
        if (_held is [var first, ..])
        {
            return $"follows {first.Action.Target}: {first.Action.Summary}";
        }

        return _spec.Spec.Nodes.FirstOrDefault(node => !IsReady(node)) is { } unready ? $"{unready.Name} is not ready" : null;
    }

    private bool IsReady(NodeSpec node) =>
        _observed.Nodes[node.Name] is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true }
        && _observed.Cluster.NodeFor(node) is { Ready: true };

    private DesiredState Narrow(AppliedPartsTracker inForce)
    {
        var configs = _spec.Configs.ToDictionary();
        foreach (var node in _spec.Spec.Nodes.Where(node => _held.Exists(held => held.Action.Node == node.Name)))
        {
            if (_observed.Nodes[node.Name] is not { Mode: NodeMode.Configured, Config: { } live })
            {
                continue;
            }

            configs[node.Name] = live;
            if (inForce.FindConfig(_record, node.Name) is { } applied && PlanRepair(node, live, applied) is { } repair)
            {
                configs[node.Name] = applied;
                _allowed.Add(repair);
            }
        }

        // Checking a change to Cilium or policies requires the validator nodes, which a run knows only if they are in its scope.
        var nodesToCheck = _allowed.Exists(action => action.Phase is PhaseIds.Cilium or PhaseIds.Policies)
            ? _observed.Nodes.Values.Where(seen => seen.Mode == NodeMode.Configured).Select(seen => seen.Name)
            : [];
        return _spec with
        {
            Configs = configs,
            Scope = _allowed.Select(action => action.TargetKey).Concat(nodesToCheck).ToHashSet(),
            Steps = _allowed.Select(action => (action.Phase, action.TargetKey)).ToHashSet(),
        };
    }

    /// <summary>
    /// Plans the action that restores a node's last applied config while the changes of a new spec are postponed. Returns null if that is
    /// unnecessary or unsafe.
    /// </summary>
    private PlannedAction? PlanRepair(NodeSpec node, Sensitive live, Sensitive applied)
    {
        if (
            _deferral?.Nodes.Contains(node.Name) == true
            || !_held.Exists(held => held.Action.Node == node.Name && _rules.IsChange(held.Action))
        )
        {
            return null;
        }

        var previous = _spec with
        {
            Configs = new Dictionary<string, Sensitive> { [node.Name] = applied },
            Scope = new HashSet<string> { node.Name },
        };
        var phase = PhaseIds.ForRole(node.Role);
        return ConfigPlanner
            .Plan(node.Role, previous, _observed)
            .Select(action => action with { Phase = phase })
            .FirstOrDefault(action =>
                !RepairRules.Disturbs(action)
                && KubernetesImages.Compare(live.Reveal(), applied.Reveal()).Count == 0
                && FindFailure(action) is null
                && new RepairRules(previous, _observed, _record).FindObstacle(action) is null
            );
    }

    private static string Describe(RepairFailure failure, PlannedAction action)
    {
        var where = failure.IsAbout(action) ? "" : $" on {failure.Target}";
        var times = failure.Count == 1 ? "once" : $"{failure.Count} times";
        var what = failure.Count == 0 ? "" : $"failed{where} {times}: ";
        return failure.NextTry is { } next
            ? $"{what}{failure.Message}; next try {FormatTime(next)}"
            : $"stopped until 'slipway resume': {what}{failure.Message}";
    }

    private static string FormatTime(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture);

    private sealed record HeldAction(PlannedAction Action, HeldKind Kind, string Reason);
}
