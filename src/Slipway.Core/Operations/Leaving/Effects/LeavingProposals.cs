using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Operating;

/// <summary>Turns the departures of a node operation into a plan that can be approved, or into its refusal.</summary>
internal static class LeavingProposals
{
    /// <param name="before">The cluster as its spec is now.</param>
    /// <param name="wanted">The cluster afterwards.</param>
    public static async Task<Proposal> ProposeAsync(
        RunContext before,
        DesiredState wanted,
        LeavingRun leaving,
        bool switchedOff,
        CancellationToken cancellationToken
    )
    {
        var skipsDrain = before.Options.Drain.Skip;
        leaving = leaving with { Departures = [.. leaving.Departures.Select(departure => departure with { SkipsDrain = skipsDrain })] };
        var after = before.For(wanted);
        leaving = await leaving.FindValidatorsAsync(after, cancellationToken);
        var plan = await leaving.PlanAsync(after, before.Desired, cancellationToken);
        if (leaving.Departures.All(departure => departure.IsRemoved) && HasNeverRun(after))
        {
            return leaving.ProposeEditAlone();
        }

        var unconfirmed = plan.MustBeOff.Count > 0 && !switchedOff ? NotSwitchedOff(plan.MustBeOff) : null;
        if (leaving.Edit is not null && FindMissingCluster(before.Desired.Spec, after, leaving.Departures[0]) is { } failure)
        {
            return leaving.ProposeEditThenFail(failure) with { Desired = wanted, Unconfirmed = unconfirmed };
        }

        var planWithSpecEdit = leaving.Complete(plan.Plan);
        var proposal = ProposeRun(before, after, leaving, planWithSpecEdit, plan.Refusal);
        return WithReinstallPreview(proposal, after, leaving) with { Unconfirmed = unconfirmed };
    }

    /// <summary>
    /// Proposes a replacement before the bootstrap, when there is no cluster to leave. The new machine is written to the spec, and day 0
    /// continues as in 'up'.
    /// </summary>
    /// <returns>Null for a cluster that has been bootstrapped, or may have been.</returns>
    public static async Task<Proposal?> ProposeDayZeroAsync(
        RunContext after,
        LeavingRun leaving,
        bool switchedOff,
        CancellationToken cancellationToken
    )
    {
        LocalFacts.For(after).Observe();
        if (after.Facts.Local is { Bootstrap: not null, IsDayZero: false })
        {
            return null;
        }

        var up = await UpOperation.Create()(after, cancellationToken);
        var isBeforeBootstrap = EtcdBootstrap.IsYetToCome(after.Desired.Spec, after.Facts.Snapshot()) || HasNeverRun(after);
        if (!isBeforeBootstrap)
        {
            return null;
        }

        var node = leaving.Departures[0].Node;
        var warning =
            $"keep the old machine of {node.Name} switched off until its disk is wiped: it has the config, and would join by that name";
        var plan = up.Plan with { Warnings = [warning, .. up.Plan.Warnings] };
        return leaving.AddEditTo(up with { Plan = plan }) with
        {
            Desired = after.Desired,
            RunRefusesItself = false,
            Unconfirmed = node.Client.Votes() && !switchedOff ? NotSwitchedOff([node.Name]) : null,
        };
    }

    private static Proposal ProposeRun(RunContext before, RunContext after, LeavingRun leaving, Plan plan, ChangeRefusal? planRefusal)
    {
        var specBefore = before.Desired.Spec;
        var wiped = leaving.Departures.Where(departure => IsWiped(departure, plan)).Select(departure => departure.Node).ToList();
        var desiredAfter = WithoutFingerprints(after.Desired, wiped);
        var refusal = DepartingMachines.FindRefusal(after, specBefore, leaving.Departures, planRefusal)
            ?? ConfigDryRun.FindUntested(plan.Actions, before.Options);
        var limitedToPlan = leaving.Limit(desiredAfter, plan);
        var staleEntries = leaving.Departures.Select(departure => FindStaleEntry(departure, plan)).OfType<NodeSpec>().ToList();
        return new Proposal(plan, leaving.CreatePhases(desiredAfter.Spec, specBefore))
        {
            Desired = limitedToPlan,
            Unchanged = refusal is null ? "Nothing is left to do." : "Nothing can be done yet.",
            Refusal = refusal,
            Begin = () => new ResetFile(before.Folder).Begin(staleEntries),
        };
    }

