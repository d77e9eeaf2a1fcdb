using System.Runtime.CompilerServices;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;

namespace Slipway.Core.Upgrades;

/// <summary>The installer image that a machine config names.</summary>
internal static class InstallImages
{
    /// <summary>One plan asks several times for each node, and parsing is most of its work.</summary>
    private static readonly ConditionalWeakTable<Sensitive, string?> s_known = [];

    /// <summary>Null when it names none.</summary>
    public static string? In(Sensitive config) => s_known.GetValue(config, Read);

    /// <summary>
    /// Returns the live config with the wanted first installer, if the two installers differ only in their kernel arguments. An installed
    /// node no longer uses its first installer, so that difference alone is no reason to send a config.
    /// </summary>
    public static string AlignFirstInstaller(NodeImage image, string live, string wanted) =>
        image.ReferenceWithoutArguments is { } previous && wanted.Contains(image.Reference, StringComparison.Ordinal)
            ? live.Replace(previous, image.Reference, StringComparison.Ordinal)
            : live;

    private static string? Read(Sensitive config)
    {
        var documents = MachineConfigText.Parse("config", config.Reveal(), new List<Diagnostic>());
        var found = new BaseConfig(new ReleaseVersion(1, 14, 0), documents);
        return found.Text("UnattendedInstallConfig", "installer.image") ?? found.Text(ConfigDocument.LegacyKind, "machine.install.image");
    }
}
