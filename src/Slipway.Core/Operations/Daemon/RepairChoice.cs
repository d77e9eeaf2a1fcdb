using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Draining;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Maintenance;

namespace Slipway.Core.Daemon;

/// <summary>What only the process of a daemon knows.</summary>
/// <param name="Hold">Asked last, for actions that could run now: why this process must leave one to another.</param>
/// <param name="CanHandOver">False when no other process would carry those out.</param>
internal sealed record DaemonProcess(PartsInForce InForce, Func<PlannedAction, string?> Hold, bool CanHandOver);

/// <summary>
/// Splits the plan of 'up' into what the daemon does now, and what it holds back. The daemon restores freely, and changes only whole:
/// a repair puts back what the last applied spec says, and needs no other action. Changes come from a new spec, and go all or none.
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
    private readonly List<(PlannedAction Action, HeldKind Kind, string Reason)> _held = [];

    /// <param name="pending">The plan of 'up' for a cluster that was seen as a whole, except for missing nodes.</param>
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
        Hold(HeldKind.Operator, action => _rules.FindOperatorReason(action) is { } why ? $"needs 'slipway up': {why}" : null);
        Hold(HeldKind.Policy, action => RepairRules.Disturbs(action) && !Manages ? "needs 'slipway up', or daemon.policy: manage" : null);
        Hold(HeldKind.Stopped, action => FindFailure(action) is { IsStopped: true } failure ? Describe(failure, action) : null);
        Hold(HeldKind.Waiting, action => FindFailure(action) is { } failure ? Describe(failure, action) : null);
        Hold(HeldKind.Window, action =>
            RepairRules.Disturbs(action) && Opens is { } opens ? $"the next window opens {Print(opens)}" : null
        );
        var unfit = FindUnfit();
        Hold(HeldKind.Waiting, action => RepairRules.Disturbs(action) ? unfit : null);
        HoldConfigsBehind();
        HoldRestOfSpec();

        var isLeftToOthers = HoldForOthers(process.Hold);
        HoldConfigsBehind();
        if (!process.CanHandOver)
        {
            HoldRestOfSpec();
        }

        NeedsHandOver = isLeftToOthers && !Disturbs;
        AppliesSpec = _allowed.Exists(_rules.IsChange);
        GiveBackNodes();
        Desired = _held.Count == 0 && Disturbs ? spec : Narrow(process.InForce);
        Plan = new Plan(ReferenceEquals(Desired, spec) || !IsDue ? _allowed : Planner.Plan(Desired, observed).Actions, []);
    }

    /// <summary>The spec, limited to what is done now.</summary>
    public DesiredState Desired { get; }

    public Plan Plan { get; }

    /// <summary>A file in the state folder is written along with other repairs, and by itself only when its certificate is due.</summary>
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
            .Append(_held.Exists(held => held.Kind == HeldKind.Window) ? Opens : null)
            .Where(time => time > _now)
            .Min();

    private bool Manages => _spec.Spec.Daemon.Policy == DaemonPolicy.Manage;

    private bool Disturbs => _allowed.Exists(RepairRules.Disturbs);

    private DateTimeOffset? Opens => Disruptions.ClosedUntil(_spec.Spec.MaintenanceWindows, _now);

    /// <summary>
    /// All of 'up' when it does the whole plan, with reboots. Else only the phases that act: the others would wait for what is held back,
    /// or fail on trouble that the repair has no part in.
    /// </summary>
    public bool Needs(string phase) =>
        ReferenceEquals(Desired, _spec)
        || phase is PhaseIds.Connect or PhaseIds.Preflight
        || _allowed.Exists(action => action.Phase == phase);

    private void Hold(HeldKind kind, Func<PlannedAction, string?> findReason)
    {
        foreach (var action in _allowed.Where(action => action.Phase != PhaseIds.Access).ToList())
        {
            if (findReason(action) is { } reason)
            {
                _allowed.Remove(action);
                _held.Add((action, kind, reason));
            }
        }
    }

    /// <summary>Holds what 'up' would leave undone too, and all of a new spec that has something for a missing node.</summary>
    private void HoldForMissingNodes()
    {
        foreach (var missing in NodeCondition.DecideAll(_spec, _observed).Where(condition => condition.IsMissing))
        {
            var name = missing.Node.Name;
            var reason = missing.IsSilent ? $"{name} does not answer" : missing.Problem;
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

    /// <summary>A config is sent whole, with the images and settings of the node's other actions.</summary>
    private void HoldConfigsBehind()
    {
        var behind = _held.Where(held => held.Action.Node is not null).ToLookup(held => held.Action.Target);
        Hold(HeldKind.Waiting, action =>
            RepairRules.IsConfig(action) && behind[action.Target].Any() ? $"follows: {behind[action.Target].First().Action.Summary}" : null
        );
    }

    /// <summary>While one change waits, all do, and for the same thing.</summary>
    private void HoldRestOfSpec()
    {
        if (_held.Find(held => _rules.IsChange(held.Action)) is ({ } first, var kind, _))
        {
            Hold(kind == HeldKind.Stopped ? HeldKind.Waiting : kind, action =>
                _rules.IsChange(action) ? $"a new spec is applied whole, so it waits with {first.Target}: {first.Summary}" : null
            );
        }
    }

    /// <summary>The other nodes of that phase go on, but no later phase: Kubernetes follows Talos, and has a fixed order.</summary>
    /// <returns>True when there is such an action.</returns>
    private bool HoldForOthers(Func<PlannedAction, string?> hold)
    {
        var order = _allowed.ConvertAll(action => action.Phase);
        if (_allowed.Find(action => action.Phase != PhaseIds.Access && hold(action) is not null) is not { } first)
        {
            return false;
        }

        Hold(HeldKind.Waiting, hold);
        Hold(HeldKind.Waiting, action =>
            RepairRules.Disturbs(action) && order.IndexOf(action.Phase) >= order.IndexOf(first.Phase) && !IsBeside(action)
                ? $"follows {first.Target}: {first.Summary}"
                : null
        );
        return true;

        bool IsBeside(PlannedAction action) => action.Phase == first.Phase && action.Phase != PhaseIds.Kubernetes;
    }

    /// <summary>'up' lifts an interrupted run's cordon after the reboot. A validator must not stay down while that reboot waits.</summary>
    private void GiveBackNodes()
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

    /// <summary>A change that failed on one node does not go on to the others.</summary>
    private RepairFailure? FindFailure(PlannedAction action) =>
        _record
            .Failures.Where(failure => failure.IsStopped || failure.NextTry > _now)
            .OrderByDescending(failure => failure.IsAbout(action))
            .FirstOrDefault(failure => failure.IsAbout(action) || (failure.IsRisky && IsBehind(action, failure)));

    /// <summary>The node itself stays cordoned: its validator may have lost a disk or a kernel argument.</summary>
    private static bool IsBehind(PlannedAction action, RepairFailure failure) =>
        action.Phase == failure.Phase
        || RepairRules.Disturbs(action)
        || (action.Phase == PhaseIds.Uncordon && action.Target == failure.Target);

    /// <summary>Reboots and upgrades depend on each other, and need a cluster that can spare a node.</summary>
    private string? FindUnfit() =>
        _held is [var (first, _, _), ..] ? $"follows {first.Target}: {first.Summary}"
        : _spec.Spec.Nodes.FirstOrDefault(node => !IsReady(node)) is { } unready ? $"{unready.Name} is not ready"
        : null;

    private bool IsReady(NodeSpec node) =>
        _observed.Nodes[node.Name] is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true }
        && _observed.Cluster.NodeFor(node) is { Ready: true };

    private DesiredState Narrow(PartsInForce inForce)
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

        // The checks of a change to Cilium or policies need the validators, which a run knows only when they are in its scope.
        var witnesses = _allowed.Exists(action => action.Phase is PhaseIds.Cilium or PhaseIds.Policies)
            ? _observed.Nodes.Values.Where(seen => seen.Mode == NodeMode.Configured).Select(seen => seen.Name)
            : [];
        return _spec with
        {
            Configs = configs,
            Scope = _allowed.Select(action => action.TargetKey).Concat(witnesses).ToHashSet(),
            Steps = _allowed.Select(action => (action.Phase, action.TargetKey)).ToHashSet(),
        };
    }

    /// <summary>While a new spec waits, a node still gets the config of the last applied one back, if that disturbs nobody.</summary>
    private PlannedAction? PlanRepair(NodeSpec node, Sensitive live, Sensitive applied)
    {
        if (
            _deferral?.Nodes.Contains(node.Name) == true
            || !_held.Exists(held => held.Action.Node == node.Name && _rules.IsChange(held.Action))
        )
        {
            return null;
        }

        var former = _spec with
        {
            Configs = new Dictionary<string, Sensitive> { [node.Name] = applied },
            Scope = new HashSet<string> { node.Name },
        };
        var phase = PhaseIds.ForRole(node.Role);
        return ConfigPlanner
            .Plan(node.Role, former, _observed)
            .Select(action => action with { Phase = phase })
            .FirstOrDefault(action =>
                !RepairRules.Disturbs(action)
                && KubernetesImages.Compare(live.Reveal(), applied.Reveal()).Count == 0
                && FindFailure(action) is null
                && new RepairRules(former, _observed, _record).FindObstacle(action) is null
            );
    }

    private static string Describe(RepairFailure failure, PlannedAction action)
    {
        var where = failure.IsAbout(action) ? "" : $" on {failure.Target}";
        var what = failure.Count == 0 ? "" : $"failed{where} {(failure.Count == 1 ? "once" : $"{failure.Count} times")}: ";
        return failure.NextTry is { } next
            ? $"{what}{failure.Message}; next try {Print(next)}"
            : $"stopped until 'slipway resume': {what}{failure.Message}";
    }

    private static string Print(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture);
}
