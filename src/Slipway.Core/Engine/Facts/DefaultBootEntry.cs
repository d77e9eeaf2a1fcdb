namespace Slipway.Core.Observing;

/// <summary>
/// Finds nodes whose next boot would start a different system than the running one. A choice in the boot menu lasts for one boot, so an
/// image that does not boot stays the default. The next upgrade would then keep the broken image and overwrite the working system.
/// </summary>
internal static class DefaultBootEntry
{
    /// <summary>
    /// Returns the default boot entry if a recorded upgrade wrote it but the node runs the system from before that upgrade; otherwise null.
    /// </summary>
    public static string? FindOther(NodeObservation? seen, LocalObservation local) =>
        FindReported(seen) is { } next && LastUpgrade.Find(seen, local) is { } last && RunsPreviousEntry(last) ? next : null;

    /// <summary>
    /// Returns the default entry if it has another Talos version and no recorded upgrade explains it; else null. The EFI variable may be
    /// left over from an earlier installation, and Talos ignores it if the entry's file is missing (bootloader/sdboot, ProbeWithCallback).
    /// </summary>
    public static string? FindUnexplained(NodeObservation? seen, LocalObservation local) =>
        FindReported(seen) is { } next && !HasVersion(next, seen!.Talos!) && FindOther(seen, local) is null ? next : null;

    /// <summary>
    /// Describes what a reboot would start if the node's default boot entry is not the running system; otherwise returns nothing.
    /// </summary>
    public static IEnumerable<string> DescribeReboot(NodeObservation? seen, LocalObservation local)
    {
        if (FindOther(seen, local) is { } entry)
        {
            yield return $"boots {entry}, which is not the running system and may not start; "
                + $"to keep the running system, first run 'slipway rollback --boot {seen!.Name}'";
        }
        else if (FindUnexplained(seen, local) is { } unexplained)
        {
            yield return $"boots {unexplained} instead of the running system, if the disk has that default entry";
        }
    }

    private static string? FindReported(NodeObservation? seen)
    {
        if (seen is not { Mode: NodeMode.Configured, Talos: { } talos, Boot: { Entry: { } booted, DefaultEntry: { } next } })
        {
            return null;
        }

        // After a kexec, Talos may still report the entry that the firmware booted (controllers/runtime/booted_entry.go).
        var isOutdated = !HasVersion(booted, talos);
        return isOutdated || next.Equals(booted, StringComparison.OrdinalIgnoreCase) ? null : next;
    }

    private static bool RunsPreviousEntry(LastUpgrade last) =>
        last.Progress is UpgradeProgress.AwaitsReboot or UpgradeProgress.RunsFormer
        && string.Equals(last.Seen.Boot!.Entry, last.Mark.Former.Entry, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// True if the boot entry is for this Talos version. Entries have names such as <c>Talos-v1.13.9.efi</c> and
    /// <c>Talos-v1.13.9~1.efi</c>.
    /// </summary>
    private static bool HasVersion(string entry, ReleaseVersion talos) =>
        entry.Equals($"Talos-{talos}.efi", StringComparison.OrdinalIgnoreCase)
        || entry.StartsWith($"Talos-{talos}~", StringComparison.OrdinalIgnoreCase);
}
