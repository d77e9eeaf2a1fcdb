using System.Net;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal;

/// <summary>
/// The identity, address and hardware of one rehearsal machine, as an operator would read them from its asset label and console.
/// </summary>
public sealed record RehearsedMachine
{
    public required string Name { get; init; }

    /// <summary>Address of the Talos API, on port 50000.</summary>
    public required IPAddress Address { get; init; }

    /// <inheritdoc cref="Nodes.MachineInfo.Static"/>
    internal IPAddress? Static { get; init; }

    public required NodeRole Role { get; init; }

    public required ReleaseVersion Talos { get; init; }

    /// <summary>The SMBIOS UUID on the machine's label. With the "wrong UUID" fault, the machine reports a different UUID.</summary>
    public required string Uuid { get; init; }

    public required string Serial { get; init; }

    /// <summary>Permanent MAC of the first link.</summary>
    public required string Mac { get; init; }

    /// <summary>Name of the first link.</summary>
    public required string LinkName { get; init; }

    /// <summary>All NICs of the machine, in order.</summary>
    public required IReadOnlyList<(string Name, string Mac, string Pci)> Links { get; init; }

    /// <summary>Serial number of the disk that is meant for the system.</summary>
    public required string DiskSerial { get; init; }

    /// <summary>The device path of the system disk, used if the disk has no serial number.</summary>
    internal string? DiskPath { get; init; }

    /// <summary>Serial numbers of the other disks.</summary>
    public required IReadOnlyList<string> DataDiskSerials { get; init; }

    /// <inheritdoc cref="Hardware.NodeHardware.NicFirmware"/>
    internal string? NicFirmware { get; init; }

    /// <inheritdoc cref="Hardware.NodeHardware.SecureBoot"/>
    internal bool SecureBoot { get; init; }

    /// <summary>The fingerprint currently on the console; null when the node is not in maintenance.</summary>
    public string? MaintenanceFingerprint { get; init; }
}
