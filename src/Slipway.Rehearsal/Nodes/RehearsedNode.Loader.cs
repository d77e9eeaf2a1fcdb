namespace Slipway.Rehearsal.Nodes;

/// <content>Selects the system to boot: one of the disk's two boot entries, or the boot medium.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>The entry that Talos reads from systemd-boot's variables (Talos: controllers/runtime/booted_entry.go).</summary>
    public string? BootedEntry { get; private set; }

    /// <summary>
    /// The value of systemd-boot's variable LoaderEntryDefault, which the installer and a rollback set. Null on a BIOS machine.
    /// </summary>
    public string? DefaultEntry => Info.Hardware.Bios ? null : _disk.Entry;

    private void LoadSystem(bool isKexec)
    {
        var keepsEntry = isKexec && Booted.Image is not null && Has(Misconfiguration.StaleBootEntry);
        Booted = BootDisk() ?? LoadMedium();
        var useKernelNames = NodeFiles.Cmdline(this).Split(' ').Contains("net.ifnames=0");
        Info = Info with { Hardware = Info.Hardware.RenameNics(useKernelNames) };
        if (!keepsEntry && !Info.Hardware.Bios)
        {
            BootedEntry = Booted.Entry;
        }
    }

    /// <summary>Returns the system on the boot medium. An ISO has its own systemd-boot, and therefore a boot entry.</summary>
    private NodeDisk LoadMedium()
    {
        NodeDisk plain = Has(Misconfiguration.BootsFromIso)
            ? new() { Arguments = ["talos.halt_if_installed=1"], Entry = EntryFor(Info.Talos, null) }
            : new() { Arguments = ["initrd=initramfs-amd64.xz"] };
        return Info.Hardware.Medium is var (platform, schematic)
            ? plain with
            {
                Arguments = [$"talos.platform={platform}", .. plain.Arguments, .. schematic.KernelArguments],
                Extensions = [.. schematic.Extensions.Select(extension => extension.Split('/')[^1])],
            }
            : plain;
    }

    /// <summary>
    /// Selects the boot entry on the disk. If a new image fails to start, Talos reboots into the previous entry (Talos: bootloader,
    /// Revert).
    /// </summary>
    /// <returns>Null if the disk has no system.</returns>
    private NodeDisk? BootDisk()
    {
        if (_disk is { IsNew: true, Previous: { } chosen } && Has(Misconfiguration.NewImageHangs))
        {
            Write(LedgerKind.Fault, $"{_disk.Entry} hangs; {chosen.Entry} is chosen in the boot menu");
            return chosen;
        }

        if (_disk is { IsNew: true, Previous: { } former } && Has(Misconfiguration.NewImageDoesNotBoot))
        {
            Write(LedgerKind.Fault, $"{_disk.Entry} does not boot; {former.Entry} does");
            _disk = _disk with
            {
                Image = former.Image,
                Entry = former.Entry,
                Talos = former.Talos,
                Arguments = former.Arguments,
                Extensions = former.Extensions,
                Filter = former.Filter,
                Previous = null,
            };
        }

        _disk = _disk with { IsNew = false };
        return _disk.Image is null ? null : _disk;
    }

    private string? FindReasonToHalt() =>
        _disk.IsHalfInstalled && Has(Misconfiguration.BootsFromIso) ? "the ISO halts, because a disk has META" : null;
}
