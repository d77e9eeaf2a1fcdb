using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Operating;

/// <summary>Turns the departures of a node operation into a plan that can be approved, or into its refusal.</summary>
internal static class LeavingProposals
{
    /// <param name="current">A context for the cluster with its current spec.</param>
    /// <param name="wanted">The desired state after the departures.</param>
    public static async Task<Proposal> ProposeAsync(
        RunContext current,
        DesiredState wanted,
        LeavingRun requested,
        bool switchedOff,
        CancellationToken cancellationToken
    )
    {
        var after = current.For(wanted);
        var leaving = await PrepareDeparturesAsync(requested, current.Options.Drain.Skip, after, cancellationToken);
        var plan = await leaving.PlanAsync(after, current.Desired, cancellationToken);

        // Planning has observed the cluster. The decisions below use those facts.
        var observed = after.Facts.Snapshot();
        if (leaving.Departures.All(departure => departure.IsRemoved) && EtcdBootstrap.HasNeverRun(after.Desired.Spec, observed))
        {
            return leaving.ProposeEditAlone();
        }

        var unconfirmed = plan.MustBeOff.Count > 0 && !switchedOff ? NotSwitchedOff(plan.MustBeOff) : null;
        if (
            leaving.Edit is not null
            && FindMissingCluster(current.Desired.Spec, after.Desired.Spec, observed, leaving.Departures[0]) is { } failure
        )
        {
            return leaving.ProposeEditThenFail(failure) with { Desired = wanted, Unconfirmed = unconfirmed };
        }

        var planWithSpecEdit = leaving.Complete(plan.Plan);
        var proposal = ProposeRun(current, after, leaving, plan with { Plan = planWithSpecEdit });
        return WithReinstallPreview(proposal, after, leaving) with { Unconfirmed = unconfirmed };
    }

    /// <summary>
    /// Proposes a replacement before the bootstrap, when there is no cluster to leave. The new machine is written to the spec, and the
    /// initial install continues as in 'up'.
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
        var observed = after.Facts.Snapshot();
        if (!EtcdBootstrap.IsPending(after.Desired.Spec, observed))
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

    /// <summary>Adds to each departure whether it skips the drain, and which validators are deployed on its node.</summary>
    private static Task<LeavingRun> PrepareDeparturesAsync(
        LeavingRun requested,
        bool skipsDrain,
        RunContext after,
        CancellationToken cancellationToken
    )
    {
        var departures = requested.Departures.Select(departure => departure with { SkipsDrain = skipsDrain });
        var leaving = requested with { Departures = [.. departures] };
        return leaving.FindValidatorsAsync(after, cancellationToken);
    }

    private static Proposal ProposeRun(RunContext current, RunContext after, LeavingRun leaving, LeavingPlan planned)
    {
        var (plan, planRefusal) = planned;
        var specBefore = current.Desired.Spec;
        var staleFingerprints = StaleFingerprints.Find(leaving.Departures, plan);
        var desiredAfter = staleFingerprints.RemoveFrom(after.Desired) with { DepartedAddresses = planned.DepartedAddresses };
        var refusal = DepartingMachines.FindRefusal(after, specBefore, leaving.Departures, planRefusal)
            ?? ConfigDryRun.FindUntested(plan.Actions, current.Options);
        var limitedToPlan = leaving.Limit(desiredAfter, plan);
        return new Proposal(plan, leaving.CreatePhases(desiredAfter.Spec, specBefore))
        {
            Desired = limitedToPlan,
            Unchanged = refusal is null ? "Nothing is left to do." : "Nothing can be done yet.",
            Refusal = refusal,
            Begin = () => staleFingerprints.RecordIn(new ResetFile(current.Folder)),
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

    /// <summary>
    /// Returns an error if there is no etcd cluster for the replacement to join, and a restore or first 'up' needs the new machine in the
    /// spec. The command then only edits the spec.
    /// </summary>
    private static SlipwayException? FindMissingCluster(ClusterSpec before, ClusterSpec after, ObservedState observed, Departure departure)
    {
        var node = departure.Node;
        var machine = observed.Nodes[node.Name];
        var isControlPlane = node.Role == NodeRole.ControlPlane;
        var isRunningWorker = !isControlPlane && machine.Mode == NodeMode.Configured && !observed.Cluster.ApiReady;
        var isReplacement = departure.Returns && (machine.IsBlank || isRunningWorker);
        if (!isReplacement || observed.Cluster.HasEtcdMembers)
        {
            return null;
        }

        var hasSurvivor = before.ControlPlanes.Any(other => observed.Nodes.GetValueOrDefault(other.Name)?.Mode == NodeMode.Configured);
        var occupiesAddress = before.NodesWith(node.Address).Count > 0;
        // A restore skips blank workers, so they never block it. A cluster's first 'up' is blocked by any machine that differs from the
        // spec.
        var blocksRestore = isRunningWorker || (isControlPlane && (!hasSurvivor || occupiesAddress));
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
            Step = isControlPlane ? new NodeFixes(after, node, observed).RestoreEtcd : new("see the next step with", AdvisedCommand.Status),
        };
    }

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
