namespace Slipway.Core.Observing;

/// <summary>
/// Detects a machine that runs Talos from memory instead of from its disk. Talos considers itself installed if a disk has a META partition
/// (v1alpha1_state.go, Installed), which the installer creates before it writes the system. If the installer fails in between, it never
/// runs again: an ISO halts, and any other medium runs the node from memory.
/// </summary>
internal static class MemoryBoot
{
    public const string State = "runs from memory, not from its disk";

    /// <summary>
    /// The advice for erasing the disk from the boot medium. The maintenance mode API does not wipe a disk that has META.
    /// </summary>
    public const string EraseByMedium =
        "erase its system disk: choose 'Reset' in the ISO's boot menu, or boot once with talos.experimental.wipe=system added to the "
        + "kernel line of 'slipway boot-script'";

    /// <summary>The advice for a machine that may have halted. It then has no API, so only its console shows this.</summary>
    public const string IfHalted =
        "an ISO halts after a failed installer, with 'Talos is already installed' on the console; if the disk does not boot, "
        + EraseByMedium;

    /// <summary>Returns the evidence that a machine with Talos partitions has booted from another medium; null if there is none.</summary>
    public static string? FindSign(NodeObservation? seen)
    {
        if (
            seen
                is not {
                    Stage: NodeStage.Maintenance or NodeStage.Booting or NodeStage.Running,
                    Boot.Installing: false,
                    InstallFailure: null
                }
            || seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk) is not { } system
        )
        {
            return null;
        }

        if (seen.Boot.Cmdline?.Split(' ').FirstOrDefault(IsOfMedium) is { } argument)
        {
            return $"its kernel has {argument.Split('=')[0]}=, which only a boot medium sets";
        }

        // A disk with an EFI but no BOOT partition is laid out for systemd-boot, not GRUB. A system booted from it reports Uki even after a
        // kexec, because Talos derives Uki from an EFI variable that the installer writes last (controllers/runtime/security_state.go).
        var labels = system.Content?.Split(", ") ?? [];
        return labels.Contains("EFI") && !labels.Contains("BOOT") && seen.Boot.Uki == false
            ? $"{system.Device} is partitioned for systemd-boot, but the EFI variable LoaderEntryDefault names no entry of Talos "
                + "(clear it, if it is left from another system)"
            : null;
    }

    /// <summary>
    /// Returns the recovery steps. An empty EFI partition cannot be distinguished from a wrong boot order, so the non-destructive step
    /// comes first.
    /// </summary>
    public static string DescribeWayOn(NodeObservation seen, string address)
    {
        var erase = seen switch
        {
            { Mode: NodeMode.Maintenance } => EraseByMedium,
            { Ready: true } or { EtcdMemberId: not null } => $"run 'slipway node reset {seen.Name}', and {EraseByMedium}",
            _ => "erase its system disk: run 'slipway talosconfig', then 'talosctl --talosconfig talosconfig "
                + $"-e {address} -n {address} reset --wipe-mode system-disk --graceful=false --reboot --wait=false'",
        };
        return $"let the firmware boot {seen.Name} from its disk. If that fails, the disk is half installed; {erase}. Boot the medium "
            + $"again, and run 'slipway up --trust-fingerprint {seen.Name}=FINGERPRINT' with the new one from its console";
    }

    /// <summary>
    /// True for a kernel argument that only a boot medium sets: iPXE and 'boot-script' set initrd, and every ISO sets
    /// talos.halt_if_installed (Talos: pkg/imager/imager.go).
    /// </summary>
    private static bool IsOfMedium(string argument) =>
        argument.StartsWith("initrd=", StringComparison.Ordinal) || argument == "talos.halt_if_installed=1";
}
