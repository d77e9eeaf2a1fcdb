namespace Slipway.Talos.Api;

/// <summary>Options of a reset. User disks are not wiped.</summary>
public sealed record ResetOptions
{
    /// <summary>
    /// Leave etcd and drain the node first. Hangs if either is unhealthy, so use false for the last or a broken control plane.
    /// </summary>
    public required bool Graceful { get; init; }

    /// <summary>Reboot after the reset; false powers off.</summary>
    public required bool Reboot { get; init; }

    /// <summary>
    /// Labels of the partitions to wipe. <c>STATE</c> and <c>EPHEMERAL</c> remove config and data but keep Talos installed; an empty list
    /// wipes the whole system disk.
    /// </summary>
    public required IReadOnlyList<string> Partitions { get; init; }
}
