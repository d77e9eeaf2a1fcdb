namespace Slipway.Core.ControlPlane.Effects;

/// <summary>
/// Tells containers that stay up from those that crash again and again. Both look the same for a moment: up to Talos 1.13 kube-apiserver
/// has no readiness probe, so "Ready" only means that it was started.
/// </summary>
internal sealed class CrashLoopDetector(TimeProvider time)
{
    /// <summary>Talos asks kubelet every 15 seconds (KubeletStaticPodController), so this is three different answers.</summary>
    private static readonly TimeSpan Needed = TimeSpan.FromSeconds(45);

    private string _seen = "";
    private long _since;

    /// <summary>
    /// Why the pods, which all run, are not believed yet; null when they have run long enough, by the node's clock or since we look.
    /// </summary>
    /// <param name="now">Lower bound of the node's clock; null when it does not tell.</param>
    public string? Problem(IReadOnlyList<ControlPlanePod> pods, DateTimeOffset? now)
    {
        var young = pods.Where(pod => now is null || now - pod.Started < Needed).ToList();
        var seen = string.Join(", ", young.Select(pod => $"{pod.Name} {pod.Started:O}"));
        if (seen != _seen)
        {
            (_seen, _since) = (seen, time.GetTimestamp());
        }

        return young.Count == 0 || time.GetElapsedTime(_since) >= Needed
            ? null
            : $"{string.Join(", ", young.Select(pod => pod.Name))} just started; checking that it stays up";
    }
}
