using Slipway.Core.Cilium;
using Slipway.Core.Daemon;
using Slipway.Core.Filter;
using Slipway.Core.Rollouts;
using Slipway.Core.Validators;

namespace Slipway.Core.Verdicts;

/// <summary>The input of a cluster verdict. A caller leaves empty the facts that it did not query.</summary>
internal sealed record VerdictFacts(string Cluster)
{
    public IReadOnlyList<NodeCondition> Nodes { get; init; } = [];

    /// <summary>Running nodes that Talos or Kubernetes reports as not ready.</summary>
    public IReadOnlyList<string> NotReady { get; init; } = [];

    /// <summary>True if the cluster exists and its Kubernetes API is unreachable.</summary>
    public bool IsApiSilent { get; init; }

    /// <summary>No control plane lists the members of etcd, and at least one reports that there is no leader.</summary>
    public bool HasLeaderlessEtcd { get; init; }

    /// <summary>True if the API is unreachable because the secrets file lacks its CA. 'up' then refuses the pending changes.</summary>
    public bool HasOtherKubernetesCa { get; init; }

    /// <summary>The check for suggested commands; null to check them only against the refusals in <see cref="Pending"/>.</summary>
    public AdviceCheck? AdviceCheck { get; init; }

    /// <summary>The advice for a cluster without Cilium; null if Cilium is installed, or if that is unknown.</summary>
    public Advice? MissingNetwork { get; init; }

    public IReadOnlyList<ClusterFinding> UpgradeFindings { get; init; } = [];

    public IReadOnlyList<ValidatorSpec> Validators { get; init; } = [];

    public IReadOnlyList<ValidatorReport> Reports { get; init; } = [];

    /// <summary>The pending plan. Each of its actions counts as a difference from the spec.</summary>
    public Plan Pending { get; init; } = new([], []);

    public IReadOnlyList<ReinstallRequest> Approvals { get; init; } = [];

    public IReadOnlyList<RepairFailure> Failures { get; init; } = [];

    /// <summary>The nodes whose packet filter reports a problem.</summary>
    public IReadOnlyList<string> UnwellFilters { get; init; } = [];

    /// <summary>The nodes that should run the packet filter, and booted an image without it.</summary>
    public IReadOnlyList<string> MissingFilters { get; init; } = [];
}

/// <summary>
/// The problems of a cluster, worst first, each with the command that fixes it. 'status', 'doctor', the status page and the webhook all
/// show this verdict. Each cause is reported once: the consequences of an unreachable node are part of that node's finding.
/// </summary>
internal sealed class ClusterVerdict
{
    private const int MaxNames = 5;
    private const int MaxChanges = 3;

    private readonly VerdictFacts _facts;
    private readonly List<NodeCondition> _away;
    private readonly HashSet<string> _explainedReports;

    private ClusterVerdict(VerdictFacts facts)
    {
        _facts = facts;
        // Before the cluster exists, blank machines are expected and are not a fault.
        var runs = facts.Nodes.Any(node => node.State == NodeState.Running);
        _away = [.. facts.Nodes.Where(node => node.IsAway || node.IsMissing || (runs && node.State == NodeState.New))];
        var missing = _away.Count(IsControlPlane);
        LacksControlPlanes =
            facts.IsApiSilent && missing > 0 && (facts.HasLeaderlessEtcd || 2 * missing >= facts.Nodes.Count(IsControlPlane));

        var reports = facts.Reports.Where(report => !IsUnasked(report)).ToList();
        Validators = ValidatorCondition.DecideAll(facts.Validators, reports, facts.Nodes);
        var others = FindOtherValidators(reports).ToList();
        _explainedReports = [.. Validators.SelectMany(validator => validator.Explained), .. others.SelectMany(other => other.Nodes)];
        var toldNodes = Validators.Select(validator => validator.Fault?.AwayNode).Concat(others.Select(other => other.AwayNode)).ToList();
        IEnumerable<ClusterFinding> all =
        [
            .. Validators.Where(validator => validator.Fault is not null).Select(Describe),
            .. others.Select(other => other.Finding),
            .. _away.Where(node => !toldNodes.Contains(node.Node.Name)).Select(Describe),
            .. facts.UpgradeFindings,
            .. FindInDaemon(),
            .. FindInPlan(),
            .. FindEditsAndLeftovers(),
        ];
        Findings = [.. Sort(all).Select(AvoidFailedImage).Select(AvoidRefusedCommands)];
    }

