using System.Globalization;
using Slipway.Core.ControlPlane;

namespace Slipway.Talos.Cosi;

/// <summary>
/// Reads the state of a node's Kubernetes control plane from Talos' resources, which are available without an API server. Talos defines the
/// pods only while etcd runs, and updates their status every 15 seconds (internal/app/machined/pkg/controllers/k8s).
/// </summary>
public sealed class ControlPlaneFacts(ResourceState state)
{
    private static readonly string[] s_components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];

    public async Task<IReadOnlyList<ControlPlanePod>> PodsAsync(CancellationToken cancellationToken)
    {
        var definitions = await state.ListAsync(CosiKinds.StaticPod, cancellationToken);
        var statuses = await state.ListAsync(CosiKinds.StaticPodStatus, cancellationToken);
        return
        [
            .. definitions
                .Where(definition => s_components.Contains(definition.Id))
                .Select(definition =>
                    Read(
                        definition,
                        statuses.FirstOrDefault(status => status.Id.StartsWith($"kube-system/{definition.Id}-", StringComparison.Ordinal))
                    )
                ),
        ];
    }

    private static ControlPlanePod Read(CosiResource definition, CosiResource? status)
    {
        var started = status?.Text("containerStatuses", "0", "state", "running", "startedAt");
        var reason = status?.Text("containerStatuses", "0", "state", "waiting", "reason");
        var message = status?.Text("containerStatuses", "0", "state", "waiting", "message");
        if (reason is not null && status?.Text("containerStatuses", "0", "lastState", "terminated", "exitCode") is { } exit)
        {
            reason = $"{reason}, last exit code {exit}";
        }

        return new ControlPlanePod(
            definition.Id,
            definition.Version,
            definition.Updated,
            ParseTime(started),
            status
                ?.Items("conditions")
                .Any(condition => condition.GetValueOrDefault("type") == "Ready" && condition.GetValueOrDefault("status") == "True")
                == true,
            reason is null ? null
                : message is null ? reason
                : $"{reason}: {message}"
        )
        {
            Exited = ParseTime(status?.Text("containerStatuses", "0", "lastState", "terminated", "finishedAt")),
        };
    }

    private static DateTimeOffset? ParseTime(string? text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;
}
