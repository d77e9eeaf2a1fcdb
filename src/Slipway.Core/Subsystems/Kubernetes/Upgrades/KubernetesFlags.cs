using Slipway.Core.Configs;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Handles the flags that config patches pass to Kubernetes components. A minor version may remove a flag or a feature gate, and a
/// component does not start with an unknown one.
/// </summary>
internal static class KubernetesFlags
{
    private const string Key = "extraArgs";
    private const string FeatureGates = "feature-gates";
    private const string GatesKey = "featureGates";
    private const int MaxNames = 12;

    /// <summary>Warns about the custom flags and feature gates with which a pending minor upgrade would start the new version.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (!KubernetesPlanner.ChangesMinorVersion(desired, observed))
        {
            yield break;
        }

        var names = desired.ActiveNodes.SelectMany(node => ListNames(desired.Configs[node.Name].Reveal())).Distinct().ToList();
        if (names.Count > 0)
        {
            var version = desired.Spec.Kubernetes;
            yield return $"check that Kubernetes {version.Line} has these flags and feature gates, because a component does not start "
                + $"with an unknown one: {ShortList.Names(names, MaxNames)}";
        }
    }

    /// <summary>
    /// Updates or removes the existing flags and feature gates of these components to match the wanted config. Returns the changed live
    /// config, or null if nothing changes. New flags and values that are paths are not applied, because they may need a file that is
    /// written later.
    /// </summary>
    public static string? Correct(string live, string wanted, IEnumerable<KubernetesPart> parts)
    {
        var documents = MachineConfigText.ReadCopy(live);
        return CorrectInPlace(documents, wanted, parts).Count > 0 ? MachineConfigText.Write(documents) : null;
    }

    /// <summary>
    /// Returns the live config with all wanted settings of the API server, including its image. Returns null if nothing changes, if the two
    /// configs store these settings in different documents, or if the settings may need a file that is written later.
    /// </summary>
    public static string? ReplaceApiServer(string live, string wanted)
    {
        var part = KubernetesPart.ApiServer;
        var documents = MachineConfigText.ReadCopy(live);
        var wantedDocuments = MachineConfigText.ReadShared(wanted);
        var hasSameForm = documents.Any(own => own.Kind == part.Kind) == wantedDocuments.Any(own => own.Kind == part.Kind);
        if (!hasSameForm || part.FindSection(documents) is not { } section || part.FindSection(wantedDocuments) is not { } settings)
        {
            return null;
        }

        if (ConfigDiff.Between(live, wanted).Any(ChangesFile))
        {
            return null;
        }

        section.Children.Clear();
        foreach (var (key, value) in settings.Children)
        {
            section.Put(key.KeyText(), value.Copy());
        }

        var replaced = MachineConfigText.Write(documents);
        return ConfigDiff.Between(live, replaced).Count > 0 ? replaced : null;
    }

    /// <summary>Lists the components that <see cref="Correct"/> would change.</summary>
    public static IReadOnlyList<KubernetesPart> FindOutdated(string live, string wanted) =>
        CorrectInPlace(MachineConfigText.ReadCopy(live), wanted, KubernetesStep.All.SelectMany(step => step.Parts));

    private static bool ChangesFile(ConfigChange change) =>
        change.Kind != ChangeKind.Removed && (ConfigPaths.IsBelow(change.Path, "machine.files") || change.DocumentKind == "EtcFileConfig");

    /// <returns>The components that were changed.</returns>
    private static List<KubernetesPart> CorrectInPlace(
        IReadOnlyList<ConfigDocument> documents,
        string wanted,
        IEnumerable<KubernetesPart> parts
    )
    {
        var wantedDocuments = MachineConfigText.ReadShared(wanted);
        var corrected = new List<KubernetesPart>();
        foreach (var part in parts)
        {
            var section = part.FindSection(documents);
            var wantedSection = part.FindSection(wantedDocuments);
            var hasNewFlags = CorrectMap(section, wantedSection, Key);
            var hasNewGates = CorrectMap(FindSettings(section), FindSettings(wantedSection), GatesKey);
            if (hasNewFlags || hasNewGates)
            {
                corrected.Add(part);
            }
        }

        return corrected;
    }

    /// <summary>
    /// Updates or removes the entries under <paramref name="key"/> to match the wanted section. Returns true if anything has changed.
    /// </summary>
    private static bool CorrectMap(YamlMappingNode? section, YamlMappingNode? wantedSection, string key)
    {
        if (section?.Find(key) is not YamlMappingNode entries)
        {
            return false;
        }

        var wantedEntries = wantedSection?.Find(key) as YamlMappingNode;
        var isCorrected = false;
        foreach (var name in entries.Children.Keys.Select(entry => entry.KeyText()).ToList())
        {
            var value = wantedEntries?.Find(name);
            var hasNewValue = !ListValues(value).SequenceEqual(ListValues(entries.Find(name)));
            var namesPath = ListValues(value).Any(text => text.StartsWith('/'));
            if (value is null || (hasNewValue && !namesPath))
            {
                entries.Put(name, value?.Copy());
                isCorrected = true;
            }
        }

        // Remove the empty mapping, because the config diff distinguishes it from a missing one.
        if (entries.Children.Count == 0 && wantedEntries is null)
        {
            section.Put(key, null);
        }

        return isCorrected;
    }

    /// <summary>Lists a flag's values. From Talos 1.13 on, a flag may have several.</summary>
    private static IEnumerable<string> ListValues(YamlNode? value) =>
        value is YamlSequenceNode list ? list.Select(item => item.Text() ?? "") : [value.Text() ?? ""];

    /// <summary>Finds the component's configuration file, which Talos calls extraConfig for the kubelet up to 1.13.</summary>
    private static YamlMappingNode? FindSettings(YamlMappingNode? section) =>
        (section?.Find("extraConfig") ?? section?.Find("config")) as YamlMappingNode;

    private static IEnumerable<string> ListNames(string config)
    {
        var documents = MachineConfigText.ReadShared(config);
        foreach (var part in KubernetesStep.All.SelectMany(step => step.Parts))
        {
            var section = part.FindSection(documents);
            foreach (var (name, value) in (section?.Find(Key) as YamlMappingNode ?? []).Children)
            {
                var flag = name.KeyText();
                var gates = ListValues(value).SelectMany(text => text.Split(',')).Select(gate => gate.Split('=')[0].Trim());
                yield return flag == FeatureGates ? $"{part.Name} --{flag} ({string.Join(", ", gates)})" : $"{part.Name} --{flag}";
            }

            if (FindSettings(section)?.Find(GatesKey) is YamlMappingNode { Children.Count: > 0 } configured)
            {
                yield return $"{part.Name} featureGates ({string.Join(", ", configured.Children.Keys.Select(key => key.KeyText()))})";
            }
        }
    }
}
