using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Saves an etcd snapshot in the run's directory before the run changes control planes, because a failure there can destroy all Kubernetes
/// state.
/// </summary>
internal sealed class EtcdBackup(
    ITalosFleet fleet,
    IJournal journal,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log
)
{
    public static EtcdBackup For(RunContext run) => new(run.Ports.Fleet, run.Journal, run.Wanted, run.Facts, run.Effects, run.Log);

    /// <summary>Saves a snapshot once per phase. Does nothing before etcd is bootstrapped.</summary>
    /// <exception cref="SlipwayException">Unsafe: no member provides a complete snapshot.</exception>
    public async Task SaveAsync(CancellationToken cancellationToken)
    {
        var path = Path.Combine(journal.Folder, FileJournal.FormerFolder, $"etcd-{log.Phase}.db");
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false || File.Exists(path))
        {
            return;
        }

        SlipwayException? first = null;

        // An etcd member that is slow or has no quorum reports no member ID, but may still provide a snapshot.
        var up = desired.ActiveControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured);
        var stale = (await EtcdSurvey.AskAsync(fleet, [.. up], cancellationToken)).StaleMembers;
        foreach (var node in up.ExceptBy(stale, node => node.Name).OrderBy(node => latest.Nodes[node.Name].EtcdMemberId is null))
        {
            try
            {
                log.Report(node, "saving a snapshot of etcd");
                await effects.StepAsync(node.Name, "save a snapshot of etcd", () =>
                    SnapshotFile.SaveAsync(fleet.Node(node), path, replace: false, cancellationToken)
                );
                log.Notice($"etcd was saved to {path}");
                return;
            }
            catch (SlipwayException error) when (error.Reason is not (FailureReason.LocalState or FailureReason.Unsafe))
            {
                first ??= error;
            }
        }

        throw new SlipwayException(FailureReason.Unsafe, "no control plane was changed, because etcd could not be saved first", first)
        {
            Expected = "a control plane whose etcd gives a snapshot",
            Found = first?.Message ?? "no control plane says that it is a member of etcd",
            Hint = "check etcd with 'slipway status', then run the same command again",
        };
    }
}
