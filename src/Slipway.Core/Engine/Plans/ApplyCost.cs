using System.ComponentModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Whether a config change takes effect while the node runs. Up to 1.13 Talos refuses to change some fields live
/// (v1alpha1_runtime.go, CanApplyImmediate). In every version it accepts changes that it reads only when it boots or starts a service.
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

    /// <summary>
    /// Parts of the v1alpha1 document that Talos accepts at any time but reads only at boot: files by its boot sequence
    /// (v1alpha1_sequencer.go), etcd's settings when etcd starts (services/etcd.go, PreFunc), the others as its documentation says
    /// ("Changes which might need a reboot").
    /// </summary>
    public static IReadOnlyCollection<string> BootPaths { get; } =
    ["machine.files", "machine.env", "machine.systemDiskEncryption", "machine.kernel.modules", "cluster.etcd"];

    /// <summary>
    /// The same for documents. Without the reboot, SecurityProfileConfig would stop the container runtime at its next restart: it then
    /// waits for sandboxd, which only a boot starts (services/cri.go). containerd reads the trusted roots only when it starts, and Talos
    /// does not restart it for them (controllers/cri/service.go).
    /// </summary>
    private static readonly string[] s_bootDocuments =
    [
        "EnvironmentConfig",
        "KernelModuleConfig",
        "SecurityProfileConfig",
        "TrustedRootsConfig",
    ];

    /// <summary>
    /// Settings that no reboot applies, by their <see cref="PlannedChange.Path"/>. Talos sizes a volume only when it creates the partition
    /// (siderolabs/talos#9261), and never updates or deletes an object of a manifest (controllers/k8s/manifest_apply.go).
    /// </summary>
    private static readonly (string Path, LateEffect Effect)[] s_lateSettings =
    [
        ("VolumeConfig.provisioning", LateEffect.AfterWipe),
        ("cluster.inlineManifests", LateEffect.ForNewObjects),
        ("cluster.extraManifests", LateEffect.ForNewObjects),
        ("KubeInlineManifestConfig", LateEffect.ForNewObjects),
        ("KubeExternalManifestConfig", LateEffect.ForNewObjects),
    ];

    public static ActionCost Estimate(IEnumerable<ConfigChange> changes, ReleaseVersion? talos) =>
        changes.Any(change => NeedsReboot(change, talos)) ? ActionCost.Reboot : ActionCost.Live;

    internal static bool NeedsReboot(ConfigChange change, ReleaseVersion? talos)
    {
        var reboots = talos is null || !talos.IsAtLeast(1, 14);
        return reboots && (IsRefusedLive(change) || IsRegistryAuth(change)) || IsReadAtBoot(change);
    }

    /// <summary>Says which changes Talos accepts without applying them to what already exists on a running node.</summary>
    internal static IEnumerable<string> DescribeLateEffects(string node, IEnumerable<PlannedChange> changes)
    {
        var effects =
            from change in changes
            from setting in s_lateSettings
            where ConfigPaths.IsBelow(change.Path, setting.Path)
            where setting.Effect == LateEffect.AfterWipe || change.Before is not null
            select setting.Effect == LateEffect.AfterWipe
                ? $"{change.Shown.DocumentName} keeps its size and its disk until a wipe, such as by 'slipway reprovision {node}'"
                : "Talos only creates the objects of a manifest; change or delete existing objects with kubectl";
        return effects.Distinct();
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

    private static bool IsReadAtBoot(ConfigChange change) =>
        !IsNewModule(change)
        && (
            change.IsInLegacyDocument
                ? BootPaths.Any(path => ConfigPaths.IsBelow(change.Path, path))
                : s_bootDocuments.Contains(change.DocumentKind) || ConfigPaths.IsBelow(change.Path, "encryption")
        );

    /// <summary>Modules are loaded at once; they are never unloaded, nor loaded again with other parameters.</summary>
    private static bool IsNewModule(ConfigChange change) =>
        change.Kind == ChangeKind.Added
        && (
            change is { DocumentKind: "KernelModuleConfig", DocumentName: not null }
                ? change.Path.Length == 0
                : ConfigPaths.IsBelow(change.Path, "machine.kernel")
        );

    private enum LateEffect
    {
        AfterWipe,
        ForNewObjects,
    }
}

/// <summary>Dotted paths inside a document, as <see cref="MachineConfig.ConfigChange.Path"/> has them.</summary>
internal static class ConfigPaths
{
    /// <summary>True for the root itself and for what lies in it.</summary>
    public static bool IsBelow(string path, string root) =>
        path.StartsWith(root, StringComparison.Ordinal) && (path.Length == root.Length || path[root.Length] is '.' or '[');
}
