using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>Machine config settings for Kubernetes' control plane pods, and the values that those are known to reject.</summary>
internal static class StaticPodSettings
{
    /// <summary>The component's field of v1alpha1, then the documents that are rendered into its pod or its config files.</summary>
    private static readonly (string Pod, string Field, string[] Kinds)[] Parts =
    [
        (
            "kube-apiserver",
            "apiServer",
            [
                "KubeAPIServerConfig",
                "KubeAdmissionControlConfig",
                "KubeAuditPolicyConfig",
                "KubeAuthenticationConfig",
                "KubeAuthorizerConfig",
                "KubeEtcdEncryptionConfig",
            ]
        ),
        ("kube-controller-manager", "controllerManager", ["KubeControllerManagerConfig"]),
        ("kube-scheduler", "scheduler", ["KubeSchedulerConfig"]),
    ];

    public static IEnumerable<(string Pod, string Settings)> Read(NodeConfig config) =>
        Parts.Select(part =>
            (
                part.Pod,
                string.Join(
                    '\n',
                    part.Kinds.Append("KubeNetworkConfig")
                        .SelectMany(config.DocumentsOf)
                        .Select(document => YamlPaths.Canonical(document))
                        .Prepend(YamlPaths.Canonical(config.Main.At("cluster", "network")))
                        .Prepend(YamlPaths.Canonical(config.Main.At("cluster", part.Field)))
                )
            )
        );

    /// <summary>Null where the config leaves it to Talos.</summary>
    public static string? Image(string pod, NodeConfig config)
    {
        var part = Parts.First(part => part.Pod == pod);
        return config.Document(part.Kinds[0]).TextAt("image") ?? config.Main.TextAt("cluster", part.Field, "image");
    }

    /// <summary>By an image's tag.</summary>
    public static ReleaseVersion? VersionOf(string? image) =>
        image?.Split('@')[0] is { } name && ReleaseVersion.TryParse(name[(name.LastIndexOf(':') + 1)..], out var version) ? version : null;

    /// <summary>Null for settings that the component starts with, as far as a rehearsal knows.</summary>
    public static string? Problem(string pod, NodeConfig config)
    {
        var part = Parts.First(part => part.Pod == pod);
        YamlNode?[] places = [config.Main.At("cluster", part.Field), config.Document(part.Kinds[0])];
        var image = places.Select(place => place.TextAt("image")).LastOrDefault(text => text is not null);
        var tag = image?.Split('@')[0] is { } name ? name[(name.LastIndexOf(':') + 1)..] : null;
        if (!ReleaseVersion.TryParse(tag, out var version))
        {
            return tag is null ? null : $"failed to pull image {image}: not found";
        }

        var gates = places
            .SelectMany(place => place.TextsAt("extraArgs", "feature-gates").Append(place.TextAt("extraArgs", "feature-gates") ?? ""))
            .SelectMany(text => text.Split(',', StringSplitOptions.RemoveEmptyEntries))
            .Select(gate => gate.Split('=')[0].Trim());
        if (FeatureGates.FirstUnknown(version, gates) is { } unknown)
        {
            return $"invalid argument for \"--feature-gates\" flag: unrecognized feature gate: {unknown}";
        }

        var plugins = places[0].ItemsAt("admissionControl").Select(plugin => plugin.TextAt("name"));
        return plugins.GroupBy(plugin => plugin).FirstOrDefault(group => group.Count() > 1) is { } twice
            ? $"failed to read plugin config: the admission plugin {twice.Key} is configured twice"
            : null;
    }
}
