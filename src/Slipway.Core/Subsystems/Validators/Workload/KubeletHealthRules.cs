using System.Text.RegularExpressions;

namespace Slipway.Core.Validators;

/// <summary>
/// Evaluates a kubelet's health from the result of a command in one of its pods. That result takes precedence over the Node's status.
/// </summary>
internal static partial class KubeletHealthRules
{
    /// <summary>
    /// Classifies a failed command. The API server distinguishes these cases only in the message text. A dial error for any other port
    /// concerns a webhook, etcd or containerd.
    /// </summary>
    public static KubeletReachability Read(SlipwayException error) =>
        error switch
        {
            { Kind: ApiFault.CommandHangs } => KubeletReachability.Answered,
            { Reason: FailureReason.TimedOut } => KubeletReachability.Missed,
            _ when error.Message.Contains("container not found", StringComparison.Ordinal) => KubeletReachability.Answered,

            // Checked before dial errors, because some webhooks listen on the kubelet's port.
            { Kind: ApiFault.WebhookDown } => KubeletReachability.None,
            _ when DialToKubelet().IsMatch(error.Message) => KubeletReachability.Missed,
            _ when error.Message.Contains("error dialing backend: ", StringComparison.Ordinal) => KubeletReachability.HungUp,
            _ => KubeletReachability.None,
        };

    /// <param name="node">Null when Kubernetes has no such Node.</param>
    /// <returns>The reason why the node may fail to start or terminate a pod; null if there is none.</returns>
    public static string? FindLoss(KubeletReachability sign, string name, KubernetesNode? node) =>
        (sign, node) switch
        {
            (KubeletReachability.Answered, _) => null,
            _ when IsUnheard(node) => DescribeUnheard(name),
            (_, { IsLost: true }) => $"{name} is not ready: {node.NotReadyReason?.TrimEnd('.')}",
            (KubeletReachability.Missed or KubeletReachability.HungUp, _) => $"Kubernetes cannot reach the kubelet of {name} on port 10250",
            _ => null,
        };

    /// <summary>Decides whether a kubelet can be trusted to act on the deletion of a pod.</summary>
    public static KubeletVerdict Decide(KubeletReachability sign, string name, KubernetesNode? node, bool hasPodStarted, bool canFence)
    {
        if (sign == KubeletReachability.Answered)
        {
            return new KubeletVerdict.Trusted();
        }

        if (FindLoss(sign, name, node) is not { } loss)
        {
            // A kubelet whose container runtime is down still sends heartbeats, so they would prove nothing.
            var needsHeartbeat = hasPodStarted && !LacksRuntime(node);
            return needsHeartbeat ? new KubeletVerdict.NeedsHeartbeat() : new KubeletVerdict.Trusted();
        }

        // Do not wait for a heartbeat if Kubernetes already reports the failure, or if the unreachable machine can be fenced, which is
        // faster.
        var isKnownDown = IsUnheard(node) || LacksRuntime(node);
        var isFencingFaster = sign == KubeletReachability.Missed && canFence;
        return isKnownDown || isFencingFaster ? new KubeletVerdict.Lost(loss) : new KubeletVerdict.NeedsHeartbeat();
    }

    /// <summary>
    /// True if Kubernetes has no status from the node's kubelet. False if the kubelet itself reported that the node is not ready.
    /// </summary>
    public static bool IsUnheard(KubernetesNode? node) =>
        node is null or { IsKubeletSilent: true } or { Ready: false, NotReadyReason: null };

    /// <summary>
    /// True if the kubelet reports that its container runtime is down. Such a kubelet still renews its Lease, but ignores all pod changes
    /// (Kubernetes: pkg/kubelet/kubelet.go, syncLoop).
    /// </summary>
    public static bool LacksRuntime(KubernetesNode? node) => RuntimeError().IsMatch(node?.NotReadyReason ?? "");

    public static string DescribeUnheard(string node) => $"Kubernetes has lost contact with {node}";

    [GeneratedRegex("container runtime is down|PLEG is not healthy")]
    private static partial Regex RuntimeError();

    [GeneratedRegex(@"\bdial tcp \S+:10250: ")]
    private static partial Regex DialToKubelet();
}

/// <summary>Whether a kubelet would act on the deletion of a pod.</summary>
internal abstract record KubeletVerdict
{
    /// <summary>The pod can be deleted without fencing the machine first.</summary>
    public sealed record Trusted : KubeletVerdict;

    /// <summary>The kubelet would not terminate the pod.</summary>
    public sealed record Lost(string Reason) : KubeletVerdict;

    /// <summary>
    /// The kubelet did not run the command, but may still reach the API server. The verdict depends on its next heartbeat.
    /// </summary>
    public sealed record NeedsHeartbeat : KubeletVerdict;
}
