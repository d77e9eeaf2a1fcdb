namespace Slipway.Core.Configs;

/// <summary>When a setting that Talos has accepted takes effect on a running node.</summary>
internal enum TakesEffect
{
    /// <summary>Talos reads the setting only at boot, so 'up' reboots the node.</summary>
    AfterReboot,

    /// <summary>Talos uses the setting only when it creates a system volume.</summary>
    AfterWipe,

    /// <summary>Talos uses the setting only when it creates a volume on a data disk, which a reprovision keeps.</summary>
    ForNewVolumes,

    /// <summary>Like <see cref="ForNewVolumes"/>, but an existing volume with a different file system is not mounted.</summary>
    ForNewFileSystems,

    /// <summary>Talos creates the objects of a manifest, and never updates or deletes them.</summary>
    ForNewObjects,

    ForNewPods,
}

/// <summary>
/// Lists the settings that Talos accepts immediately but applies later; all others take effect at once. The cited files are under
/// internal/app/machined/pkg in Talos 1.13 and 1.14. Harmful changes are not listed here, because they are refused.
/// </summary>
internal static class SettingEffects
{
    private static readonly string[] s_lists =
    [
        "cluster.inlineManifests",
        "cluster.extraManifests",
        "cluster.externalCloudProvider.manifests",
        "machine.seccompProfiles",
    ];

    /// <summary>
    /// The settings, each with the time at which it takes effect. A path starts with the kind of its document, except in the v1alpha1
    /// document.
    /// </summary>
    public static IReadOnlyList<(string Path, TakesEffect Effect)> All { get; } =
    [
        // runtime/v1alpha1/v1alpha1_sequencer_tasks.go
        ("machine.files", TakesEffect.AfterReboot),
        ("machine.env", TakesEffect.AfterReboot),
        ("EnvironmentConfig", TakesEffect.AfterReboot),
        ("VolumeConfig.mount", TakesEffect.AfterReboot),
        // system/services/etcd.go, PreFunc
        ("cluster.etcd", TakesEffect.AfterReboot),
        // system/services/cri.go: the container runtime waits for sandboxd, which only a boot starts.
        ("SecurityProfileConfig", TakesEffect.AfterReboot),
        // controllers/cri/service.go: containerd is not restarted for new certificates.
        ("TrustedRootsConfig", TakesEffect.AfterReboot),
        // controllers/runtime/kernel_module_spec.go: a module is never unloaded, or loaded again with other parameters.
        ("machine.kernel.modules", TakesEffect.AfterReboot),
        ("KernelModuleConfig", TakesEffect.AfterReboot),
        // controllers/block/internal/volumes/encrypt.go: keys are synchronized when a volume is opened.
        ("machine.systemDiskEncryption", TakesEffect.AfterReboot),
        ("VolumeConfig.encryption", TakesEffect.AfterReboot),
        ("UserVolumeConfig.encryption", TakesEffect.AfterReboot),
        ("RawVolumeConfig.encryption", TakesEffect.AfterReboot),
        ("SwapVolumeConfig.encryption", TakesEffect.AfterReboot),
        // controllers/block/mount.go, handleDiskMountOperation: a mounted volume keeps its mount point and options.
        ("machine.disks", TakesEffect.AfterReboot),
        ("machine.features.diskQuotaSupport", TakesEffect.AfterReboot),
        ("UserVolumeConfig.filesystem.projectQuotaSupport", TakesEffect.AfterReboot),
        // controllers/block/volume_manager.go, processVolumeConfig: a volume that is ready is not located again.
        ("ExistingVolumeConfig.discovery", TakesEffect.AfterReboot),
        // controllers/block/internal/volumes/locate.go and grow.go
        ("VolumeConfig.provisioning", TakesEffect.AfterWipe),
        ("UserVolumeConfig.provisioning.maxSize", TakesEffect.ForNewVolumes),
        ("UserVolumeConfig.provisioning.grow", TakesEffect.ForNewVolumes),
        ("RawVolumeConfig.provisioning.maxSize", TakesEffect.ForNewVolumes),
        ("RawVolumeConfig.provisioning.grow", TakesEffect.ForNewVolumes),
        ("SwapVolumeConfig.provisioning.maxSize", TakesEffect.ForNewVolumes),
        ("SwapVolumeConfig.provisioning.grow", TakesEffect.ForNewVolumes),
        // controllers/block/internal/volumes/format.go
        ("UserVolumeConfig.filesystem.type", TakesEffect.ForNewFileSystems),
        // controllers/k8s/manifest_apply.go
        ("cluster.inlineManifests", TakesEffect.ForNewObjects),
        ("cluster.extraManifests", TakesEffect.ForNewObjects),
        ("cluster.externalCloudProvider.manifests", TakesEffect.ForNewObjects),
        ("cluster.coreDNS", TakesEffect.ForNewObjects),
        ("KubeInlineManifestConfig", TakesEffect.ForNewObjects),
        ("KubeExternalManifestConfig", TakesEffect.ForNewObjects),
        ("KubeCoreDNSConfig", TakesEffect.ForNewObjects),
        // controllers/k8s/kubelet_spec.go, controllers/cri/seccomp_profile_file.go and service.go
        ("machine.kubelet.clusterDNS", TakesEffect.ForNewPods),
        ("machine.kubelet.defaultRuntimeSeccompProfileEnabled", TakesEffect.ForNewPods),
        ("machine.seccompProfiles", TakesEffect.ForNewPods),
        ("machine.baseRuntimeSpecOverrides", TakesEffect.ForNewPods),
        ("KubeletConfig.clusterDNS", TakesEffect.ForNewPods),
        ("KubeletConfig.defaultRuntimeSeccompProfileEnabled", TakesEffect.ForNewPods),
        ("CRIBaseRuntimeSpecConfig", TakesEffect.ForNewPods),
    ];

    /// <summary>Returns null for a setting that takes effect now.</summary>
    public static TakesEffect? Find(string path) =>
        All.Where(setting => ConfigPaths.IsBelow(path, setting.Path)).Select(setting => (TakesEffect?)setting.Effect).FirstOrDefault();

    /// <summary>Describes the changes that do not affect a running node's existing volumes, objects or pods, even with a reboot.</summary>
    public static IEnumerable<string> Describe(string node, IEnumerable<PlannedChange> changes) =>
        changes.Where(change => !change.Shown.IsMoved).Select(change => Describe(node, change)).OfType<string>().Distinct();

    private static string? Describe(string node, PlannedChange change)
    {
        var volume = change.Shown.DocumentName;
        return Find(change.Path) switch
        {
            TakesEffect.AfterWipe => $"{volume} keeps its size and its disk until a wipe, such as by 'slipway reprovision {node}'; "
                + "only a larger size may take effect earlier, at the next boot",
            _ when IsPartOfNewItem(change) => null,
            TakesEffect.ForNewVolumes => $"the volume {volume} keeps its size; with grow: true, it grows at the next boot",
            TakesEffect.ForNewFileSystems =>
                $"if the volume {volume} exists, it keeps its file system, and the next boot does not mount it",
            TakesEffect.ForNewObjects => "Talos only creates the objects of a manifest; change or delete existing objects with kubectl",
            TakesEffect.ForNewPods => $"running pods keep their previous {change.Path.Split('[')[0]} until they are restarted",
            _ => null,
        };
    }

    /// <summary>True for a setting of a new document or a new item of a list, from which nothing was created yet.</summary>
    private static bool IsPartOfNewItem(PlannedChange change) =>
        change.Before is null && (change.Shown.Path.Length == 0 || s_lists.Any(list => ConfigPaths.IsBelow(change.Path, list)));
}
