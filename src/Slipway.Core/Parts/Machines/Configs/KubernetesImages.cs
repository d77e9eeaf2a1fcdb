using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Versions;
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

        var (before, after) = (Read(Documents(live)), Read(Documents(wanted)));
        return
        [
            .. KubernetesStep
                .All.SelectMany(step => step.Parts)
                .Select(part => (Part: part, Before: part.ImageIn(before), After: part.ImageIn(after)))
                .Where(image => image.After is not null && image.Before != image.After)
                .Select(image => new KubernetesImageChange(image.Part, image.Before, image.After!)),
        ];
    }

    /// <summary>The live config with these images, and with nothing else changed.</summary>
    public static string Replace(string live, IReadOnlyCollection<KubernetesImageChange> changes)
    {
        if (changes.Count == 0)
        {
            return live;
        }

        var documents = Documents(live);
        foreach (var change in changes)
        {
            PlaceOf(change.Part, documents)?.Put("image", new YamlScalarNode(change.After));
        }

        return MachineConfigText.Write(documents);
    }

    /// <summary>The part's own document if the config has one, else its field of v1alpha1: Talos refuses a config that has both.</summary>
    private static YamlMappingNode? PlaceOf(KubernetesPart part, IReadOnlyList<ConfigDocument> documents)
    {
        if (documents.FirstOrDefault(document => document.Kind == part.Kind) is { } own)
        {
            return own.Root;
        }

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

    private static IReadOnlyList<ConfigDocument> Documents(string text) => MachineConfigText.Parse("config", text, new List<Diagnostic>());
}

/// <param name="Before">Null where the config left it to Talos.</param>
internal sealed record KubernetesImageChange(KubernetesPart Part, string? Before, string After);