    /// <summary>The findings, worst first; empty if everything that was checked is healthy.</summary>
    public IReadOnlyList<ClusterFinding> Findings { get; }

    /// <summary>The voting validators; empty if they cannot be queried.</summary>
    public IReadOnlyList<ValidatorCondition> Validators { get; }

    /// <summary>True if so many control planes are down that etcd and Kubernetes cannot respond.</summary>
    public bool LacksControlPlanes { get; }

    private IEnumerable<UnmetVerification> UnexplainedProblems => _facts.Pending.Problems.Where(problem => !ExplainsNode(problem.Node));

    /// <summary>
    /// True if the plan would generate new secrets although the advice for a node is to restore the previous secrets file.
    /// </summary>
    private bool AwaitsSecretsFile =>
        _facts.Pending.Actions.Any(action => action.Phase == PhaseIds.Secrets)
        && _away.Exists(node => node.Advice?.Step.Options is [{ Manual: ManualStep.RestoreSecrets }, ..]);

    public static ClusterVerdict Decide(VerdictFacts facts) => new(facts);

    /// <summary>True if a finding already explains the node's state, so that the node's errors would only repeat it.</summary>
    public bool ExplainsNode(string? name) => _away.Exists(node => node.Node.Name == name);

    public bool Explains(UnknownPart part) => part.Node is null ? LacksControlPlanes && part.Advice is null : ExplainsNode(part.Node);

    public bool Explains(ValidatorReport report) =>
        IsUnasked(report) || _explainedReports.Contains(report.Node) || (report.Identity is null && ExplainsNode(report.Node));

    public bool Explains(PlanWarning warning) =>
        ExplainsNode(warning.Node)
        || Validators.Any(validator =>
            validator.Name == warning.Validator && validator.Fault is { } fault && (warning.Advice ?? fault) == fault
        );

    /// <summary>
    /// True if the validator could not be queried. Queries go through Kubernetes, or through Cilium's agent for a validator without a
    /// Slipway pod.
    /// </summary>
    private bool IsUnasked(ValidatorReport report) =>
        _facts.IsApiSilent || (_facts.MissingNetwork is not null && report is { State: ValidatorState.Silent, Pod: null });

    private static bool IsControlPlane(NodeCondition node) => node.Node.Role == NodeRole.ControlPlane;

    private static string Count(int count, string one, string many) => count == 1 ? $"1 {one}" : $"{count} {many}";

    private static string Names(IReadOnlyCollection<string> nodes) => ShortList.Names(nodes, MaxNames);

    private static string Describe(UnknownPart part) => $"{part}" == part.Reason ? part.Reason : $"could not check {part}";

    /// <summary>
    /// Returns a finding's sort key. A spare validator that is starting or catching up needs no action, so it ranks below a node that needs
    /// an operator.
    /// </summary>
    private static (FindingKind Level, int PlaceInLevel) GetRank(ClusterFinding finding)
    {
        var isAwaitingSpare = finding is { Kind: FindingKind.NoSpare, Step.Manual: ManualStep.Wait };
        return isAwaitingSpare ? (FindingKind.NodeAway, 1) : (finding.Kind, 0);
    }

    /// <summary>
    /// Sorts the findings by severity, but puts first those that block other fixes: a missing secrets file, an unreachable API server, a
    /// wrong address in the spec, and a stale etcd member.
    /// </summary>
    private IEnumerable<ClusterFinding> Sort(IEnumerable<ClusterFinding> findings) =>
        findings
            .OrderByDescending(finding => finding.Step?.Manual is ManualStep.RestoreSecrets)
            .ThenByDescending(finding => finding.StopsKubernetes)
            .ThenBy(GetRank)
            .ThenByDescending(finding => IsAboutNode(finding, NodeState.Moved))
            .ThenByDescending(finding => IsAboutNode(finding, NodeState.StaleMember));

    private bool IsAboutNode(ClusterFinding finding, NodeState state) =>
        _away.Exists(away => away.Node.Name == finding.Subject && away.State == state);

