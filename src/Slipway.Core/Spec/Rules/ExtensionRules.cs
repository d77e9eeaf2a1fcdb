using Slipway.Core.Configs.Generation;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about the installer that brings the XDP filter's extension to the nodes.</summary>
internal static class ExtensionRules
{
    /// <summary>
    /// A spec that asks for the filter says how its extension gets onto the nodes: only the image that a node is installed by brings one.
    /// </summary>
    public static void CheckExtension(SpecValue root, SpecFindings findings) => FindMissingExtension(root, findings, findings.Error);

    /// <summary>Reports the findings of <see cref="CheckExtension"/> as warnings.</summary>
    public static void WarnOfExtension(SpecValue root, SpecFindings findings) => FindMissingExtension(root, findings, findings.Warning);

    private static void FindMissingExtension(SpecValue root, SpecFindings findings, Action<SpecValue, string, string?, string?> report)
    {
        if (root.Find("xdp", "mode") is not { } mode || mode.Text == "off")
        {
            return;
        }

        var nodes = root.ItemsOf("nodes").Where(node => IsGuarded(root, node) && !ListsFilter(root, node)).ToList();
        var isOld = nodes.Exists(node =>
            (node.TextOf("talos", "version") ?? root.TextOf("talos", "version")) is { } talos
            && !ReleaseVersion.Parse(talos).IsAtLeast(1, 13)
        );
        var hint = $"run '{InstallerTag.Command}{(isOld ? " --push REGISTRY/NAME" : "")}': it builds the installer and adds it to the spec";
        var expected = $"an installer with the extension {FilterExtension.Name}";
        if (nodes.FindAll(node => VersionRules.FindInstallerChoice(root, node) is null) is [_, ..] without)
        {
            report(
                mode,
                $"the XDP filter needs the extension {FilterExtension.Name}, which standard installers do not include; no other installer "
                    + $"is set for {Names(without)}",
                expected,
                hint
            );
        }

        if (nodes.FindAll(node => IsStandard(VersionRules.FindInstallerChoice(root, node))) is [_, ..] standard)
        {
            findings.Warning(
                mode,
                $"the installer of {Names(standard)} is a Sidero Labs image, which lacks the XDP filter",
                expected,
                hint
            );
        }

        static string Names(List<SpecValue> nodes) => ShortList.Names([.. nodes.Select(node => $"{node.TextOf("name")}")], 3);
    }

    /// <summary>An image factory of the operator's own may have the filter.</summary>
    private static bool ListsFilter(SpecValue root, SpecValue node) =>
        new[] { root.Find("talos"), ProfileRules.FindProfile(root, node), node.Find("talos") }
            .SelectMany(section => section?.ItemsOf("extensions") ?? [])
            .Any(extension => FilterExtension.Is(extension.Text));

    private static bool IsStandard(SpecValue? choice) =>
        choice?.Find("installerArchive") is null
        && choice?.TextOf("installer") is { } image
        && (Images.Repository(image) == Images.PlainInstaller || image.StartsWith("factory.talos.dev/", StringComparison.Ordinal));

    /// <summary>Applies the rule of <see cref="ValidatorNodes.Contains"/> to a node that has not been built from its YAML yet.</summary>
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
