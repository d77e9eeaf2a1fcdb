using System.ComponentModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Whether a config change takes effect while the node runs. Up to 1.13 Talos refuses to change some fields live
/// (v1alpha1_runtime.go, CanApplyImmediate). In every version it accepts the <see cref="SettingEffects"/>, which it applies later.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ApplyCost
{
    /// <summary>Parts of the v1alpha1 document that take effect without a reboot up to Talos 1.13.</summary>
    public static IReadOnlyCollection<string> LivePaths { get; } =
        new HashSet<string>(StringComparer.Ordinal)
        {
            "debug",
            "cluster",
            "machine.ca",
            "machine.acceptedCAs",
            "machine.time",
            "machine.certSANs",
            "machine.install",
            "machine.network",
            "machine.sysfs",
            "machine.sysctls",
            "machine.logging",
            "machine.controlPlane",
            "machine.kubelet",
            "machine.kernel",
            "machine.registries",
            "machine.pods",
            "machine.seccompProfiles",
            "machine.nodeAnnotations",
            "machine.nodeLabels",
            "machine.nodeTaints",
            "machine.features.kubernetesTalosAPIAccess",
            "machine.features.kubePrism",
            "machine.features.hostDNS",
            "machine.features.imageCache",
            "machine.features.nodeAddressSortAlgorithm",
        };

    /// <summary>Parts of the v1alpha1 document that Talos accepts at any time but reads only at boot.</summary>
    public static IReadOnlyCollection<string> BootPaths { get; } =
    [
        .. from setting in SettingEffects.All
        where setting.Effect == TakesEffect.AfterReboot && char.IsLower(setting.Path[0])
        select setting.Path,
    ];

    public static ActionCost Estimate(IEnumerable<ConfigChange> changes, ReleaseVersion? talos) =>
        changes.Any(change => NeedsReboot(change, talos)) ? ActionCost.Reboot : ActionCost.Live;

    internal static bool NeedsReboot(ConfigChange change, ReleaseVersion? talos)
    {
        var reboots = talos is null || !talos.IsAtLeast(1, 14);
        return reboots && (IsRefusedLive(change) || IsRegistryAuth(change)) || IsReadAtBoot(change);
    }

    /// <summary>True for a setting that is read at boot, also if it comes or goes together with its map or its document.</summary>
    internal static bool IsReadAtBoot(PlannedChange setting)
    {
        // A system volume exists without its document. Any other volume is created and removed with its document.
        var change = setting.Shown;
        var isWholeObject = change.Path.Length == 0 && change.DocumentKind != "VolumeConfig";
        return !isWholeObject && !change.IsMoved && !IsNewModule(change) && SettingEffects.Find(setting.Path) == TakesEffect.AfterReboot;
    }

    /// <summary>Up to Talos 1.13. Documents other than v1alpha1 are always accepted.</summary>
    private static bool IsRefusedLive(ConfigChange change) =>
        change.IsInLegacyDocument && !LivePaths.Any(path => ConfigPaths.IsBelow(change.Path, path));

    /// <summary>Up to Talos 1.13 containerd reads registry credentials only when it starts; from 1.14 on Talos restarts it.</summary>
    private static bool IsRegistryAuth(ConfigChange change) =>
        change.DocumentKind == "RegistryAuthConfig"
        || (
            change.IsInLegacyDocument
            && ConfigPaths.IsBelow(change.Path, "machine.registries.config")
            && $"{change.Path}.".Contains(".auth.", StringComparison.Ordinal)
        );

    private static bool IsReadAtBoot(ConfigChange change)
    {
        var path = change.IsInLegacyDocument ? change.Path : $"{change.DocumentKind}.{change.Path}";
        return !IsNewModule(change) && SettingEffects.Find(path) == TakesEffect.AfterReboot;
    }

    /// <summary>Modules are loaded at once; they are never unloaded, nor loaded again with other parameters.</summary>
    private static bool IsNewModule(ConfigChange change) =>
        change.Kind == ChangeKind.Added
        && (
            change is { DocumentKind: "KernelModuleConfig", DocumentName: not null }
                ? change.Path.Length == 0
                : ConfigPaths.IsBelow(change.Path, "machine.kernel")
        );
}

/// <summary>Dotted paths inside a document, as <see cref="MachineConfig.ConfigChange.Path"/> has them.</summary>
internal static class ConfigPaths
{
    /// <summary>True for the root itself and for what lies in it.</summary>
    public static bool IsBelow(string path, string root) =>
        path.StartsWith(root, StringComparison.Ordinal) && (path.Length == root.Length || path[root.Length] is '.' or '[');
}
