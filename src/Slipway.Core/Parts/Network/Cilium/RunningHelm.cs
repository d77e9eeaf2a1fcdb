using Slipway.Core.Refusals;

namespace Slipway.Core.Cilium;

/// <summary>A pending revision is helm's only lock, and does not tell whether that helm still runs. So a young one is left alone.</summary>
internal static class RunningHelm
{
    /// <summary>helm's own timeout is 5 minutes for each step, and so is Flux's.</summary>
    private const int Minutes = 15;

    /// <summary>A run of Slipway holds the cluster's lease, so a revision of Slipway's that another run finds is a leftover.</summary>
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
