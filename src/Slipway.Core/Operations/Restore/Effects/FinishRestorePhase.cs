using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Checks that etcd still has the restored data, and marks the restore as finished. Repeating the command afterwards starts a new restore.
/// </summary>
/// <param name="acceptsOldData">True if the operator has chosen to keep the data of old members that undid the restore.</param>
internal sealed class FinishRestorePhase(
    bool acceptsOldData,
    RestoreProgress progress,
    NodeFacts nodes,
    LocalFacts local,
    UpgradeMarks marks,
    SpecHistoryStore history,
    DesiredState desired,
    IFacts latest,
    RunClock clock
) : Phase
{
    public static FinishRestorePhase For(RunContext run, bool acceptsOldData) =>
        new(
            acceptsOldData,
            RestoreProgress.For(run),
            NodeFacts.For(run),
            LocalFacts.For(run),
            UpgradeMarks.For(run),
            SpecHistoryStore.For(run),
            run.Wanted,
            run.Facts,
            run.Clock
        );

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        await clock.RetryUntilAsync(clock.Options.CheckupTime, ObserveMembersAsync, CreateUnknownMembersError, cancellationToken);
        local.Observe();
        if (!acceptsOldData && EtcdProblems.FindUndoneRestore(desired.Spec, latest.Snapshot()) is { } undone)
        {
            throw new SlipwayException(FailureReason.Unsafe, undone.Cause) { Step = undone.Step };
        }

        // The restore reverted the spec history and the nodes' upgrade records in Kubernetes, but not the machine configs and images that
        // they describe. Write the history and the records again.
        await history.RecordAsync(changesCluster: true, appliesAll: false, cancellationToken);
        foreach (var node in desired.ActiveNodes)
        {
            await marks.PublishAsync(node, cancellationToken);
        }

        progress.Finish(latest.Cluster.Etcd!);
    }

    private static SlipwayException CreateUnknownMembersError(string reason) =>
        new(FailureReason.TimedOut, "etcd does not list its members, so it is unknown whether it still has the restored data")
        {
            Found = reason,
            Step = NextStep.SeeWhy(AdvisedCommand.Status),
        };

    /// <returns>Null if etcd has listed its members; otherwise the reason.</returns>
    private async Task<string?> ObserveMembersAsync(CancellationToken cancellationToken)
    {
        await nodes.ObserveEtcdAsync(cancellationToken);
        return latest.Cluster.Etcd is null ? latest.Cluster.Gaps.Etcd ?? "no response" : null;
    }
}
