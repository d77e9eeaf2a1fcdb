using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Reads and replaces the Kubernetes images in machine configs. These images are changed separately, before all other settings.
/// </summary>
internal static class KubernetesImages
{
    /// <summary>Lists the components whose image differs, except those for which the wanted config sets no image.</summary>
    public static IReadOnlyList<KubernetesImageChange> Compare(string live, string wanted)
    {
        if (live == wanted)
        {
            return [];
        }

        var before = Read(live);
        var after = Read(wanted);
        return
        [
            .. KubernetesStep
                .All.SelectMany(step => step.Parts)
                .Select(part => (Part: part, Before: part.ImageIn(before), After: part.ImageIn(after)))
                .Where(image => image.After is not null && image.Before != image.After)
                .Select(image => new KubernetesImageChange(image.Part, image.Before, image.After!)),
        ];
    }

    /// <summary>Lists the components for which the config sets an image.</summary>
    public static IEnumerable<(KubernetesPart Part, string Image)> List(string config)
    {
        var read = Read(config);
        return from step in KubernetesStep.All
            from part in step.Parts
            let image = part.ImageIn(read)
            where image is not null
            select (part, image);
    }

    /// <summary>Returns the component's image; null if the config uses Talos' default.</summary>
    public static string? FindImage(string config, KubernetesPart part) => part.ImageIn(Read(config));

    public static ReleaseVersion? FindVersion(string config, KubernetesPart part) => Images.VersionOf(FindImage(config, part));

    /// <summary>Returns the live config with only these images changed.</summary>
    public static string Replace(string live, IReadOnlyCollection<KubernetesImageChange> changes)
    {
        if (changes.Count == 0)
        {
            return live;
        }

        var documents = MachineConfigText.ReadCopy(live);
        foreach (var change in changes)
        {
            var section = change.Part.FindSection(documents) ?? AddSection(change.Part, documents);
            section?.Put("image", new YamlScalarNode(change.After));
        }

        return MachineConfigText.Write(documents);
    }

    /// <summary>Adds the component's section, such as <c>cluster.proxy</c>, to the v1alpha1 document.</summary>
    private static YamlMappingNode? AddSection(KubernetesPart part, IReadOnlyList<ConfigDocument> documents)
    {
        var place = documents.FirstOrDefault(document => document.Kind == ConfigDocument.LegacyKind)?.Root;
        foreach (var key in part.Field.Split('.'))
        {
            if (place is not null && place.Find(key) is not YamlMappingNode)
            {
                place.Put(key, new YamlMappingNode());
            }

            place = place?.Find(key) as YamlMappingNode;
        }

        return place;
    }

    /// <remarks>The Talos version is arbitrary, because only version-dependent rules use it and none runs here.</remarks>
    private static BaseConfig Read(string config) => new(new ReleaseVersion(1, 14, 0), MachineConfigText.ReadShared(config));
}

/// <param name="Before">Null if the config used Talos' default image.</param>
internal sealed record KubernetesImageChange(KubernetesPart Part, string? Before, string After)
{
    /// <summary>True if the component's flags change too, so that a new minor version never starts with the old flags.</summary>
    public bool CorrectsFlags { get; init; }

    public bool IsMinorUpgrade =>
        Images.VersionOf(Before) is { } before && Images.VersionOf(After) is { } after && !before.IsAtLeast(after.Major, after.Minor);
}

/// <summary>A Kubernetes component that Talos runs from an image, and the place in a machine config that sets the image.</summary>
/// <param name="Kind">The document that sets the image from Talos 1.14 on.</param>
/// <param name="Field">The v1alpha1 field that sets the image in earlier versions.</param>
internal sealed record KubernetesPart(string Name, string Kind, string Field)
{
    public static KubernetesPart ApiServer { get; } = new("kube-apiserver", "KubeAPIServerConfig", "cluster.apiServer");

    public static KubernetesPart ControllerManager { get; } =
        new("kube-controller-manager", "KubeControllerManagerConfig", "cluster.controllerManager");

    public static KubernetesPart Scheduler { get; } = new("kube-scheduler", "KubeSchedulerConfig", "cluster.scheduler");

    /// <summary>kube-proxy does not run where Cilium replaces it, but configs still set its image.</summary>
    public static KubernetesPart Proxy { get; } = new("kube-proxy", "KubeProxyConfig", "cluster.proxy");

    public static KubernetesPart Kubelet { get; } = new("kubelet", "KubeletConfig", "machine.kubelet");

    /// <summary>Finds the component's document, or else its v1alpha1 field. Talos rejects a config that has both.</summary>
    public YamlMappingNode? FindSection(IReadOnlyList<ConfigDocument> documents) =>
        documents.FirstOrDefault(document => document.Kind == Kind)?.Root
        ?? documents.FirstOrDefault(document => document.Kind == ConfigDocument.LegacyKind)?.Root.FindPath(Field) as YamlMappingNode;

    /// <summary>Returns the component's image; null if the config uses Talos' default.</summary>
    public string? ImageIn(BaseConfig config) => config.Text(Kind, "image") ?? config.Text(ConfigDocument.LegacyKind, $"{Field}.image");
}

/// <summary>
/// The Kubernetes components that are replaced together on one node. A step finishes on every node before the next step begins, because no
/// component may be newer than an API server that it may connect to (kubernetes.io/releases/version-skew-policy).
/// </summary>
internal sealed record KubernetesStep(string Title, params IReadOnlyList<KubernetesPart> Parts)
{
    public static KubernetesStep ApiServers { get; } = new("API server", KubernetesPart.ApiServer);

    public static KubernetesStep Managers { get; } =
        new("controller manager and scheduler", KubernetesPart.ControllerManager, KubernetesPart.Scheduler, KubernetesPart.Proxy);

    public static KubernetesStep Kubelets { get; } = new("kubelet", KubernetesPart.Kubelet);

    public static IReadOnlyList<KubernetesStep> All { get; } = [ApiServers, Managers, Kubelets];

    public bool Contains(PlannedAction action) => action.Changes.Any(change => Parts.Any(part => part.Name == change.Path));
}
