using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>The images of Kubernetes in machine configs. They change before and apart from all other settings.</summary>
internal static class KubernetesImages
{
    /// <summary>Each part whose image differs; parts that the new config leaves to Talos are not among them.</summary>
    public static IReadOnlyList<KubernetesImageChange> Compare(string live, string wanted)
    {
        if (live == wanted)
        {
            return [];
        }

        var before = Read(Parse(live));
        var after = Read(Parse(wanted));
        return
        [
            .. KubernetesStep
                .All.SelectMany(step => step.Parts)
                .Select(part => (Part: part, Before: part.ImageIn(before), After: part.ImageIn(after)))
                .Where(image => image.After is not null && image.Before != image.After)
                .Select(image => new KubernetesImageChange(image.Part, image.Before, image.After!)),
        ];
    }

    /// <summary>Lists the parts whose image the config names.</summary>
    public static IEnumerable<(KubernetesPart Part, string Image)> List(string config)
    {
        var read = Read(Parse(config));
        return from step in KubernetesStep.All
            from part in step.Parts
            let image = part.ImageIn(read)
            where image is not null
            select (part, image);
    }

    /// <summary>Returns the part's image; null where the config leaves it to Talos.</summary>
    public static string? FindImage(string config, KubernetesPart part) => part.ImageIn(Read(Parse(config)));

    public static ReleaseVersion? FindVersion(string config, KubernetesPart part) => Images.VersionOf(FindImage(config, part));

    /// <summary>The live config with these images, and with nothing else changed.</summary>
    public static string Replace(string live, IReadOnlyCollection<KubernetesImageChange> changes)
    {
        if (changes.Count == 0)
        {
            return live;
        }

        var documents = Parse(live);
        foreach (var change in changes)
        {
            var section = change.Part.FindSection(documents) ?? AddSection(change.Part, documents);
            section?.Put("image", new YamlScalarNode(change.After));
        }

        return MachineConfigText.Write(documents);
    }

    /// <summary>Adds the part's field to the v1alpha1 document.</summary>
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

    /// <remarks>The version only matters to rules, and none is asked here.</remarks>
    private static BaseConfig Read(IReadOnlyList<ConfigDocument> documents) => new(new ReleaseVersion(1, 14, 0), documents);

    public static IReadOnlyList<ConfigDocument> Parse(string text) => MachineConfigText.Parse("config", text, new List<Diagnostic>());
}

/// <param name="Before">Null where the config left it to Talos.</param>
internal sealed record KubernetesImageChange(KubernetesPart Part, string? Before, string After)
{
    /// <summary>True if the part's flags change too, so that a new minor version never starts with the previous ones.</summary>
    public bool CorrectsFlags { get; init; }

    public bool IsMinorUpgrade =>
        Images.VersionOf(Before) is { } before && Images.VersionOf(After) is { } after && !before.IsAtLeast(after.Major, after.Minor);
}

/// <summary>A part of Kubernetes that Talos runs from an image, and where a machine config names that image.</summary>
/// <param name="Kind">The document that names it from Talos 1.14 on.</param>
/// <param name="Field">The field of v1alpha1 that names it before.</param>
internal sealed record KubernetesPart(string Name, string Kind, string Field)
{
    public static KubernetesPart ApiServer { get; } = new("kube-apiserver", "KubeAPIServerConfig", "cluster.apiServer");

    public static KubernetesPart ControllerManager { get; } =
        new("kube-controller-manager", "KubeControllerManagerConfig", "cluster.controllerManager");

    public static KubernetesPart Scheduler { get; } = new("kube-scheduler", "KubeSchedulerConfig", "cluster.scheduler");

    /// <summary>Not a part that runs where Cilium replaces it, but configs name its image all the same.</summary>
    public static KubernetesPart Proxy { get; } = new("kube-proxy", "KubeProxyConfig", "cluster.proxy");

    public static KubernetesPart Kubelet { get; } = new("kubelet", "KubeletConfig", "machine.kubelet");

    /// <summary>Finds the part's own document, or else its field of v1alpha1. Talos refuses a config that has both.</summary>
    public YamlMappingNode? FindSection(IReadOnlyList<ConfigDocument> documents) =>
        documents.FirstOrDefault(document => document.Kind == Kind)?.Root
        ?? documents.FirstOrDefault(document => document.Kind == ConfigDocument.LegacyKind)?.Root.FindPath(Field) as YamlMappingNode;

    /// <summary>Null where the config leaves it to Talos.</summary>
    public string? ImageIn(BaseConfig config) => config.Text(Kind, "image") ?? config.Text(ConfigDocument.LegacyKind, $"{Field}.image");
}

/// <summary>
/// Parts of Kubernetes that are replaced together on one node. A step is done on every node before the next one begins: no other part may
/// be newer than an API server that it may be sent to (kubernetes.io/releases/version-skew-policy).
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
