using System.ComponentModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Decides whether a config change needs a reboot. Up to 1.13, Talos refuses to change some fields live (v1alpha1_runtime.go,
/// CanApplyImmediate). Every version accepts the settings in <see cref="SettingEffects"/> but applies them later.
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

    public static ActionCost Estimate(IEnumerable<ConfigChange> changes, ReleaseVersion? talos) =>
        changes.Any(change => NeedsReboot(change, talos)) ? ActionCost.Reboot : ActionCost.Live;

    internal static bool NeedsReboot(ConfigChange change, ReleaseVersion? talos)
    {
        var reboots = talos is null || !talos.IsAtLeast(1, 14);
        return reboots && (IsRefusedLive(change) || IsRegistryAuth(change)) || IsReadAtBoot(change);
    }

    /// <summary>
    /// True for a setting that Talos reads only at boot, even if it is added or removed as part of a whole map or document.
    /// </summary>
    internal static bool IsReadAtBoot(PlannedChange setting)
    {
        // Adding or removing a whole document creates or removes its volume at once. The exception is VolumeConfig, because a system volume
        // exists even without that document.
        var change = setting.Shown;
        var isWholeObject = change.Path.Length == 0 && change.DocumentKind != "VolumeConfig";
        return !isWholeObject && !change.IsMoved && !IsNewModule(change) && SettingEffects.Find(setting.Path) == TakesEffect.AfterReboot;
    }

    /// <summary>
    /// True if Talos up to 1.13 refuses to apply the change without a reboot. Documents other than v1alpha1 are always accepted.
    /// </summary>
    private static bool IsRefusedLive(ConfigChange change) =>
        change.IsInLegacyDocument && !LivePaths.Any(path => ConfigPaths.IsBelow(change.Path, path));

    /// <summary>
    /// True if the change affects registry credentials. Up to Talos 1.13, containerd reads them only when it starts; from 1.14 on, Talos
    /// restarts containerd.
    /// </summary>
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

    /// <summary>
    /// True if the change adds a kernel module. Talos loads new modules immediately, but never unloads a module or reloads it with other
    /// parameters.
    /// </summary>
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
    /// <summary>True if the path is the root or one of its descendants.</summary>
    public static bool IsBelow(string path, string root) =>
        path.StartsWith(root, StringComparison.Ordinal) && (path.Length == root.Length || path[root.Length] is '.' or '[');
}