    private ClusterFinding Describe(ValidatorCondition validator)
    {
        var kind = validator.State switch
        {
            _ when validator.IsOnPurpose => FindingKind.StoppedOnPurpose,
            VotingState.RunningTwice => FindingKind.RunningTwice,
            VotingState.Silent => FindingKind.Silent,
            _ when validator.IsAtRisk => FindingKind.Unmet,
            VotingState.VotingWithoutSpare => FindingKind.NoSpare,
            _ => FindingKind.HolderUnseen,
        };
        var fault = validator.Fault!;
        var step = validator.NeedsSwitch ? fault.Step : ChooseStep(fault, validator.Members);
        return new(kind, validator.Name, $"{validator.Title}: {fault.Cause}", step) { Title = validator.Title!, IsAboutValidator = true };
    }

    private ClusterFinding Describe(NodeCondition node)
    {
        var name = node.Node.Name;
        var takesApi = LacksControlPlanes && IsControlPlane(node);
        return new(
            takesApi ? FindingKind.NoKubernetes : FindingKind.NodeAway,
            name,
            node.Problem
                + (takesApi ? "; the Kubernetes API does not respond without it, so the state of the rest of the cluster is unknown" : ""),
            PreferApproval(name, node.Advice!.Step)
        )
        {
            Title = node.State switch
            {
                NodeState.New => $"{name} is in maintenance mode",
                NodeState.Wiped => $"{name} was wiped",
                NodeState.Moved => $"{name} has another address",
                NodeState.StaleMember => $"{name} is not a member of etcd",
                NodeState.Dead => $"{name} is down",
                NodeState.Stranger => $"another machine has the place of {name}",
                _ => $"{name} does not respond",
            },
        };
    }

    /// <summary>
    /// Chooses the next step for a validator's fault. If the fault only suggests waiting or reading the log, prefers the fix of a problem
    /// on the validator's node, such as a failed volume.
    /// </summary>
    private NextStep ChooseStep(Advice fault, IReadOnlyCollection<string> nodes)
    {
        var hasNoFix = fault.Step.Manual is ManualStep.Wait || nodes.Any(node => fault.Step.Command == AdvisedCommand.ValidatorLogs(node));
        if (fault.AwayNode is not null || !hasNoFix)
        {
            return PreferApproval(fault.AwayNode, fault.Step);
        }

        var problem = UnexplainedProblems.FirstOrDefault(problem => nodes.Contains(problem.Node) && problem.Step is not null);
        return problem?.Step ?? fault.Step;
    }

    /// <summary>
    /// If a finding suggests a full 'up' while an upgrade has failed, adds a step that corrects the image first. Otherwise 'up' would
    /// repeat the failed upgrade, which can overwrite the working system.
    /// </summary>
    private ClusterFinding AvoidFailedImage(ClusterFinding finding)
    {
        var failed = _facts.Pending.Actions.FirstOrDefault(action => action.HasFailedBefore);
        if (failed is null || finding.Step?.Options is not [{ Command.IsFullUp: true } step])
        {
            return finding;
        }

        var correctsImage = step.Manual == ImageFixes.SetInstaller(failed.Target);
        return correctsImage ? finding : finding with { Step = ImageFixes.CorrectFirst(failed.Target, finding.Step) };
    }

    private ClusterFinding AvoidRefusedCommands(ClusterFinding finding)
    {
        var check = _facts.AdviceCheck ?? AdviceCheck.ForPlan(_facts.Pending);
        return finding.Step is null ? finding : finding with { Step = check.Correct(finding.Step) };
    }

    /// <summary>Keeps the direct step as an alternative, because a request outlives the daemon that made it.</summary>
    private NextStep PreferApproval(string? node, NextStep step) => FindApproval(node)?.Or(step, "; if the daemon does not run, ") ?? step;

    /// <summary>Returns the step that approves the node's install, if the daemon has planned an install.</summary>
    private NextStep? FindApproval(string? node) =>
        _facts.Approvals.FirstOrDefault(request => request.Node == node) is { } request
            ? new(NodeFixes.WithFingerprint, request.Command)
            : null;

