using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>
/// Calculates the memory limit of a validator's container. It is a hard limit, which includes the page cache of its disks.
/// </summary>
internal static class ValidatorMemory
{
    /// <summary>The limit for a machine with 256 GiB, used if the machine's memory is unknown.</summary>
    public const string Default = "230Gi";

    private const long MibPerGib = 1024;

    /// <summary>The minimum memory in MiB that is reserved for Talos, the kubelet and Cilium.</summary>
    private const long MinSystemMib = 2 * MibPerGib;

    private static readonly (string Unit, long Bytes)[] s_units =
    [
        ("Ti", 1L << 40),
        ("Gi", 1L << 30),
        ("Mi", 1L << 20),
        ("Ki", 1L << 10),
        ("T", 1_000_000_000_000),
        ("G", 1_000_000_000),
        ("M", 1_000_000),
        ("k", 1_000),
        ("", 1),
    ];

    /// <summary>
    /// Returns the limit for this machine, but keeps a current limit that is within 2%. Kernels report slightly different amounts of
    /// memory, which is not worth a restart.
    /// </summary>
    /// <param name="machineMib">The machine's memory in MiB; null if unknown.</param>
    /// <param name="present">The validator's current limit; null for a new validator.</param>
    public static string Follow(NodeSpec node, long? machineMib, string? present)
    {
        if (machineMib is not { } mib || Choose(node, mib) is not { } chosen)
        {
            return present ?? Default;
        }

        var isWithinTwoPercent = ToBytes(present) is { } bytes && Math.Abs(bytes - ToBytes(chosen)!.Value) < bytes / 50;
        return isWithinTwoPercent ? present! : chosen;
    }

    /// <returns>Null for anything but a whole number with one of Kubernetes' units.</returns>
    public static long? ToBytes(string? quantity)
    {
        var (unit, bytes) = s_units.First(known => (quantity ?? "").EndsWith(known.Unit, StringComparison.Ordinal));
        return
            long.TryParse(quantity?[..^unit.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            && count <= long.MaxValue / bytes
            ? count * bytes
            : null;
    }

    /// <summary>Normalizes a quantity for comparison, because the API server stores 1024Gi as 1Ti.</summary>
    public static string Canonical(string quantity)
    {
        if (ToBytes(quantity) is not { } bytes)
        {
            return quantity;
        }

        var (unit, size) = s_units.Where(known => bytes % known.Bytes == 0).MaxBy(known => known.Bytes);
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / size}{unit}");
    }

    /// <summary>
    /// Chooses a limit that leaves a tenth of the memory to the system and other pods. Huge pages are subtracted, because Kubernetes
    /// accounts for them separately.
    /// </summary>
    /// <param name="machineMib">The machine's total memory, including huge pages, from the capacity of its Node.</param>
    /// <returns>A Kubernetes quantity; null if less than 1 GiB is left.</returns>
    public static string? Choose(NodeSpec node, long machineMib)
    {
        var pages = node.Layout?.HugePages;
        var hugeMib = (2L * (pages?.Huge ?? 0)) + (MibPerGib * (pages?.Gigantic ?? 0));
        var gib = (machineMib - hugeMib - Math.Max(machineMib / 10, MinSystemMib)) / MibPerGib;
        return gib > 0 ? string.Create(CultureInfo.InvariantCulture, $"{gib}Gi") : null;
    }
}
