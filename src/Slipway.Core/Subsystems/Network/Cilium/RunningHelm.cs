using Slipway.Core.Refusals;

namespace Slipway.Core.Cilium;

/// <summary>
/// Detects a concurrent helm operation. A pending revision is helm's only lock, and it does not show whether that helm process is still
/// alive, so Slipway does not touch a recent pending revision.
/// </summary>
internal static class RunningHelm
{
    /// <summary>The age after which a pending revision counts as abandoned. helm and Flux both time out after 5 minutes per step.</summary>
    private const int Minutes = 15;

    /// <summary>
    /// True if another helm process may still be running. A pending revision that Slipway created is always abandoned, because only one
    /// Slipway run can hold the cluster's lease.
    /// </summary>
    public static bool MayRun(ReleaseObservation? release, DateTimeOffset now) =>
        release is { IsOfSlipway: false, Began: { } began } && IsPending(release) && now - began < TimeSpan.FromMinutes(Minutes);

    public static bool IsPending(ReleaseObservation release) => release.Status.StartsWith("pending", StringComparison.Ordinal);

    public static ChangeRefusal? FindRefusal(ClusterObservation cluster)
    {
        if (cluster is not { IsHelmRunning: true, Release: { } release })
        {
            return null;
        }

        var wayOut = release.LastDeployed is { } last
            ? $"helm -n kube-system rollback cilium {last.Revision}"
            : $"kubectl -n kube-system delete secret sh.helm.release.v1.cilium.v{release.Revision}";
        return new(
            [],
            $"another helm may still be changing Cilium: revision {release.Revision} is {release.Status}, for less than {Minutes} min",
            "a release that no one is changing",
            $"revision {release.Revision}, {release.Status}",
            $"wait until that helm ends, then run the same command again; if you know that it was killed, first run '{wayOut}'"
        );
    }
}
