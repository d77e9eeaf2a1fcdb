namespace Slipway.Core.Validators;

/// <summary>Explains a validator whose pod has not started any container, and therefore has no log to read.</summary>
internal static class PendingPod
{
    /// <param name="pod">Null if the StatefulSet has no pod.</param>
    /// <returns>Null if a container has run.</returns>
    public static Advice? Explain(StatefulSetView set, PodView? pod, KubernetesNode? node)
    {
        if (pod is not null && HasLog(pod))
        {
            return null;
        }

        if (pod is null && set.IsScaledToZero)
        {
            return new("its StatefulSet is scaled to 0", NextStep.Run(AdvisedCommand.Up));
        }

        if (node is { Ready: false })
        {
            var reason = node.NotReadyReason?.TrimEnd('.') ?? "its kubelet gives no reason";
            return new($"its node is not ready: {reason}", NextStep.SeeWhy(AdvisedCommand.Doctor(set.Node)));
        }

        if (pod is null)
        {
            return new("it has no pod", WaitOrDescribe($"statefulset -n {set.Id.Namespace} {set.Id.Name}"));
        }

        var schedulingObstacle = pod.Node is null && node is not null ? FindSchedulingObstacle(set, node) : null;
        return PodProblemFinder.Find(pod)
            ?? schedulingObstacle
            ?? new("its pod has not started", WaitOrDescribe($"pod -n {set.PodId.Namespace} {set.PodId.Name}"));
    }

    private static Advice? FindSchedulingObstacle(StatefulSetView set, KubernetesNode node) =>
        node is { IsCordoned: true, IsCordonedByUs: true }
            ? new("Slipway has cordoned its node", new("unless a run is still in progress, run", AdvisedCommand.Up))
            : PodProblemFinder.FindOnNode(set, node);

    /// <summary>
    /// True if a container has a useful log. Init containers that succeeded are ignored, because their logs explain nothing.
    /// </summary>
    private static bool HasLog(PodView pod)
    {
        var containers = pod.InitContainers.Where(container => !container.IsReady).Append(pod.Client);
        return pod.Phase != PodPhase.Pending
            || containers.Any(container => container is { IsRunning: true } or { ExitCode: not null } or { Restarts: > 0 });
    }

    private static NextStep WaitOrDescribe(string resource) =>
        NextStep.Do(new ManualStep.Wait(), $"wait for the pod; if it does not start, see why with 'kubectl describe {resource}'");
}
