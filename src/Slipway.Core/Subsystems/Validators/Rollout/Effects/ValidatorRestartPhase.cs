using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>Deletes the validators' pods one at a time. Each must pass the same gate as a reboot.</summary>
/// <param name="isAsked">True for 'slipway validator restart', which also restarts validators that are up to date.</param>
internal sealed class ValidatorRestartPhase(
    bool isAsked,
    DesiredState desired,
    ValidatorFacts facts,
    ValidatorGate gate,
    NextPodCheck successors,
    StatefulSetWriter writer,
    PostponedUpdates postponed,
    ICluster kubernetes,
    KubernetesFacts api,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    /// <summary>
    /// The time added to the pod's grace period, for the kubelet to kill the pod and for Kubernetes to create its replacement.
    /// </summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(2);

    public static ValidatorRestartPhase For(RunContext run, bool isAsked) =>
        new(
            isAsked,
            run.Wanted,
            ValidatorFacts.For(run),
            ValidatorGate.For(run),
            NextPodCheck.For(run),
            StatefulSetWriter.For(run),
            run.Postponed,
            run.Kubernetes,
            KubernetesFacts.For(run),
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        isAsked || desired is { Spec.Validators.Count: > 0, Scope: null } ? facts.AwaitAsync(cancellationToken) : Task.CompletedTask;

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        // Postpone again from the current facts, because Kubernetes may have been unreachable when the run began.
        foreach (var (set, update) in isAsked ? [] : ValidatorPlanner.ListPostponed(desired, latest.Snapshot()))
        {
            await writer.ApplyAsync(set, update, cancellationToken);
        }

        await RestartAsync(actions, cancellationToken);

        // An update is left only if its pod was already terminating, and so needed no restart.
        foreach (var node in postponed.Nodes)
        {
            await postponed.ApplyAsync(node, cancellationToken);
        }
    }

    private async Task RestartAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        List<(NodeSpec Node, StatefulSetView Set)> validators =
        [
            .. from action in actions
            join node in desired.ActiveNodes on action.Target equals node.Name
            from set in latest.Cluster.Validators.WantedOn(node).Take(1)
            select (node, set),
        ];

        var places = await InParallel.SelectAsync(validators, (pair, token) => gate.RankAsync(pair.Node, token), cancellationToken);
        var left = validators.Zip(places).OrderBy(pair => pair.Second).Select(pair => pair.First).ToList();
        try
        {
            while (left is [var (node, set), ..])
            {
                var pod = set.PodId;
                await successors.PrepareStopAsync(node, StartMoment.Now, cancellationToken);
                await gate.AwaitTurnAsync(node, cancellationToken);

                // Read and check again, because the wait may have taken hours.
                var old = await ReadAsync(pod, cancellationToken);
                if (await successors.FindRefusalAsync(node, StartMoment.Now, cancellationToken) is { } refusal)
                {
                    throw refusal;
                }

                await using (await gate.BlockSwitchesAsync(node, cancellationToken))
                {
                    await effects.EffectAsync(actions.First(action => action.Target == node.Name), () =>
                        kubernetes.DeleteAsync(pod, cancellationToken)
                    );
                }

                left.RemoveAt(0);
                await AwaitNewPodAsync(node, pod, old, cancellationToken);
                await gate.AwaitCaughtUpAsync(node, cancellationToken);
            }

            await gate.AwaitLateAsync(cancellationToken);
        }
        catch (Exception) when (isAsked && left.Count < validators.Count)
        {
            var done = ShortList.Names([.. validators.Except(left).Select(pair => pair.Node.Name)], 10);
            var next = left.Count == 0 ? "status" : $"restart {string.Join(' ', left.Select(pair => pair.Node.Name))}";
            log.Notice($"the same command would restart {done} once more; run instead: slipway validator {next}", warning: true);
            throw;
        }
    }

    private async Task AwaitNewPodAsync(NodeSpec node, ManifestId pod, PodView? old, CancellationToken cancellationToken)
    {
        var timeout = (old?.GracePeriod ?? TimeSpan.Zero) + s_margin;
        log.ReportWait(node, "waiting until its validator has stopped", timeout);
        await clock.RetryUntilAsync(
            timeout,
            async token =>
                await ReadAsync(pod, token) is not { } now ? "Kubernetes has made no new pod"
                : now.Uid == old?.Uid ? "the old pod has not ended"
                : null,
            found => new SlipwayException(FailureReason.TimedOut, $"{node.Name}: the pod of its validator was deleted, but not replaced")
            {
                Node = node.Name,
                Expected = $"a new pod {pod.Namespace}/{pod.Name}",
                Found = found,
                Hint = $"run: kubectl describe statefulsets,pods -n {pod.Namespace}",
            },
            cancellationToken
        );
    }

    private async Task<PodView?> ReadAsync(ManifestId pod, CancellationToken cancellationToken)
    {
        PodView? live = null;
        await api.AwaitAsync(async token => live = await kubernetes.FindPodAsync(pod, token), cancellationToken);
        return live;
    }
}