    /// <summary>Evaluates, node by node, the validators that do not vote or that are not in the spec.</summary>
    private IEnumerable<(ClusterFinding Finding, List<string> Nodes, string? AwayNode)> FindOtherValidators(
        IReadOnlyList<ValidatorReport> reports
    )
    {
        var told = Validators.SelectMany(validator => validator.Members.Concat(validator.Explained)).ToHashSet();
        foreach (var report in reports.Where(report => report.State != ValidatorState.Absent && !told.Contains(report.Node)))
        {
            var node = report.Node;
            if (ValidatorFault.FindTwins(report, reports) is { Count: > 1 } twins)
            {
                var twice = ValidatorFault.ForTwins(twins);
                var nodes = twins.ConvertAll(twin => twin.Node);
                told.UnionWith(nodes);
                yield return (
                    new(FindingKind.RunningTwice, node, twice.Cause, twice.Step) { Title = "an identity runs twice" },
                    nodes,
                    null
                );
            }
            else if (report.IsFailing || report.State == ValidatorState.Silent)
            {
                var fault = ValidatorFault.Find(report, _away.Find(away => away.Node.Name == node));
                var (kind, title) = report.StoppedOnPurpose
                    ? (FindingKind.StoppedOnPurpose, $"the validator of {node} is stopped on purpose")
                    : (FindingKind.ValidatorDown, $"the validator of {node} is not seen to work");
                var finding = new ClusterFinding(kind, node, fault.Cause, ChooseStep(fault, [node]));
                yield return (
                    fault.AwayNode is null ? finding with { Title = title } : Describe(_away.First(IsOwn)),
                    [node],
                    fault.AwayNode
                );
            }

            bool IsOwn(NodeCondition away) => away.Node.Name == node;
        }
    }

    private IEnumerable<ClusterFinding> FindInDaemon() =>
        [
            .. from request in _facts.Approvals
            where !ExplainsNode(request.Node)
            select new ClusterFinding(
                FindingKind.Approval,
                request.Node,
                $"the install of {request.Node} waits for an approval",
                FindApproval(request.Node)
            ),
            .. from failure in _facts.Failures
            where failure.IsStopped
            select new ClusterFinding(
                FindingKind.RepairStopped,
                failure.Target,
                $"the daemon has given up a repair: {failure.Target}: {failure.Summary}: {failure.Message}",
                new("fix the cause, then run", AdvisedCommand.Resume)
            )
            {
                Title = $"the repair of {failure.Target} has stopped",
            },
        ];

    private NextStep SuggestApplying()
    {
        if (_facts.HasOtherKubernetesCa)
        {
            return "update the secrets file first";
        }

        if (LacksControlPlanes)
        {
            return "bring back the control planes first";
        }

        return NextStep.Run(AdvisedCommand.Up).Explain(", which shows the plan and asks");
    }

    private IEnumerable<ClusterFinding> FindInPlan()
    {
        var plan = _facts.Pending;
        var cluster = _facts.Cluster;
        var problems = UnexplainedProblems.ToList();
        if (_facts.MissingNetwork is { } network)
        {
            // Without a CNI no node is ready, and no Cilium pod can be queried.
            problems.RemoveAll(problem => problem.Phase is PhaseIds.Cilium or PhaseIds.Nodes or PhaseIds.Policies);
            yield return new(FindingKind.NoNetwork, cluster, network.Cause, network.Step) { Title = "the cluster has no CNI" };
        }
        else if (_facts.NotReady.Where(node => problems.TrueForAll(problem => problem.Node != node)).ToList() is [var first, ..] unready)
        {
            var text = $"{Names(unready)} {(unready.Count == 1 ? "is" : "are")} not ready";
            yield return new(FindingKind.NodeNotReady, first, text, NextStep.SeeWhy(AdvisedCommand.Doctor(first)));
        }

        foreach (var problem in problems)
        {
            yield return CreateProblemFinding(problem);
        }

        foreach (var part in plan.Unknown.Where(part => !Explains(part)))
        {
            var isApi = _facts.IsApiSilent && part.Node is null;
            var kind = isApi ? FindingKind.NoKubernetes : FindingKind.Unknown;
            var title = isApi ? "the Kubernetes API cannot be asked" : $"{part.Target} could not be checked";
            yield return new(kind, part.Target, part.Advice?.Cause ?? Describe(part), part.Advice?.Step) { Title = title };
        }

        var actions = plan.Actions.Where(action => !ExplainsNode(action.Node)).ToList();
        foreach (var finding in FindPendingChanges(actions))
        {
            yield return finding;
        }

        foreach (var finding in FindMissingFilters(actions))
        {
            yield return finding;
        }

        var reportedNodes = problems.Select(problem => problem.Node).Concat(actions.Select(action => action.Node)).OfType<string>();
        var filters = _facts.UnwellFilters.Where(node => !ExplainsNode(node)).Except(reportedNodes).ToList();
        if (filters.Count > 0)
        {
            var text = $"the XDP filter has a problem on {Names(filters)}";
            yield return new(FindingKind.Filter, filters[0], text, NextStep.SeeWhy(AdvisedCommand.FilterStatus));
        }
    }

