using Slipway.Core.Cilium;
using Slipway.Core.Filter;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Policies.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// 'slipway policy enforce': runs 'up' with enforced policies in the spec. It tests them first, so a failed trial leaves the spec and the
/// cluster in audit mode.
/// </summary>
internal static class EnforceOperation
{
    private const int MaxListed = 3;

    /// <summary>Creates the spec edit. The runner's desired state must be built from the edited text.</summary>
    /// <returns>Null if the spec already enforces policies.</returns>
    /// <exception cref="BadInputException">The spec has errors, or cannot be edited.</exception>
    public static SpecEdit? CreateEdit(SpecSource source)
    {
        var policies = source.Read(source.Text).Policies;
        string?[] settings = [policies.Enabled ? null : "policies.enabled: true", policies.Audit ? "policies.audit: false" : null];
        if (string.Join(" and ", settings.OfType<string>()) is not { Length: > 0 } changes)
        {
            return null;
        }

        var text = SpecText.WithPolicyFlag(source.File, source.Text, "audit", false);
        if (text is not null && !policies.Enabled)
        {
            text = SpecText.WithPolicyFlag(source.File, text, "enabled", true);
        }

        return source.Edit(text, $"set {changes}")
            ?? throw CreateSpecError(
                source,
                "the policy mode cannot be changed automatically in this spec",
                $"set {changes} yourself, and run the command again"
            );
    }

    public static Operation Create(SpecSource source) => source.Follow(CreateFrom);

    private static Operation CreateFrom(SpecSource source) =>
        async (run, cancellationToken) =>
        {
            if (CiliumPlanner.IsAudit(run.Desired.CiliumValues))
            {
                throw CreateSpecError(source, "cilium.values keeps Cilium in audit mode", "remove policyAuditMode from cilium.values");
            }

            var up = await UpOperation.Create()(run, cancellationToken);
            var observed = run.Facts.Snapshot();
            ThrowIfOtherChanges(run.Desired, up.Plan, observed);

            var phases = await AddPhasesAsync(run, up.Phases.All, CreateEdit(source), cancellationToken);
            return up with
            {
                WayBack = "to stop enforcement: slipway policy audit",
                Plan = up.Plan with
                {
                    Actions =
                    [
                        .. phases.SelectMany(phase =>
                            up.Phases.All.Contains(phase)
                                ? up.Plan.Actions.Where(action => action.Phase == phase.Id)
                                : phase.Plan(run.Desired, observed)
                        ),
                    ],
                },
                Phases = new RunPhases(phases)
                {
                    IsUp = true,
                    Work = new("policy enforce") { AppliesSpec = true },
                    Remaining = up.Phases.Remaining,
                },
            };
        };

    /// <summary>Adds the trial and the edit of the spec to the phases of 'up'.</summary>
    internal static async Task<List<PhaseDefinition>> AddPhasesAsync(
        RunContext readOnly,
        IReadOnlyList<PhaseDefinition> up,
        SpecEdit? edit,
        CancellationToken cancellationToken
    )
    {
        var release = readOnly.Facts.Cluster.Release
            ?? throw EnforcementPhase.CreateUnknownModeError("the Cilium release could not be read");
        var enforcement = EnforcementPhase.For(readOnly);
        var auditing = await enforcement.FindAuditingAsync(cancellationToken);
        var isReleaseInAudit = CiliumPlanner.IsAudit(release.Values);
        var hasPolicies = readOnly.Facts.Cluster.Objects.Keys.Any(PolicySet.IsPolicy);
        var isFirstHostPolicy = !hasPolicies && enforcement.Guarded.Count > 0;

        List<PhaseDefinition> phases = [.. up];
        List<PhaseDefinition> first = [];

        // The run tests again when it has changed the firewall.
        if (hasPolicies && enforcement.Guarded.FindAll(node => isReleaseInAudit || auditing.Contains(node)) is [_, ..] tested)
        {
            first.Add(CreateTrial(tested));
        }

        if (edit is not null)
        {
            first.Add(DeparturePhases.WriteSpec(edit));
        }

        phases.InsertRange(phases.FindIndex(phase => phase.Planner is not null), first);

        // If the Helm release is in audit mode, its upgrade tests the policies and restarts the agents.
        if (!isReleaseInAudit && isFirstHostPolicy)
        {
            phases.Insert(phases.FindIndex(phase => phase.Id == PhaseIds.Policies), CreateHostAudit());
        }

        // 'up' asks only the agents with a host policy for their mode.
        if (!isReleaseInAudit && (isFirstHostPolicy || auditing.Count > 0))
        {
            var restart = phases.FindIndex(phase => phase.Id == PhaseIds.Agents);
            phases[restart] = phases[restart] with { Planner = (_, _) => [EnforcementPlanner.Restart] };
        }

        return phases;
    }

