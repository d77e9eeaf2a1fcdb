using Slipway.Core.Draining;

namespace Slipway.Core.Validators;

/// <summary>
/// Finds the pod of a validator that the operator deployed without Slipway. Such a client may have no RPC and no kernel socket, as
/// Firedancer does, or may use other ports than the spec. Its pod is then the only sign that it runs.
/// </summary>
internal static class OperatorPods
{
    /// <param name="pods">The pods of a node that is prepared for a validator.</param>
    /// <returns>Null if no running pod can be a validator.</returns>
    public static NodePod? FindPossibleValidator(IEnumerable<NodePod> pods, PolicySpec policies) =>
        pods.Where(pod => pod is { IsFinished: false, IsIdle: false, IsOfCilium: false, IsOfDaemon: false })
            .Where(pod => pod.Labels.GetValueOrDefault(PolicyJson.ManagedBy) != "slipway")
            .Where(pod => ReadLabels(pod, policies) ?? (pod.HasHostNetwork && (pod.ResemblesValidator || !IsNodeAgent(pod))))
            .MaxBy(pod => pod.ResemblesValidator);

    /// <summary>Says how to make the pod's validator observable, and how to declare that the pod is no validator.</summary>
    public static string Advise(NodePod pod, PolicySpec policies)
    {
        var enable = $"if {pod} is a validator, enable its RPC on port {policies.Rpc.First}";
        return policies.ValidatorPods.Keys.FirstOrDefault() is { } key
            ? $"{enable}; if it is not, add the label {key}=none to its pod template"
            : enable;
    }

    /// <returns>Whether the pod matches <c>policies.validatorPods</c>; null if it lacks one of those label keys.</returns>
    private static bool? ReadLabels(NodePod pod, PolicySpec policies) =>
        policies.ValidatorPods switch
        {
            var wanted when wanted.Any(label => pod.Labels.GetValueOrDefault(label.Key, label.Value) != label.Value) => false,
            { Count: > 0 } wanted when wanted.Keys.All(pod.Labels.ContainsKey) => true,
            _ => null,
        };

    /// <summary>True for pods such as metrics exporters and CSI drivers, which commonly use the host network on every node.</summary>
    private static bool IsNodeAgent(NodePod pod) => pod.IsMirror || pod.Owner == "DaemonSet";
}