    /// <summary>Adds the preflight checks of the install to the proposal of a node that rejoins.</summary>
    private static Proposal WithReinstallPreview(Proposal proposal, RunContext after, LeavingRun leaving)
    {
        if (proposal.Plan.IsEmpty || leaving.Departures is not [{ Returns: true } returning])
        {
            return proposal;
        }

        return proposal with
        {
            Preview = token => new ReinstallCheck(after.WithFacts(proposal.Desired!)).PreviewAsync(returning.Node, proposal.Plan, token),
        };
    }

    private static bool IsWiped(Departure departure, Plan plan) =>
        plan.Actions.Any(action => action.Phase == DeparturePlanner.ResetId && action.Target == departure.Node.Name);

    /// <summary>
    /// Finds the node's entry in the spec if its fingerprint is stale, or will be after the wipe. The run records such a fingerprint, so
    /// that it does not block a resumed run.
    /// </summary>
    private static NodeSpec? FindStaleEntry(Departure departure, Plan plan)
    {
        if (departure.StaleEntry is { } alreadyStale)
        {
            return alreadyStale;
        }

        return IsWiped(departure, plan) ? departure.Node : null;
    }

    /// <summary>A wiped machine has a new fingerprint, so the run must not expect the one in the spec.</summary>
    private static DesiredState WithoutFingerprints(DesiredState desired, List<NodeSpec> wiped)
    {
        var stale = wiped.ToDictionary(node => node.Name, node => new ResetRecord(node.MaintenanceFingerprint, null));
        return desired with { Spec = ResetRecord.WithoutStale(desired.Spec, stale) };
    }

    /// <summary>Finds a replacement that has no etcd to join, and whose machine must be in the spec before etcd can start.</summary>
    private static SlipwayException? FindMissingCluster(ClusterSpec before, RunContext after, Departure departure)
    {
        var node = departure.Node;
        var observed = after.Facts.Snapshot();
        var isReplacement = departure.Returns && observed.Nodes[node.Name].IsBlank;
        if (!isReplacement || observed.Cluster.HasEtcdMembers)
        {
            return null;
        }

        var hasSurvivor = before.ControlPlanes.Any(other => observed.Nodes.GetValueOrDefault(other.Name)?.Mode == NodeMode.Configured);
        var occupiesAddress = before.NodesWith(node.Address).Count > 0;
        var isControlPlane = node.Role == NodeRole.ControlPlane;
        // A restore skips blank workers, but the first run of a cluster stops at any machine that differs from the spec.
        var blocksRestore = isControlPlane && (!hasSurvivor || occupiesAddress);
        var blocksFirstRun = occupiesAddress && !hasSurvivor && observed is { Local.Bootstrap: null, Cluster.ApiReady: false };
        if (!blocksRestore && !blocksFirstRun)
        {
            return null;
        }

        return new(FailureReason.Unsafe, $"{node.Name} is replaced only in the spec, because there is no etcd that its machine could join")
        {
            Node = node.Name,
            Expected = "etcd with a quorum",
            Found = observed.Cluster.Gaps.Etcd ?? "no members",
            Step = isControlPlane
                ? new NodeFixes(after.Desired.Spec, node, observed).RestoreEtcd
                : new("see the next step with", AdvisedCommand.Status),
        };
    }

    /// <summary>True if no run has started the cluster, and all control planes are blank.</summary>
    private static bool HasNeverRun(RunContext run) =>
        run.Facts.Local.Bootstrap is null && EtcdBootstrap.HasHappened(run.Desired.Spec, run.Facts.Snapshot()) == false;

    private static SlipwayException NotSwitchedOff(IReadOnlyList<string> validators) =>
        LeavingRun.Refuse(
            new ChangeRefusal(
                validators,
                "no one has confirmed that the old machine is switched off: its validator may still run",
                "a machine that is switched off",
                "no response from it, which does not prove that it is off",
                NextStep.Do(new ManualStep.Retry("--switched-off"), "switch it off, then add --switched-off")
            )
        );
}
