using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;

namespace Slipway.Core.Daemon;

/// <content>Machines in maintenance mode: the daemon prepares their install, and carries it out once it is approved.</content>
public sealed partial class Repairer
{
    /// <summary>Publishes the plans that wait for approval, and finds one that may run.</summary>
    /// <param name="blocked">Why the daemon has to keep out; null when it need not.</param>
    /// <param name="gap">Why too little of the cluster was seen; null when enough was.</param>
    private async Task<BlankNodes> ReviewBlankAsync(
        RunContext check,
        DaemonRecord record,
        string? blocked,
        string? gap,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        var spec = check.Desired.Spec;
        var now = time.GetUtcNow();
        var blank = spec.Nodes.Where(node => check.Facts.Nodes.GetValueOrDefault(node.Name)?.IsBlank == true).ToList();
        var reason = spec.Daemon.Policy != DaemonPolicy.Manage ? "needs 'slipway reprovision', or daemon.policy: manage" : blocked;
        IReadOnlyList<Reinstall> found =
            blank.Count == 0 ? []
            : reason is not null ? [.. blank.Select(node => new Reinstall.Refused(node.Name, reason))]
            : gap is not null ? Unseen(gap)
            : await PlanReinstallsAsync(check, blank, record, cancellationToken);
        var nodes = new BlankNodes(found, record, spec, now);
        if (leads && check.Facts.Cluster.ApiReady && nodes.ChangesRecord)
        {
            try
            {
                await DaemonRecords.For(check).UpdateAsync(nodes.Into, cancellationToken);
            }
            catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
            {
                return new BlankNodes(Unseen(error.Message), record, spec, now);
            }
        }

        return nodes;

        IReadOnlyList<Reinstall> Unseen(string why) => [.. blank.Select(node => new Reinstall.Unseen(node.Name, why))];
    }

    private async Task<IReadOnlyList<Reinstall>> PlanReinstallsAsync(
        RunContext check,
        IReadOnlyList<NodeSpec> blank,
        DaemonRecord record,
        CancellationToken cancellationToken
    )
    {
        // On facts of their own, so that the check goes on reporting a fingerprint in the spec that is out of date.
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

    /// <summary>The run can do nothing beyond this plan, so it never wipes a machine that has got a config since.</summary>
    private static Proposal Propose(Reinstall.Prepared reinstall)
    {
        var leaving = new LeavingRun([reinstall.Departure], GoesOn: true);
        return new Proposal(reinstall.Plan, leaving.CreatePhases(reinstall.Wanted.Spec, reinstall.Wanted.Spec))
        {
            Desired = leaving.Limit(reinstall.Wanted, reinstall.Plan),
        };
    }

    /// <param name="Reinstall">Null for a repair.</param>
    /// <param name="AppliesSpec">True when it begins or continues a new spec.</param>
    private sealed record DueRun(Proposal Proposal, Reinstall.Prepared? Reinstall, bool AppliesSpec = false);

    /// <summary>Approves the install that the daemon found due, and uses its approval up. The policy decides on every other plan.</summary>
    private sealed class ReinstallApprover(IApprover policy, DaemonRecords records, TimeProvider time) : IApprover
    {
        public Reinstall.Prepared? Due { get; set; }

        public Task ApproveAsync(Proposal proposal, CancellationToken cancellationToken) =>
            Due is not { } due ? policy.ApproveAsync(proposal, cancellationToken)
            : due.NeedsApproval && proposal.Refusal is null ? records.UpdateAsync(record => Use(record, due.Request), cancellationToken)
            : Task.CompletedTask;

        private DaemonRecord Use(DaemonRecord record, ReinstallRequest request) =>
            record.Approvals.FirstOrDefault(approval => approval.Allows(request, time.GetUtcNow())) is { } given
                ? record.With(given with { IsUsed = true }) with
                {
                    Reinstalls = [.. record.Reinstalls.Where(other => other.Node != request.Node)],
                }
                : throw new SlipwayException(FailureReason.NotApproved, $"the approval for {request.Node} was used, or has expired");
    }
}
