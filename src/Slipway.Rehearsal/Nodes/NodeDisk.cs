using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Nodes;

/// <summary>Node state that survives a power cut.</summary>
internal sealed record NodeDisk
{
    /// <summary>The disk that Talos was installed on; null when Talos runs from a network boot or a USB stick.</summary>
    public DiskHardware? System { get; init; }

    public string? Image { get; init; }

    /// <summary>The extra kernel arguments that the installer wrote to the boot entry, without Talos' default arguments.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Names of the extensions in the image; null for a custom image whose extensions are unknown.</summary>
    public IReadOnlyList<string>? Extensions { get; init; }

    /// <summary>The packet filter's version in the image; null means the version of this Slipway build.</summary>
    public ReleaseVersion? Filter { get; init; }

    /// <summary>systemd-boot's entry for the image.</summary>
    public string? Entry { get; init; }

    /// <summary>True if an upgrade wrote the image and it has not booted yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>The installed version; null as long as nothing is installed.</summary>
    public ReleaseVersion? Talos { get; init; }

    /// <summary>Contents of the other boot entry, for a rollback.</summary>
    public NodeDisk? Previous { get; init; }

    /// <summary>The config on the STATE partition. Holds secrets.</summary>
    public string? Config { get; init; }

    /// <summary>
    /// True if the node has etcd data, which is stored on the ETCD partition if the config defines one, and otherwise on EPHEMERAL.
    /// </summary>
    public bool EtcdData => Etcd is not null;

    /// <summary>
    /// The etcd cluster that the data belongs to. A restarted member rejoins that cluster even if another was bootstrapped meanwhile.
    /// </summary>
    public EtcdState? Etcd { get; init; }

    /// <summary>The content of /var/lib/etcd.snapshot, which is uploaded for a recovery and deleted afterwards.</summary>
    public byte[]? EtcdSnapshot { get; init; }

    public IReadOnlyDictionary<uint, string> Meta { get; init; } = new Dictionary<uint, string>();

    /// <summary>
    /// True if Talos considers itself installed. Talos only checks for a META partition (Talos: v1alpha1_state.go, Installed).
    /// </summary>
    public bool IsInstalled => System is not null;

    /// <summary>True if the disk has Talos' partitions but no bootable image.</summary>
    public bool IsHalfInstalled => IsInstalled && Image is null;
}
