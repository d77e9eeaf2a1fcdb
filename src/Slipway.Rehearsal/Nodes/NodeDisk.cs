using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Nodes;

/// <summary>Node state that survives a power cut.</summary>
internal sealed record NodeDisk
{
    /// <summary>The disk that Talos was installed on; null when it runs from the network or a stick.</summary>
    public DiskHardware? System { get; init; }

    public string? Image { get; init; }

    /// <summary>Kernel arguments beside Talos' own in the boot entry, as the installer wrote it.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Names of the extensions in the image; null when it is from elsewhere and nobody said.</summary>
    public IReadOnlyList<string>? Extensions { get; init; }

    /// <summary>Version of the filter in the image; null for that of this Slipway.</summary>
    public ReleaseVersion? Filter { get; init; }

    /// <summary>systemd-boot's entry for the image.</summary>
    public string? Entry { get; init; }

    /// <summary>Written by an upgrade, and not booted yet.</summary>
    public bool IsNew { get; init; }

    /// <summary>The installed version; null as long as nothing is installed.</summary>
    public ReleaseVersion? Talos { get; init; }

    /// <summary>Contents of the other boot entry, for a rollback.</summary>
    public NodeDisk? Previous { get; init; }

    /// <summary>The config on the STATE partition. Holds secrets.</summary>
    public string? Config { get; init; }

    /// <summary>Whether there is etcd data: on the partition ETCD where the config has one, else on EPHEMERAL.</summary>
    public bool EtcdData => Etcd is not null;

    /// <summary>Whose data these are: a member that was away goes back to its own cluster, though another was started since.</summary>
    public EtcdState? Etcd { get; init; }

    /// <summary>/var/lib/etcd.snapshot: sent for a recovery, and gone after it.</summary>
    public byte[]? EtcdSnapshot { get; init; }

    public IReadOnlyDictionary<uint, string> Meta { get; init; } = new Dictionary<uint, string>();

    /// <summary>Talos' own view: it asks only whether a disk has META (Talos: v1alpha1_state.go, Installed).</summary>
    public bool IsInstalled => System is not null;

    /// <summary>The disk has Talos' partitions, and nothing that boots.</summary>
    public bool IsHalfInstalled => IsInstalled && Image is null;
}
