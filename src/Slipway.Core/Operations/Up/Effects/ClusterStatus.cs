using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Daemon;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Operating;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Refusals;
using Slipway.Core.Secrets;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Observing.Effects;

/// <summary>A cluster's current state and its differences from the spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterStatus
{
    public required string Cluster { get; init; }

    public required IReadOnlyList<NodeStatus> Nodes { get; init; }

    /// <summary>Hostnames of the voting members; null when no control plane serves etcd.</summary>
    public required IReadOnlyList<string>? Etcd { get; init; }

    public required bool ApiReady { get; init; }

    /// <summary>Cilium's Helm release, such as <c>cilium-1.16.19, deployed, revision 1</c>; null if there is none.</summary>
    public required string? Release { get; init; }

    /// <summary>True while the Helm release is failed or pending. Manual edits of its objects cannot be detected in that state.</summary>
    [JsonIgnore]
    public bool IsReleaseUnfinished { get; init; }

    /// <summary>The number of desired network policies that exist in the cluster.</summary>
    public required int PoliciesPresent { get; init; }

    public required int PoliciesWanted { get; init; }

    /// <summary>
    /// True if the Cilium release or an individually switched agent is in audit mode; null if the release was not observed.
    /// </summary>
    internal bool? AuditsPolicies { get; init; }

    /// <summary>The network policies of other owners that are not enforced, because Cilium is in audit mode.</summary>
    [JsonInclude]
    internal IReadOnlyList<string> SuspendedPolicies { get; init; } = [];

    /// <summary>The ports that an unknown sender can reach now. Empty until <see cref="WithProtectionAsync"/> is called.</summary>
    [JsonInclude]
    internal IReadOnlyList<ReachGroup> Reachable { get; init; } = [];

    /// <summary>Why parts of the cluster could not be observed.</summary>
    public required ClusterGaps Gaps { get; init; }

    /// <summary>True once etcd is bootstrapped. Before that, there is no cluster to observe.</summary>
    public required bool Bootstrapped { get; init; }

    public required Plan Pending { get; init; }

    /// <summary>The lifetimes of the cluster's CAs, and of the certificates in the state directory and in Cilium's release.</summary>
    [JsonIgnore]
    public IReadOnlyList<CertificateLife> Certificates { get; init; } = [];

    /// <summary>The actions that renew an expiring talosconfig or kubeconfig. Other writes of these files do not count as drift.</summary>
    [JsonIgnore]
    public IEnumerable<PlannedAction> FileRenewals =>
        Pending.Actions.Where(action =>
            action.Phase == PhaseIds.Access && Certificates.Any(certificate => certificate.IsDue && certificate.Name == action.Target)
        );

    /// <summary>Descriptions of the conditions that were checked. A condition is met unless it is listed as a problem.</summary>
    [JsonIgnore]
    public IReadOnlySet<string> Checked { get; init; } = new HashSet<string>();

    /// <summary>The parts that a check without the cluster's keys skipped; null after a full check.</summary>
    internal string? NotChecked { get; init; }

    /// <summary>The validators' reports. Empty until <see cref="WithValidatorsAsync"/> is called, and before the cluster exists.</summary>
    public IReadOnlyList<ValidatorReport> Validators { get; init; } = [];

    /// <summary>
    /// The modes of the network policies and the packet filter on each node. Empty until <see cref="WithProtectionAsync"/> is called.
    /// </summary>
    public IReadOnlyList<NodeProtection> Protection { get; init; } = [];

    /// <summary>
    /// The protection of all validator nodes. <see cref="Protection"/> omits nodes that have neither a filter nor a host policy.
    /// </summary>
    internal IReadOnlyList<NodeProtection> ValidatorProtection { get; init; } = [];

    /// <summary>
    /// The daemon's status. Null until <see cref="WithDaemonAsync"/> is called, and if no daemon has made a repair or been paused.
    /// </summary>
    public DaemonStatus? Daemon { get; init; }

    /// <summary>
    /// The conditions of the nodes. Omits nodes that only fail because the secrets belong to another cluster, which the plan reports once.
    /// </summary>
    internal IReadOnlyList<NodeCondition> Conditions { get; init; } = [];

    internal IReadOnlyList<ValidatorSpec> WantedValidators { get; init; } = [];

    internal IReadOnlyList<ClusterFinding> UpgradeFindings { get; init; } = [];

    /// <inheritdoc cref="VerdictFacts.MissingNetwork"/>
    internal Advice? MissingNetwork { get; init; }

    /// <inheritdoc cref="VerdictFacts.HasLeaderlessEtcd"/>
    internal bool HasLeaderlessEtcd { get; init; }

    /// <inheritdoc cref="VerdictFacts.HasOtherKubernetesCa"/>
    internal bool HasOtherKubernetesCa { get; init; }

    /// <inheritdoc cref="VerdictFacts.AdviceCheck"/>
    internal AdviceCheck? AdviceCheck { get; init; }

    /// <summary>The cluster's problems, most severe first.</summary>
    [JsonInclude]
    internal IReadOnlyList<ClusterFinding> Findings => Judge().Findings;

    /// <summary>The inputs from which the cluster's overall health verdict is computed. The daemon adds its own state to them.</summary>
    internal VerdictFacts Facts =>
        new(Cluster)
        {
            Nodes = Conditions,
            NotReady = [.. Nodes.Where(IsRunningButNotReady).Select(node => node.Name)],
            IsApiSilent = Bootstrapped && !ApiReady,
            HasLeaderlessEtcd = HasLeaderlessEtcd,
            UpgradeFindings = UpgradeFindings,
            MissingNetwork = MissingNetwork,
            HasOtherKubernetesCa = HasOtherKubernetesCa,
            AdviceCheck = AdviceCheck,
            Validators = WantedValidators,
            Reports = Validators,
            Pending = Pending with { Actions = [.. Pending.Actions.Where(action => action.Phase != PhaseIds.Access), .. FileRenewals] },
            Approvals = [.. (Daemon?.Requests ?? []).Where(IsOpen)],
            Failures = Daemon?.Stopped ?? [],
            UnwellFilters = [.. Protection.Where(node => node.IsFilterUnwell).Select(node => node.Node)],
            MissingFilters = [.. Protection.Where(node => node.IsFilterMissing).Select(node => node.Node)],
        };

    internal ClusterVerdict Judge() => ClusterVerdict.Decide(Facts);

    /// <param name="run">The context that gathered this status.</param>
    public async Task<ClusterStatus> WithDaemonAsync(RunContext run, CancellationToken cancellationToken)
    {
        try
        {
            var record = ApiReady ? await DaemonRecords.For(run).FindAsync(cancellationToken) : null;
            if (record is null)
            {
                return this;
            }

            var pending = record.Reinstalls.Count > 0 ? HideFingerprints(Pending) : Pending;
            return this with { Daemon = DaemonStatus.From(record), Pending = pending };
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            return this with { Daemon = new(null, [], []) { Unknown = LateAnswer.Describe(error) } };
        }
    }

    /// <summary>
    /// Adds a notice if the cluster differs from the spec and was last changed from a spec version that this checkout has not seen.
    /// </summary>
    internal async Task<ClusterStatus> WithSpecNoticeAsync(RunContext run, CancellationToken cancellationToken) =>
        ApiReady && !Pending.IsAsWanted
            ? this with
            {
                Pending = await SpecHistoryStore.For(run).AddNoticeAsync(Pending, cancellationToken),
            }
            : this;

    /// <summary>
    /// Adds the protection modes, the daemon's status and the validators' reports. Every command that prints a health verdict calls this.
    /// </summary>
    internal async Task<ClusterStatus> CompleteAsync(RunContext run, CancellationToken cancellationToken)
    {
        var seen = await WithProtectionAsync(run, cancellationToken);
        seen = await seen.WithDaemonAsync(run, cancellationToken);
        return await seen.WithValidatorsAsync(run, cancellationToken);
    }

    /// <summary>Queries the validators and adds their reports, which planning does not need.</summary>
    /// <param name="run">The context that gathered this status.</param>
    public async Task<ClusterStatus> WithValidatorsAsync(RunContext run, CancellationToken cancellationToken) =>
        Bootstrapped ? this with { Validators = await ValidatorSurvey.AskAsync(run, run.Wanted.ActiveNodes, cancellationToken) } : this;

    /// <param name="run">The context that gathered this status.</param>
    public async Task<ClusterStatus> WithProtectionAsync(RunContext run, CancellationToken cancellationToken)
    {
        if (!Bootstrapped)
        {
            return this;
        }

        var nodes = await NodeProtection.AskAsync(run, cancellationToken);
        var observed = WrongMachines.Exclude(run.Wanted, run.Facts.Snapshot());
        var members = new LiveMembers(run.Wanted, observed);
        return this with
        {
            Reachable = ReachGroup.List(new LiveReach(run.Wanted.Spec, observed), run.Wanted.Spec.Nodes, node =>
                run.Wanted.Configs.ContainsKey(node.Name) ? members.CompleteWithoutVacant(node).Text : null
            ),
            Protection = [.. nodes.Where(node => node.Policies is not null || node.Filter is not null)],
            ValidatorProtection = [.. nodes.Where(node => node.FilterProtection is not null)],
        };
    }

    /// <summary>True if everything was observed, no change is pending, and a run would succeed.</summary>
    public bool Converged => Pending.IsAsWanted && ApiReady && Nodes.All(node => node.Ready);

    /// <summary>
    /// Observes the cluster once and evaluates the conditions that 'up' verifies, so that all commands agree on its state.
    /// </summary>
    /// <param name="checkups">True to run the checks of 'slipway doctor' on every node.</param>
    public static async Task<ClusterStatus> JudgeAsync(RunContext run, bool checkups, CancellationToken cancellationToken)
    {
        var seen = await GatherAsync(run, cancellationToken);

        // Volumes are checked through Talos, so they depend neither on the Kubernetes API nor on pending changes.
        var volumes = await InParallel.SelectAsync(
            checkups ? MountedVolumes.For(run).Create() : [],
            (condition, token) => OneShotVerifier.CheckAsync(PhaseIds.Verify, condition, token),
            cancellationToken
        );
        seen = seen with { Pending = seen.Pending with { Problems = [.. seen.Pending.Problems, .. volumes.OfType<UnmetVerification>()] } };

        // Without the Kubernetes API all other conditions would fail for that one reason, which is already reported.
        if (!seen.ApiReady)
        {
            return seen;
        }

        // Skip the same missing nodes as a run would, so that they do not hide problems of the other nodes.
        var skipped = seen.Conditions.Where(one => one.CanBeSpared).ToList();
        var missing = skipped
            .Where(one => one.IsAway && one.State is not (NodeState.Unknown or NodeState.StaleMember))
            .Select(DescribeMissing);
        var present = run.Without([.. skipped.Select(one => one.Node)]);
        var pending = present == run ? seen.Pending : Planner.Plan(present.Wanted, present.Facts.Snapshot());
        var check = new OneShotVerifier(phase => phase.Create(present), checkups);
        var problems = await check.FindUnmetAsync(pending, cancellationToken);

        // Do not print the same text twice, as a warning and as part of a problem.
        var warnings = seen.Pending.Warnings.Where(warning =>
            !problems.Any(problem => problem.Found.Contains(warning, StringComparison.Ordinal))
        );
        return seen with
        {
            Checked = check.Checked,
            Pending = seen.Pending with { Problems = [.. missing, .. problems, .. seen.Pending.Problems], Warnings = [.. warnings] },
        };
    }

    /// <summary>Observes the cluster once and computes the plan, without evaluating conditions.</summary>
    public static async Task<ClusterStatus> GatherAsync(RunContext run, CancellationToken cancellationToken)
    {
        var desired = run.Wanted;
        await UpPhases.Gatherer(run).ObserveAllAsync(cancellationToken);
        await ObserveGoneControlPlanesAsync(run, cancellationToken);
        var observed = WrongMachines.Exclude(desired, run.Facts.Snapshot());
        var status = From(run, observed, Planner.Plan(desired, observed));
        return status with { MissingNetwork = CiliumPlanner.FindMissing(observed.Cluster) };
    }

    /// <summary>Creates a status without <see cref="MissingNetwork"/>, which needs the Helm release.</summary>
    internal static ClusterStatus From(RunContext run, ObservedState observed, Plan pending)
    {
        var desired = run.Wanted;
        var conditions = NodeCondition.DecideAll(desired, observed).ToDictionary(condition => condition.Node.Name);
        var hasForeignSecrets = ForeignSecrets.Problem(desired, observed) is not null;
        var voters = observed.Cluster.Etcd?.Where(member => !member.IsLearner);
        return new ClusterStatus
        {
            Cluster = desired.Spec.Name,
            Conditions =
            [
                .. conditions.Values.Where(one => !hasForeignSecrets || !ForeignSecrets.IsForeign(observed.Nodes[one.Node.Name])),
            ],
            WantedValidators = desired.Spec.Validators,
            HasLeaderlessEtcd =
                observed.Cluster is { Etcd: null, EtcdNodes: { } answers } && answers.Any(answer => answer.Status is { LeaderId: null }),
            UpgradeFindings = [.. FailedUpgrades.Find(desired.Spec, observed)],
            HasOtherKubernetesCa = KubernetesCas.ExplainSilentApi(desired, observed),
            Nodes = [.. desired.ActiveNodes.Select(node => DescribeNode(node, conditions[node.Name], observed))],
            Etcd = voters?.Select(member => member.Hostname).Order(StringComparer.Ordinal).ToList(),
            ApiReady = observed.Cluster.ApiReady,
            Release = DescribeRelease(observed.Cluster.Release),
            IsReleaseUnfinished = observed.Cluster.Release is { Status: not "deployed" },
            Gaps = UnknownParts.Gaps(desired, observed),
            Bootstrapped = EtcdBootstrap.HasHappened(desired.Spec, observed) != false,
            PoliciesPresent = observed.Cluster.Objects.Keys.Count(PolicySet.IsPolicy),
            PoliciesWanted = desired.Policies.Count(manifest => PolicySet.IsPolicy(manifest.Id)),
            AuditsPolicies = observed.Cluster.DeployedRelease is null ? null : Policies.SuspendedPolicies.IsAudit(observed.Cluster),
            SuspendedPolicies = Policies.SuspendedPolicies.Find(observed.Cluster),
            Pending = pending with
            {
                Problems = [.. EtcdProblems.Find(desired.Spec, observed), .. FindSecondMachines(desired, observed), .. pending.Problems],
            },
            Certificates =
            [
                .. ReadAuthorities(desired, run.Ports.Time.GetUtcNow()),
                .. observed.Local.Certificates,
                .. observed.Cluster.Certificates,
            ],
        };
    }

    /// <summary>
    /// If etcd is down, finds unreachable control planes that are not in the spec. A suggested restore command must list them, or the
    /// restore is refused.
    /// </summary>
    private static async Task ObserveGoneControlPlanesAsync(RunContext run, CancellationToken cancellationToken)
    {
        if (run.Facts.Cluster.Etcd is not null)
        {
            return;
        }

        try
        {
            var unknown = await DiscoveredControlPlanes.For(run).FindUnknownAsync(cancellationToken);
            var gone = unknown.Where(found => found.Responds == false).Select(found => found.Node.Name);
            run.Facts.Cluster = run.Facts.Cluster with { GoneControlPlanes = [.. gone] };
        }
        catch (SlipwayException)
        {
            // Ignored: the restore repeats this query and reports any missing names.
        }
    }

    private static IEnumerable<UnmetVerification> FindSecondMachines(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveNodes
        let second = NameRules.FindSecondMachine(node, observed)
        where second is not null
        select new UnmetVerification(PhaseIds.Nodes, $"one machine runs as {node.Name}", node.Name, second.Message) { Step = second.Step };

    private static NodeStatus DescribeNode(NodeSpec node, NodeCondition condition, ObservedState observed)
    {
        var seen = observed.Nodes[node.Name];
        var row = PhaseRunner.Row(node, seen);
        var registered = observed.Cluster.NodeFor(node);
        var state = NodeOverview.DescribeState(condition, seen);
        var isReady = seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true };
        return new NodeStatus(row.Name, row.Address, row.Role, row.Talos, state, registered?.Ready, isReady)
        {
            Kubelet = registered?.KubeletVersion,
            IsCordoned = registered?.IsCordoned == true,
            IsBlank = seen.IsBlank,
        };
    }

    private static string? DescribeRelease(ReleaseObservation? release) =>
        release switch
        {
            null => null,
            { Owner: { } owner } => $"{release.Chart}, managed by {owner.Name}",
            _ => $"{release.Chart}, {release.Status}, revision {release.Revision}",
        };

    private bool IsRunningButNotReady(NodeStatus node)
    {
        var isNotReady = !node.Ready || (ApiReady && node.KubernetesReady != true);
        return isNotReady && Conditions.Any(condition => condition.Node.Name == node.Name && condition.State == NodeState.Running);
    }

    /// <summary>
    /// True if the request's node still needs a reinstall. A stopped daemon leaves its requests behind even after the node was installed or
    /// removed.
    /// </summary>
    private bool IsOpen(ReinstallRequest request) => Conditions.Any(one => one.Node.Name == request.Node && one.State != NodeState.Running);

    private static UnmetVerification DescribeMissing(NodeCondition condition) =>
        new(PhaseIds.Nodes, $"{condition.Node.Name} is running", condition.Node.Name, condition.Problem!)
        {
            IsMissingNode = true,
            Step = condition.Advice!.Step,
        };

    /// <summary>Masks fingerprints: an approval proves nothing if the operator copies the fingerprint from this output.</summary>
    private static Plan HideFingerprints(Plan plan) =>
        plan with
        {
            Warnings = [.. plan.Warnings.Select(BlankMachineCheck.HideFingerprints)],
            ConditionWarnings = [.. plan.ConditionWarnings.Select(one => one with { Text = BlankMachineCheck.HideFingerprints(one.Text) })],
            Unknown = [.. plan.Unknown.Select(part => part with { Reason = BlankMachineCheck.HideFingerprints(part.Reason) })],
            Problems = [.. plan.Problems.Select(unmet => unmet with { Found = BlankMachineCheck.HideFingerprints(unmet.Found) })],
        };

    private static IEnumerable<CertificateLife> ReadAuthorities(DesiredState desired, DateTimeOffset now) =>
        new[]
        {
            CertificateLife.FromPem("talos-ca", desired.TalosCa, now),
            CertificateLife.FromPem("kubernetes-ca", desired.Kubernetes.Ca, now),
        }.OfType<CertificateLife>();
}

/// <param name="State">The node's state as display text.</param>
/// <param name="KubernetesReady">Null if Kubernetes does not know the node or does not respond.</param>
/// <param name="Ready">True if Talos reports that the node is ready.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeStatus(string Name, string Address, string Role, string? Talos, string State, bool? KubernetesReady, bool Ready)
{
    /// <summary>The kubelet's version; null if Kubernetes does not know the node or does not respond.</summary>
    public string? Kubelet { get; init; }

    /// <summary>True if the node accepts no new pods.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>
    /// True if a machine in maintenance mode responds at the address, and nothing indicates that it is the wrong machine.
    /// </summary>
    [JsonIgnore]
    public bool IsBlank { get; init; }
}
