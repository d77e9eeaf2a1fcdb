using System.Runtime.CompilerServices;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;

namespace Slipway.Core.Upgrades;

/// <summary>Reads and preserves the installer image in a machine config.</summary>
internal static class InstallImages
{
    /// <summary>Caches each config's image, because one plan asks several times per node and parsing dominates the planning time.</summary>
    private static readonly ConditionalWeakTable<Sensitive, string?> s_known = [];

    /// <summary>Returns the config's installer image; null if it has none.</summary>
    public static string? In(Sensitive config) => s_known.GetValue(config, Read);

    /// <summary>
    /// Returns the wanted config with the installer reference of the node's current config, if the two references are equivalent. An
    /// installed node no longer uses this setting, so it does not justify a config change.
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

        // Replace the reference only if it occurs exactly once. If the config also uses it elsewhere, such as in a manifest, the wanted
        // config is left unchanged and the plan shows an installer change.
        return wanted.Reveal().Split(image.Reference) is [var before, var after] ? new Sensitive(before + current + after) : wanted;
    }

    private static string? Read(Sensitive config)
    {
        var documents = MachineConfigText.ReadShared(config.Reveal());
        var found = new BaseConfig(new ReleaseVersion(1, 14, 0), documents);
        return found.Text("UnattendedInstallConfig", "installer.image") ?? found.Text(ConfigDocument.LegacyKind, "machine.install.image");
    }
}
