using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Nodes;

/// <summary>Named flags for the behavior that differs between the simulated Talos releases.</summary>
internal sealed class TalosTraits(ReleaseVersion version)
{
    public ReleaseVersion Version => version;

    /// <summary>
    /// From 1.13, maintenance mode serves the regular API and gives every client the reader role (Talos commit b7d70cf62).
    /// </summary>
    public bool MaintenanceIsReader { get; } = version.IsAtLeast(1, 13);

    /// <summary>From 1.13, Talos has LifecycleService and ImageService, and no longer has GenerateConfiguration.</summary>
    public bool HasLifecycleService { get; } = version.IsAtLeast(1, 13);

    /// <summary>
    /// From 1.14, applying a config never reboots, and the boot continues after the first config (Talos commit 995bc30d5).
    /// </summary>
    public bool AppliesWithoutReboot { get; } = version.IsAtLeast(1, 14);

    /// <summary>From 1.14, firewall rules without a default action do not apply to established connections.</summary>
    public bool KeepsEstablishedConnections { get; } = version.IsAtLeast(1, 14);

    /// <summary>From 1.14, udev assembles the RAID arrays that it finds, and MDService can remove them.</summary>
    public bool AssemblesArrays { get; } = version.IsAtLeast(1, 14);

    /// <summary>
    /// Returns true for a known Talos minor version or the next one. The next one behaves like the newest known version, as Slipway also
    /// assumes.
    /// </summary>
    public static bool IsRehearsed(ReleaseVersion version) =>
        VersionTable.Known.Talos.Find(version) is not null || VersionTable.Known.Talos.IsNext(version);
}
