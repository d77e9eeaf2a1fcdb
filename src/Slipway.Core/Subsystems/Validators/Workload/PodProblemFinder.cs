using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators;

/// <summary>Finds problems of a validator's pod that do not resolve by themselves.</summary>
internal static class PodProblemFinder
{
    /// <summary>
    /// The number of restarts that counts as a crash loop. A client may fail once or twice while its machine's network comes up.
    /// </summary>
    private const int MinRestarts = 2;

    private const int LongestMessage = 300;

    /// <returns>
    /// Null if the pod's status shows no such problem. Failing sidecars are ignored, because they do not stop the validator.
    /// </returns>
    public static Advice? Find(PodView? pod)
    {
        if (pod is null or { IsEnding: true })
        {
            return null;
        }

        var name = $"-n {pod.Namespace} {pod.Name}";
        if (pod.SchedulerMessage is { } message && LacksRoom(message))
        {
            return new(
                $"its pod does not fit its node: {Clean(message)}",
                $"make room on the node, or let the pod ask for less; 'kubectl describe pod {name}' shows its requests"
            );
        }

        var containers = (pod.Phase == PodPhase.Running ? [] : pod.InitContainers).Append(pod.Client).OfType<ContainerView>();
        return containers.Select(container => FindInContainer(container, name)).FirstOrDefault(trouble => trouble is not null);
    }

    /// <returns>Why the StatefulSet's pod cannot be scheduled on its node; null if there is no lasting cause.</returns>
    public static Advice? FindOnNode(StatefulSetView set, KubernetesNode node)
    {
        if (node.HasForeignCordon)
        {
            return new("its node is cordoned", $"run 'kubectl uncordon {node.Name}'");
        }

        var taint = node.Taints.FirstOrDefault(one => one is { IsBinding: true, IsTransient: false } && !set.Tolerates(one));
        return taint is null
            ? null
            : new($"its pod does not tolerate the taint {taint}", $"run 'kubectl taint node {node.Name} {taint.Key}-'");
    }

    /// <summary>
    /// True if the validator's container has restarted several times and last exited with an error. It may currently be running.
    /// </summary>
    public static bool HasFailedRepeatedly(PodView? pod) => pod?.Client is { Restarts: >= MinRestarts, LastExitCode: not (null or 0) };

    /// <summary>
    /// True if the scheduler reports insufficient resources or a port conflict. Cordons and taints are ignored here, because they are
    /// normal for some time after a reboot.
    /// </summary>
    private static bool LacksRoom(string message) =>
        message.Contains("Insufficient", StringComparison.Ordinal) || message.Contains("free ports", StringComparison.Ordinal);

    private static Advice? FindInContainer(ContainerView container, string pod)
    {
        var name = Clean(container.Name);
        var subject = name == ValidatorObjects.Container ? "its container" : $"its init container {name}";

        // Between restarts, the kubelet reports either CrashLoopBackOff or the last exit.
        var reason = container.ExitCode is null or 0 ? container.WaitReason : "CrashLoopBackOff";
        var exit = container.ExitCode ?? container.LastExitCode;
        return reason switch
        {
            "CrashLoopBackOff" when container.Restarts >= MinRestarts => new(
                $"{subject} fails again and again" + (exit is null ? "" : $", last with exit code {exit}"),
                $"read the cause with 'kubectl logs {pod} -c {name} --previous', and fix it"
            ),
            "ImagePullBackOff" or "ErrImagePull" or "ErrImageNeverPull" or "InvalidImageName" => new(
                $"the image {Clean(container.Image)} cannot be pulled: {Clean(container.Message)}",
                "push the image or correct its name, and check that the node reaches the registry"
            ),
            "CreateContainerConfigError" => new(
                $"{subject} cannot be created: {Clean(container.Message)}",
                $"create the Secret or ConfigMap that 'kubectl describe pod {pod}' names"
            ),
            _ => null,
        };
    }

    private static string Clean(string text) => Excerpt.Clean(text, LongestMessage);
}
