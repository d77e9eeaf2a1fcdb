using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Verdicts;

namespace Slipway.Cli.Output.Views;

/// <summary>A short summary of one cluster component, as shown by 'status' and the status page.</summary>
/// <param name="Phase">The phase that plans and checks the component.</param>
/// <param name="IsPresent">Whether the component is present; null if it could not be observed.</param>
internal sealed record ClusterPart(string Name, string Phase, string Text, bool? IsPresent)
{
    /// <summary>The name for headings, which have more room than the labels of 'status'.</summary>
    public string LongName
    {
        get => field ?? Name;
        init;
    }

    public static IReadOnlyList<ClusterPart> List(ClusterStatus status, ClusterVerdict verdict)
    {
        var policies = $"{status.PoliciesPresent} of {status.PoliciesWanted}";
        var etcd = status.Etcd is { } all ? $"{all.Count} member{(all.Count == 1 ? "" : "s")}: {string.Join(", ", all)}" : null;
        var release = status.Gaps.Release ?? (status.NotChecked is null ? null : "not checked without the cluster's keys");
        return
        [
            Part("etcd", PhaseIds.Etcd, status.Gaps.Etcd, etcd ?? "not bootstrapped yet", etcd is not null),
            Part(
                "Kubernetes",
                PhaseIds.ControlPlane,
                status.Gaps.Kubernetes,
                status.ApiReady ? "ready" : "not available yet",
                status.ApiReady
            ),
            Part(
                "Cilium",
                PhaseIds.Cilium,
                release,
                status.Release ?? "not installed",
                status is { Release: not null, IsReleaseUnfinished: false }
            ),
            Part("Policies", PhaseIds.Policies, status.Gaps.Policies, policies, status.PoliciesPresent == status.PoliciesWanted) with
            {
                LongName = "Network policies",
            },
        ];

        ClusterPart Part(string name, string phase, string? gap, string text, bool isPresent) =>
            gap is null
                ? new(name, phase, text, isPresent)
                : new(name, phase, verdict.LacksControlPlanes ? "unknown" : $"unknown: {gap}", null);
    }
}
