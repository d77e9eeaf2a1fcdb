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
    /// Returns the wanted config with the node's current first installer, if that is only another choice for the same image. An installed
    /// node no longer uses its first installer, so there is no reason to change it.
    /// </summary>
    public static Sensitive KeepFirstInstaller(ClusterSpec spec, NodeSpec node, NodeObservation seen, Sensitive wanted)
    {
        var image = NodeImage.Select(spec, node);
        var equivalents = image.PreviousReferences.ToList();
        if (SwitchedOffFilter.FindKeptImage(spec, node, seen) is { } kept)
        {
            equivalents.AddRange(kept.PreviousReferences.Append(kept.Reference));
        }

        if (equivalents.Count == 0 || seen.Config is null || In(seen.Config) is not { } current || !equivalents.Contains(current))
        {
            return wanted;
        }

        // If the config also uses the reference elsewhere, such as in a manifest, the plan lists the change of the installer instead.
        return wanted.Reveal().Split(image.Reference) is [var before, var after] ? new Sensitive(before + current + after) : wanted;
    }

    private static string? Read(Sensitive config)
    {
        var documents = MachineConfigText.Parse("config", config.Reveal(), new List<Diagnostic>());
        var found = new BaseConfig(new ReleaseVersion(1, 14, 0), documents);
        return found.Text("UnattendedInstallConfig", "installer.image") ?? found.Text(ConfigDocument.LegacyKind, "machine.install.image");
    }
}