    /// <summary>
    /// Reports the nodes that lack the XDP filter while changes are pending. Without pending changes, the plan already reports them as an
    /// unmet condition.
    /// </summary>
    private IEnumerable<ClusterFinding> FindMissingFilters(List<PlannedAction> actions)
    {
        var nodes = _facts.MissingFilters.Where(node => !ExplainsNode(node)).ToList();
        if (nodes.Count == 0 || !_facts.Pending.ChangesCluster)
        {
            yield break;
        }

        // 'up' would downgrade a node that was upgraded by hand.
        var downgrade = actions.Find(action => action.Downgrade is not null && nodes.Contains(action.Target))?.Downgrade;
        var title = $"the XDP filter is missing on {Names(nodes)}";
        var step = downgrade?.Describe(actions).Step ?? SuggestApplying();
        yield return new(FindingKind.Unmet, nodes[0], $"{title}: {FilterProtection.Missing.Cause}", step) { Title = title };
    }

    private ClusterFinding CreateProblemFinding(UnmetVerification problem)
    {
        if (problem.IsEtcdFailure)
        {
            return new(FindingKind.Etcd, _facts.Cluster, problem.Found, problem.Step) { Title = "etcd needs repair" };
        }

        var kind = problem.IsUnknown ? FindingKind.Unknown : FindingKind.Unmet;
        var step = problem.Step ?? new("see the details with", AdvisedCommand.Doctor(node: null));
        return new(kind, problem.Node ?? _facts.Cluster, $"{problem}", step)
        {
            Title = $"{problem.Node ?? "the cluster"} {(problem.IsUnknown ? "could not be checked" : "has a problem")}",
        };
    }

    private IEnumerable<ClusterFinding> FindPendingChanges(List<PlannedAction> actions)
    {
        foreach (var ahead in actions.Where(action => action.Downgrade is not null).DistinctBy(action => action.Downgrade))
        {
            var advice = ahead.Downgrade!.Describe(actions);
            yield return new(FindingKind.Ahead, ahead.Target, advice.Cause, advice.Step) { Title = $"{ahead.Target} is ahead of the spec" };
        }

        // Downgrades are left out, because this finding suggests applying the changes.
        var changes = actions.Where(action => action.Downgrade is null).Select(action => $"{action.Target}: {action.Summary}").ToList();
        if (changes.Count > 0 && !AwaitsSecretsFile)
        {
            var title = $"{Count(changes.Count, "change is", "changes are")} pending";
            var text = $"{title}: {ShortList.Sentences(changes, MaxChanges)}";
            yield return new(FindingKind.Pending, _facts.Cluster, text, SuggestApplying()) { Title = title };
        }
    }

    private IEnumerable<ClusterFinding> FindEditsAndLeftovers()
    {
        var plan = _facts.Pending;
        var edited = plan.Edits.Select(edit => edit.Document).Distinct().ToList();
        if (edited.Count > 0)
        {
            const string Title = "Cilium's objects were changed outside helm";
            yield return new(
                FindingKind.Edited,
                CiliumPlanner.Target,
                $"{Title}: {Names(edited)}",
                new("see the edits with", AdvisedCommand.Plan)
            )
            {
                Title = Title,
            };
        }

        foreach (var leftover in plan.Leftovers)
        {
            var name = plan.LeftoverNames.GetValueOrDefault(leftover, _facts.Cluster);
            var advice = plan.LeftoverAdvice.FirstOrDefault(known => known.Name == name);
            yield return new(FindingKind.Leftover, name, advice?.Cause ?? leftover, advice?.Step) { Title = $"{name} is not in the spec" };
        }
    }
}
