using Slipway.Core.Configs.Generation;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Spec.Drafting;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Makes the keys of an imported spec, rather than its patches, determine the Kubernetes and Cilium versions.</summary>
internal static class ToolVersions
{
    private static readonly (KubernetesPart Part, string Repository)[] s_components =
    [
        (KubernetesPart.Kubelet, Images.Kubelet),
        (KubernetesPart.ApiServer, Images.ApiServer),
        (KubernetesPart.ControllerManager, Images.ControllerManager),
        (KubernetesPart.Scheduler, Images.Scheduler),
        (KubernetesPart.Proxy, Images.Proxy),
    ];

    /// <summary>Chooses Cilium as 'init' does. Returns null if the spec lacks a version that the choice depends on.</summary>
    public static YamlNode? ChooseCilium(YamlMappingNode spec) =>
        ReleaseVersion.TryParse(spec.FindPath("kubernetes.version").Text(), out var kubernetes)
        && ReleaseVersion.TryParse(spec.FindPath("talos.version").Text(), out var talos)
            ? YamlBuilder.Text($"{DraftVersions.ChooseCilium(kubernetes, talos)}")
            : null;

    /// <summary>
    /// Sets configs.contract to v1.13 unless the spec uses Talos 1.14 or later, so that the imported patches stay valid after a Talos
    /// upgrade.
    /// </summary>
    public static void KeepConfigFormat(YamlMappingNode spec)
    {
        var versions = spec.Find("nodes").Maps().Prepend(spec).Select(owner => owner.FindPath("talos.version").Text());
        if (!versions.Any(version => version is not null && ToolDraft.IsAtLeast(version, 14)))
        {
            spec.Put("configs", YamlBuilder.Map(("contract", YamlBuilder.Text("v1.13"))));
        }
    }

    /// <summary>
    /// Removes pinned Kubernetes component images from the patches if they only repeat kubernetes.version. Reports the pins that remain.
    /// </summary>
    public static void RemovePins(YamlMappingNode spec, ToolPatches patches, ImportOutput output)
    {
        var version = spec.FindPath("kubernetes.version").Text();
        var documents = patches.Nodes.SelectMany(patches.GetDocuments).ToList();
        foreach (var (part, repository) in s_components)
        {
            var pins = documents.FindAll(document => document.FindPath(GetImagePath(document, part)) is not null);
            var areRedundant = pins.TrueForAll(pin => pin.FindPath(GetImagePath(pin, part)).Text() == $"{repository}:{version}");
            // If a patch deletes the component's document, the image that Slipway renders into it is deleted too, so the pin is still
            // needed.
            var isDeleted = documents.Exists(document => document.Find("kind").Text() == part.Kind && document.Find("$patch") is not null);
            if (pins.Count > 0 && (!areRedundant || isDeleted))
            {
                output.Note($"a patch pins the {part.Name} image: change its tag whenever you change kubernetes.version");
                continue;
            }

            foreach (var pin in pins)
            {
                ToolPatches.Remove(pin, GetImagePath(pin, part));
                ToolPatches.ClearIfBare(pin);
            }
        }
    }

    private static string GetImagePath(YamlMappingNode document, KubernetesPart part) =>
        document.Find("kind").Text() == part.Kind ? "image" : $"{part.Field}.image";
}
