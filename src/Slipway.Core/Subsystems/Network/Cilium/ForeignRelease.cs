using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Cilium;

/// <summary>
/// Describes a Cilium installation that another tool manages, based on its live objects. helm's release record is not enough: Argo CD
/// writes no record and leaves the record of the first install in place, and Flux may use another release name.
/// </summary>
internal static partial class ForeignRelease
{
    /// <summary>The tracking label of Argo CD before 3.0. Cilium's chart sets this label only through the value commonLabels.</summary>
    private const string Instance = "app.kubernetes.io/instance";

    /// <summary>
    /// The labels and annotations that identify an owner. Flux: the origin labels of its two controllers. Argo CD: see
    /// user-guide/resource_tracking.
    /// </summary>
    private static readonly ReleaseOwner[] s_marks =
    [
        new(CiliumOwner.Flux, "helm.toolkit.fluxcd.io/name"),
        new(CiliumOwner.Flux, "kustomize.toolkit.fluxcd.io/name"),
        new(CiliumOwner.ArgoCd, "argocd.argoproj.io/tracking-id", IsAnnotation: true),
        new(CiliumOwner.ArgoCd, "argocd.argoproj.io/instance"),
        new(CiliumOwner.ArgoCd, Instance),
    ];

    /// <summary>Returns the tool that manages Cilium; null if Slipway manages it or if it is not installed yet.</summary>
    /// <param name="named">The owner that the spec declares in <c>cilium.owner</c>.</param>
    /// <param name="agents">The agents' DaemonSet.</param>
    public static ReleaseOwner? FindOwner(CiliumOwner named, ReleaseObservation? recorded, JsonObject? agents)
    {
        var marked = s_marks.FirstOrDefault(owner =>
            agents?["metadata"]?[owner.IsAnnotation ? "annotations" : "labels"]?[owner.Mark!] is not null
            && (owner.Mark != Instance || recorded?.Manifest.Reveal().Contains(Instance, StringComparison.Ordinal) != true)
        );
        // The spec's cilium.owner applies only once Cilium is installed, so that Slipway can still repair a first install that never
        // completed.
        var isInstalled = recorded is null ? agents is not null : FindDeployed(recorded) is not null;
        return marked ?? (named != CiliumOwner.Slipway && isInstalled ? new(named) : null);
    }

    /// <summary>
    /// Builds a release from helm's last values, corrected by the ConfigMap cilium-config, and from the version of the agent image.
    /// </summary>
    /// <returns>The release, with revision 0 if helm has no record.</returns>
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

    /// <summary>
    /// Adds enable-hubble if it is missing. Charts up to 1.17.0 omit it when Hubble is off (templates/cilium-configmap.yaml).
    /// </summary>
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
