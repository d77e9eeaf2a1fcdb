using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Leaving.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// 'slipway policy enforce': runs 'up' with policies.audit set to false, after the <see cref="EnforcePhases"/>. It needs all of 'up',
/// because that key also enables Talos' firewall and moves the validators' RPC off the loopback address.
/// </summary>
internal static class EnforceOperation
{
    private const int MaxListedChanges = 3;

    /// <summary>Creates the spec edit. The runner's desired state must be built from the edited text.</summary>
    /// <returns>Null if the spec already enforces policies.</returns>
    /// <exception cref="BadInputException">The spec has errors, disables policies, or cannot be edited.</exception>
    public static SpecEdit? CreateEdit(SpecSource source)
    {
        var policies = source.Read(source.Text).Policies;
        if (!policies.Enabled)
        {
            throw CreateSpecError(
                source,
                "policies.enabled is false, so there are no network policies to enforce",
                "set policies.enabled: true and policies.audit: true, run 'slipway up', and then run 'slipway policy enforce'"
            );
        }

        if (!policies.Audit)
        {
            return null;
        }

        return source.Edit(SpecText.WithEnforcedPolicies(source.File, source.Text), "set policies.audit: false")
            ?? throw CreateSpecError(
                source,
                "policies.audit cannot be changed automatically in this spec",
                "set policies.audit: false yourself, and run the command again"
            );
    }

    public static Operation Create(SpecSource source, SpecEdit? edit) =>
        async (readOnly, cancellationToken) =>
        {
            if (CiliumPlanner.IsAudit(readOnly.Desired.CiliumValues))
            {
                throw CreateSpecError(source, "cilium.values keeps Cilium in audit mode", "remove policyAuditMode from cilium.values");
            }

            // Enforcement must first be tested on a validator node. Otherwise a node that later gets a validator profile would enforce
            // untested policies.
            if (edit is not null && HostPolicyNodes.Find(readOnly.Desired).Count == 0)
            {
                var profile = ValidatorNodes.SuggestProfile(readOnly.Desired.Spec);
                throw CreateSpecError(
                    source,
                    $"{PolicySet.NoValidatorNode}, and enforcement cannot be tested",
                    $"give a worker 'profile: {profile}', run 'slipway up', and then run 'slipway policy enforce'"
                );
            }

            var run = readOnly.For(readOnly.Desired with { EndsAuditSwitch = true });
            var up = await UpOperation.Create()(run, cancellationToken);
            var observed = run.Facts.Snapshot();
            await ThrowIfOtherChangesAsync(source, up.Plan, observed);
            var added = await EnforcePhases.CreateAsync(run, edit, cancellationToken);
            var checks = up.Phases.All.TakeWhile(phase => phase.Planner is null).ToList();
            return up with
            {
                Desired = run.Desired,

                // Suggest 'policy audit' instead of a rollback. A rollback is refused, because it would stop enforcement while a restarted
                // validator's RPC listens on all addresses.
                WayBack = run.Desired.Spec.Validators.Count > 0 ? "to stop enforcement: slipway policy audit" : null,
                Plan = up.Plan with { Actions = [.. added.SelectMany(phase => phase.Plan(run.Desired, observed)), .. up.Plan.Actions] },
                Phases = new RunPhases([.. checks, .. added, .. up.Phases.All.Skip(checks.Count)])
                {
                    IsUp = true,
                    Work = new("policy enforce") { AppliesSpec = true },
                    Remaining = up.Phases.Remaining,
                },
            };
        };

    /// <summary>Refuses changes that would also be pending in audit mode, because those are unrelated to enforcement.</summary>
    private static async Task ThrowIfOtherChangesAsync(SpecSource source, Plan plan, ObservedState observed)
    {
        var spec = source.Read(source.Text);
        var audited = await source.Build(spec with { Policies = spec.Policies with { Audit = true } });
        var unrelated = Planner
            .Plan(audited, observed)
            .Actions.Where(action => action.Phase != PhaseIds.Access)
            .Where(action => plan.Actions.Any(planned => planned.Phase == action.Phase && planned.TargetKey == action.TargetKey))
            .ToList();
        if (unrelated.Count == 0)
        {
            return;
        }

        var isSwitchedToAudit = !spec.Policies.Audit && observed.Cluster.SwitchedToAudit.Count > 0;
        var apply = isSwitchedToAudit ? SuggestApplyDuringAudit(spec, unrelated) : "apply the changes with 'slipway up'";
        throw new SlipwayException(FailureReason.Unsafe, "policies were not enforced, because other changes are pending")
        {
            Expected = "a cluster that matches its spec, apart from policies.audit",
            Found = ShortList.Sentences([.. unrelated.Select(action => $"{action.Target}: {action.Summary}")], MaxListedChanges),
            Hint = $"{apply}, and then run 'slipway policy enforce' again",
        };
    }

    /// <summary>
    /// Suggests how to apply pending changes while 'policy audit' is in effect. In that state, 'up' accepts a spec that enforces policies
    /// only with --node.
    /// </summary>
    private static string SuggestApplyDuringAudit(ClusterSpec spec, List<PlannedAction> changes)
    {
        var targets = changes.Select(action => action.Target).Distinct().ToList();
        var areNodes = targets.TrueForAll(target => spec.Nodes.Any(node => node.Name == target));
        return areNodes
            ? $"apply the changes with '{AdvisedCommand.UpNode(string.Join(',', targets))}'"
            : "set policies.audit: true, apply the changes with 'slipway up'";
    }

    private static BadInputException CreateSpecError(SpecSource source, string message, string hint) =>
        new([Diagnostic.ForFile(source.File, message, null, hint)]);
}
