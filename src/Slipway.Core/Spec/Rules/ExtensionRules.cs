using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the installer that provides the XDP filter's extension.</summary>
internal static class ExtensionRules
{
    /// <summary>Warns about nodes that cannot get the filter. Only the installation or upgrade of such a node is refused.</summary>
    public static void CheckExtension(SpecValue root, SpecFindings findings)
    {
        if (root.Find("xdp", "mode") is not { } mode || mode.Text == "off")
        {
            return;
        }

        const string Expected = $"an installer with the extension {FilterExtension.Name}";
        const string PushHint = $"run '{InstallerTag.PushCommand}': it builds the installer and adds it to the spec";
        var nodes = root.ItemsOf("nodes").Where(node => IsGuarded(root, node) && !ListsFilter(root, node)).ToList();
        if (nodes.FindAll(node => NeedsRegistry(root, node) && VersionRules.FindInstallerChoice(root, node) is null) is [_, ..] without)
        {
            findings.Warning(
                mode,
                $"Talos before 1.13 can get the XDP filter only from an installer in a registry, but none is set for {Names(without)}",
                Expected,
                PushHint
            );
        }

        if (nodes.FindAll(node => IsStandard(VersionRules.FindInstallerChoice(root, node))) is [_, ..] standard)
        {
            findings.Warning(
                mode,
                $"the installer of {Names(standard)} is a Sidero Labs image, which lacks the XDP filter",
                Expected,
                standard.Exists(node => NeedsRegistry(root, node))
                    ? PushHint
                    : $"remove 'installer' so that 'slipway up' builds one, or run '{InstallerTag.Command}'"
            );
        }

        static string Names(List<SpecValue> nodes) => ShortList.Names([.. nodes.Select(node => $"{node.TextOf("name")}")], 3);
    }

    private static bool NeedsRegistry(SpecValue root, SpecValue node) =>
        (node.TextOf("talos", "version") ?? root.TextOf("talos", "version")) is { } talos
        && !NodeImage.AcceptsArchive(ReleaseVersion.Parse(talos));

    /// <summary>True if the spec lists the filter as an extension of the node. An operator's own image factory may offer it.</summary>
    private static bool ListsFilter(SpecValue root, SpecValue node) =>
        new[] { root.Find("talos"), ProfileRules.FindProfile(root, node), node.Find("talos") }
            .SelectMany(section => section?.ItemsOf("extensions") ?? [])
            .Any(extension => FilterExtension.Is(extension.Text));

    private static bool IsStandard(SpecValue? choice) =>
        choice?.Find("installerArchive") is null && choice?.TextOf("installer") is { } image && NodeImage.IsPublic(image);

    /// <summary>True if the YAML node describes a validator node, by the same rule as <see cref="ValidatorNodes.Contains"/>.</summary>
    private static bool IsGuarded(SpecValue root, SpecValue node)
    {
        if (node.Find("labels")?.Entries.GetValueOrDefault(ValidatorNodes.LabelKey) is { } label)
        {
            return label.Text == ValidatorNodes.LabelValue;
        }

        if (node.TextOf("role") != "worker" || node.TextOf("profile") is not { } profile)
        {
            return false;
        }

        var client = ProfileRules.FindProfile(root, node)?.TextOf("client") ?? profile;
        return ValidatorClients.Named(client) != ValidatorClient.None;
    }
}