    /// <summary>
    /// Refuses changes that concern neither the network policies nor the firewall, such as a reboot or a validator's restart.
    /// </summary>
    private static void ThrowIfOtherChanges(DesiredState desired, Plan plan, ObservedState observed)
    {
        var unrelated = plan
            .Actions.Where(action =>
                action.Phase is not (PhaseIds.Access or PhaseIds.FirewallRules or PhaseIds.Policies or PhaseIds.Agents)
            )
            .Where(action => !PhaseIds.IsOfAddresses(action.Phase) && !IsOfFilterSettings(desired, action, observed))
            .Where(action => action.Phase != PhaseIds.Cilium || !IsOfPolicies(desired, observed.Cluster))
            .ToList();
        if (unrelated.Count > 0)
        {
            throw new SlipwayException(FailureReason.Unsafe, "policies were not enforced, because other changes are pending")
            {
                Expected = "a cluster that matches its spec, apart from the network policies and the firewall",
                Found = ShortList.Sentences([.. unrelated.Select(action => $"{action.Target}: {action.Summary}")], MaxListed),
                Hint = "apply the changes with 'slipway up', and then run 'slipway policy enforce' again",
            };
        }
    }

    /// <summary>True if only the XDP filter's settings change, which repeat the policies' addresses, and not its mode.</summary>
    private static bool IsOfFilterSettings(DesiredState desired, PlannedAction action, ObservedState observed) =>
        action is { Cost: ActionCost.Live, Node: { } node, Changes: [_, ..] changes }
        && changes.All(change => change.Document == FilterSettings.Document)
        && FilterSettings.ReadMode(desired.Configs[node]) == FilterSettings.ReadMode(observed.Nodes[node].Config!);

    /// <summary>True if the release changes only its mode, or gets its host firewall and the values that go with it.</summary>
    private static bool IsOfPolicies(DesiredState desired, ClusterObservation cluster) =>
        CiliumPlanner.DiffersOnlyInAuditMode(desired, cluster)
        || (
            cluster.Release is { } live
            && live.Version == desired.Spec.Cilium.Version
            && !new ValueReader(live.Values).Flag("hostFirewall/enabled")
        );

    private static PhaseDefinition CreateTrial(List<NodeSpec> nodes)
    {
        var names = ShortList.Names(nodes.ConvertAll(node => node.Name), 5);
        var action = PlannedAction.Execute(CiliumPlanner.Target, $"test enforced policies on {names}") with
        {
            TargetKind = TargetKind.Release,
            Consequences = ["if a node becomes unreachable, it reverts to audit mode within a minute, and the spec is not changed"],
        };
        return CreatePhase("policy-trial", "Test enforced policies", action, async (run, token) =>
        {
            await PolicyModeChange.For(run).ApplyPoliciesAsync(token);
            await EnforcementTrial.For(run).RunAsync(nodes, token);
        });
    }

    private static PhaseDefinition CreateHostAudit()
    {
        var action = PlannedAction.Execute(CiliumPlanner.Target, "keep the validator nodes' host policy in audit mode until it is tested");
        return CreatePhase("host-audit", "Prepare the first host policy", action.On(TargetKind.Release), (run, token) =>
            EnforcementPhase.For(run).AuditHostsAsync(token)
        );
    }

    private static PhaseDefinition CreatePhase(
        string id,
        string title,
        PlannedAction action,
        Func<RunContext, CancellationToken, Task> apply
    ) => new(id, title, (_, _) => [action], run => new SingleActionPhase(run.Effects, token => apply(run, token)));

    private static BadInputException CreateSpecError(SpecSource source, string message, string hint) =>
        new([Diagnostic.ForFile(source.File, message, null, hint)]);

    private sealed class SingleActionPhase(EffectRecorder effects, Func<CancellationToken, Task> apply) : Phase
    {
        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            effects.EffectAsync(actions.Single(), () => apply(cancellationToken));
    }
}
