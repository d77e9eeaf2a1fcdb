using Slipway.Core.Reporting;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Operating;

/// <summary>
/// Runs a <see cref="WorkPod"/> to completion. An interrupted run leaves the pod running, because its work may take hours.
/// </summary>
internal sealed class WorkPods(ICluster kubernetes, EffectRecorder effects, RunLog log, RunClock clock)
{
    /// <summary>The extra time that the kubelet gets to terminate a pod after the grace period.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(2);

    public static WorkPods For(RunContext run) => new(run.Kubernetes, run.Effects, run.Log, run.Clock);

    /// <exception cref="SlipwayException">The program failed, or its completion could not be confirmed.</exception>
    public async Task RunAsync(WorkTarget target, IReadOnlyList<string> command, Action<string> print, CancellationToken cancellationToken)
    {
        if (!WorkPod.CanResume(target.Work, target.Set, command))
        {
            await RemoveAsync(target, cancellationToken);
            var pod = WorkPod.Create(target.Set, target.Seen!.Name, command);
            await effects.StepAsync(target.Name, $"create {pod.Id}", () => kubernetes.ApplyAsync(pod, cancellationToken));
        }

        var failure = await FollowAsync(target, print, cancellationToken);
        await RemoveAsync(target, cancellationToken);
        if (failure is not null)
        {
            throw new SlipwayException(FailureReason.Unknown, $"the program on {target.Name} failed: {Excerpt.Clean(failure, 500)}")
            {
                Node = target.Name,
                Hint = "the validator stays stopped; correct the cause, and run the command again",
            };
        }
    }

    /// <summary>Deletes the work pod, if there is one, and waits until it is gone.</summary>
    public async Task RemoveAsync(WorkTarget target, CancellationToken cancellationToken)
    {
        var id = WorkPod.IdOf(target.Set);
        if (await kubernetes.ExistsAsync(id, cancellationToken))
        {
            await effects.StepAsync(target.Name, $"delete {id}", () => kubernetes.DeleteAsync(id, cancellationToken));
            await AwaitEndAsync(target, id, cancellationToken);
        }
    }

    /// <summary>Waits until a pod on the target's node is gone. Only a responsive kubelet can confirm that.</summary>
    public async Task AwaitEndAsync(WorkTarget target, ManifestId id, CancellationToken cancellationToken)
    {
        if (await kubernetes.FindPodAsync(id, cancellationToken) is not { } pod)
        {
            return;
        }

        var timeout = target.Seen is { IsLost: false } ? pod.GracePeriod + s_margin : TimeSpan.Zero;
        log.ReportWait(target.Node, $"waiting until the pod {id.Name} has ended", timeout);
        await clock.RetryUntilAsync(
            timeout,
            async token => await kubernetes.ExistsAsync(id, token) ? "its kubelet has not confirmed that" : null,
            found => NotSeenToEnd(target, id, found),
            cancellationToken
        );
    }

    /// <returns>Why the program has failed; null when it has succeeded.</returns>
    private async Task<string?> FollowAsync(WorkTarget target, Action<string> print, CancellationToken cancellationToken)
    {
        var id = WorkPod.IdOf(target.Set);
        var output = new PodLog(kubernetes, new(Tail: null, Follows: true));
        var isOver = false;
        string? failure = null;
        var timeout = clock.Options.ReadyTimeout;
        for (var backoff = clock.StartBackoff(); ; await backoff.WaitAsync(cancellationToken))
        {
            // The program may run for any length of time. The timeout applies only while its pod cannot be read or has not started.
            await clock.RetryUntilAsync(timeout, TryReadAsync, found => NotSeenToEnd(target, id, found), cancellationToken);
            if (isOver)
            {
                return failure;
            }
        }

        async Task<string?> TryReadAsync(CancellationToken token)
        {
            var hasPrinted = false;
            try
            {
                var pod = await kubernetes.FindPodAsync(id, token);
                var hasStarted = pod is not null && WorkPod.HasStarted(pod);
                if (hasStarted)
                {
                    await foreach (var line in output.ReadAsync(id, WorkPod.Container, token))
                    {
                        print(line);
                        hasPrinted = true;
                    }
                }

                failure = pod is null ? "its pod was deleted" : WorkPod.FindFailure(pod);
                isOver = failure is not null || !WorkPod.IsActive(pod);
                return hasStarted || isOver ? null : Report("its pod has not started");
            }
            catch (SlipwayException error) when (error.Reason != FailureReason.PermissionDenied)
            {
                return hasPrinted ? null : Report(error.Message);
            }
        }

        string Report(string reason)
        {
            log.ReportWait(target.Node, "waiting for the program", timeout, reason);
            return reason;
        }
    }

    private static SlipwayException NotSeenToEnd(WorkTarget target, ManifestId pod, string found) =>
        new(FailureReason.TimedOut, $"the pod {pod.Name} on {target.Name} was not seen to end, and may still run")
        {
            Node = target.Name,
            Found = found,
            Hint = $"see 'kubectl describe pod -n {pod.Namespace} {pod.Name}'; run the same command again to go on waiting",
        };
}
