using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;

namespace Slipway.Core.Daemon;

/// <content>Machines in maintenance mode: the daemon prepares their install, and carries it out once it is approved.</content>
public sealed partial class Repairer
{
    /// <summary>Publishes the plans that wait for approval, and finds a reinstall that may run.</summary>
    private async Task<ReinstallScheduler> ReviewBlankAsync(
        RunContext check,
        Review review,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var spec = check.Desired.Spec;
        var now = time.GetUtcNow();
        var blank = spec.Nodes.Where(node => check.Facts.Nodes.GetValueOrDefault(node.Name)?.IsBlank == true).ToList();
        var reinstalls = await FindReinstallsAsync(check, review, blank, cancellationToken);
        var nodes = new ReinstallScheduler(reinstalls, review.Record, spec, now);
        if (leads && check.Facts.Cluster.ApiReady && nodes.ChangesRecord)
        {
            try
            {
                await DaemonRecords.For(check).UpdateAsync(nodes.Into, cancellationToken);
            }
            catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
            {
                return new ReinstallScheduler(
                    [.. blank.Select(node => new Reinstall.Unseen(node.Name, error.Message))],
                    review.Record,
                    spec,
                    now
                );
            }
        }

        return nodes;
    }

    private async Task<IReadOnlyList<Reinstall>> FindReinstallsAsync(
        RunContext check,
        Review review,
        List<NodeSpec> blank,
        CancellationToken cancellationToken
    )
    {
        if (blank.Count == 0)
        {
            return [];
        }

        if (check.Desired.Spec.Daemon.Policy != DaemonPolicy.Manage)
        {
            return [.. blank.Select(node => new Reinstall.Refused(node.Name, "needs 'slipway reprovision', or daemon.policy: manage"))];
        }

        if ((review.OperatorHold ?? review.UnsettledSpec) is { } reason)
        {
            return [.. blank.Select(node => new Reinstall.Refused(node.Name, reason))];
        }

        if (review.Gap is { } gap)
        {
            return [.. blank.Select(node => new Reinstall.Unseen(node.Name, gap))];
        }

        return await PlanReinstallsAsync(check, blank, review.Record, cancellationToken);
    }

    private async Task<IReadOnlyList<Reinstall>> PlanReinstallsAsync(
        RunContext check,
        IReadOnlyList<NodeSpec> blank,
        DaemonRecord record,
        CancellationToken cancellationToken
    )
    {
        // Work on a copy of the facts, so that the check still reports an outdated fingerprint in the spec.
        var run = check.WithFacts(check.Desired);
        var spec = check.Desired.Spec;
        foreach (var node in blank)
        {
            run.Facts.Nodes[node.Name] = check.Facts.Nodes[node.Name].Machine;
        }

        var facts = NodeFacts.For(run);
        if (blank.Any(node => node.Role == NodeRole.ControlPlane))
        {
            await facts.ObserveAsync(spec.ControlPlanes.Except(blank), ObservationDepth.Full, cancellationToken);
            await facts.ObserveEtcdAsync(spec.ControlPlanes, cancellationToken);
        }

        var observed = run.Facts.Snapshot();
        var now = time.GetUtcNow();
        return [.. blank.Select(node => ReinstallPlanner.Plan(check.Desired, node, observed, record, now))];
    }

    /// <summary>
    /// Creates the proposal for a reinstall. The run is limited to the prepared plan, so it cannot wipe a machine that has received a
    /// config in the meantime.
    /// </summary>
    private static Proposal Propose(Reinstall.Prepared reinstall)
    {
        var leaving = new LeavingRun([reinstall.Departure], GoesOn: true);
        return new Proposal(reinstall.Plan, leaving.CreatePhases(reinstall.Wanted.Spec, reinstall.Wanted.Spec))
        {
            Desired = leaving.Limit(reinstall.Wanted, reinstall.Plan),
        };
    }

    /// <summary>Approves the due reinstall and consumes the operator's approval. Passes any other plan to the repair policy.</summary>
    private sealed class ReinstallApprover(IApprover policy, DaemonRecords records, TimeProvider time) : IApprover
    {
        public Reinstall.Prepared? Due { get; set; }

        public async Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken)
        {
            if (Due is not { } due)
            {
                await policy.ApproveAsync(proposal, cancellationToken);
            }
            else if (due.NeedsApproval && proposal.Refusal is null)
            {
                await records.UpdateAsync(record => ConsumeApproval(record, due.Request), cancellationToken);
            }
        }

        private DaemonRecord ConsumeApproval(DaemonRecord record, ReinstallRequest request)
        {
            if (record.Approvals.FirstOrDefault(approval => approval.Allows(request, time.GetUtcNow())) is not { } given)
            {
                throw new SlipwayException(FailureReason.NotApproved, $"the approval for {request.Node} was used, or has expired");
            }

            record = record.With(given with { IsUsed = true });
            return record with { Reinstalls = [.. record.Reinstalls.Where(other => other.Node != request.Node)] };
        }
    }
}
