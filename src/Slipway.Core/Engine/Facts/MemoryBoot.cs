namespace Slipway.Core.Observing;

/// <summary>
/// A machine is installed when it boots from its disk. Talos asks only whether a disk has META (v1alpha1_state.go, Installed), which an
/// installer makes before it writes the system. After a failure in between, no installer runs again: an ISO halts, and any other medium
/// runs the node from memory.
/// </summary>
internal static class MemoryBoot
{
    public const string State = "runs from memory, not from its disk";

    /// <summary>The API of maintenance mode wipes no disk that has META.</summary>
    public const string EraseByMedium =
        "erase its system disk: choose 'Reset' in the ISO's boot menu, or boot once with talos.experimental.wipe=system added to the "
        + "kernel line of 'slipway boot-script'";

    /// <summary>A halted machine has no API, so only its console tells.</summary>
    public const string IfHalted =
        "an ISO halts after a failed installer, with 'Talos is already installed' on the console; if the disk does not boot, "
        + EraseByMedium;

    /// <summary>Finds the sign that a machine with Talos' partitions has booted from another medium; null when it shows none.</summary>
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

        // GRUB has a partition BOOT. Talos sets Uki by the EFI variable that the installer writes last, so a kexec keeps it
        // (controllers/runtime/security_state.go).
        var labels = system.Content?.Split(", ") ?? [];
        return labels.Contains("EFI") && !labels.Contains("BOOT") && seen.Boot.Uki == false
            ? $"{system.Device} is partitioned for systemd-boot, but the EFI variable LoaderEntryDefault names no entry of Talos "
                + "(clear it, if it is left from another system)"
            : null;
    }

    /// <summary>Nothing tells an empty EFI partition from a wrong boot order, so the step that destroys nothing comes first.</summary>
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

    /// <summary>iPXE and 'boot-script' name their initramfs, and every ISO has the other (Talos: pkg/imager/imager.go).</summary>
    private static bool IsOfMedium(string argument) =>
        argument.StartsWith("initrd=", StringComparison.Ordinal) || argument == "talos.halt_if_installed=1";
}
