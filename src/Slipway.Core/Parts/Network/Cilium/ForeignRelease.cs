using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Cilium;

/// <summary>
/// Describes a Cilium that another tool manages, by its live objects. helm's record is not enough: Argo CD writes none and leaves that of
/// day 0 behind, and Flux may keep its own under another name.
/// </summary>
internal static partial class ForeignRelease
{
    /// <summary>Argo CD's mark before 3.0. Cilium's chart has this label only by the value commonLabels.</summary>
    private const string Instance = "app.kubernetes.io/instance";

    /// <summary>Flux: the origin labels of its two controllers. Argo CD: user-guide/resource_tracking.</summary>
    private static readonly ReleaseOwner[] s_marks =
    [
        new(CiliumOwner.Flux, "helm.toolkit.fluxcd.io/name"),
        new(CiliumOwner.Flux, "kustomize.toolkit.fluxcd.io/name"),
        new(CiliumOwner.ArgoCd, "argocd.argoproj.io/tracking-id", IsAnnotation: true),
        new(CiliumOwner.ArgoCd, "argocd.argoproj.io/instance"),
        new(CiliumOwner.ArgoCd, Instance),
    ];

    /// <summary>Returns null when Cilium is Slipway's to change, and when the cluster has none yet.</summary>
    /// <param name="named">The spec's key.</param>
    /// <param name="agents">The DaemonSet.</param>
    public static ReleaseOwner? FindOwner(CiliumOwner named, ReleaseObservation? recorded, JsonObject? agents)
    {
        var marked = s_marks.FirstOrDefault(owner =>
            agents?["metadata"]?[owner.IsAnnotation ? "annotations" : "labels"]?[owner.Mark!] is not null
            && (owner.Mark != Instance || recorded?.Manifest.Reveal().Contains(Instance, StringComparison.Ordinal) != true)
        );
        // A first install that never ended is still Slipway's to repair.
        var isInstalled = recorded is null ? agents is not null : FindDeployed(recorded) is not null;
        return marked ?? (named != CiliumOwner.Slipway && isInstalled ? new(named) : null);
    }

    /// <summary>helm's last values, corrected by the ConfigMap cilium-config, and the version of the agents' image.</summary>
    /// <returns>Revision 0 when helm has no record.</returns>
    public static ReleaseObservation Describe(ReleaseOwner owner, ReleaseObservation? recorded, JsonObject? agents, JsonObject? config)
    {
        var last = FindDeployed(recorded) ?? recorded;
        var values = last?.Values ?? [];
        var image = (agents?["spec"]?["template"]?["spec"]?["containers"] as JsonArray ?? [])
            .FirstOrDefault(container => $"{container?["name"]}" == "cilium-agent")
            ?["image"];
        var chart = Tag().Match($"{image}") is { Success: true } tag ? $"cilium-{tag.Groups[1].Value}" : last?.Chart ?? "cilium-unknown";
        return new(
            CiliumPlanner.Release,
            CiliumPlanner.ReleaseNamespace,
            last?.Revision ?? 0,
            "deployed",
            chart,
            config?["data"] is JsonObject settings ? ChartDefaults.Correct(values, WithHubble(settings)) : values
        )
        {
            Owner = owner,
            LacksAgents = agents is null,
        };
    }

    /// <summary>Charts up to 1.17.0 leave the setting out when Hubble is off (templates/cilium-configmap.yaml).</summary>
    private static JsonObject WithHubble(JsonObject settings)
    {
        var copy = settings.DeepClone().AsObject();
        copy.TryAdd("enable-hubble", "false");
        return copy;
    }

    private static ReleaseObservation? FindDeployed(ReleaseObservation? recorded) =>
        new ClusterObservation { Release = recorded }.DeployedRelease;

    [GeneratedRegex(@":v?([0-9]{1,4}\.[0-9]{1,4}\.[0-9]{1,4})[^/]*\z")]
    private static partial Regex Tag();
}
