using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>
/// Estimates how much of the ledger disk a validator fills, and which ledger limit fits. The figures for shreds are from Agave's
/// ledger/src/blockstore/cleanup_service.rs.
/// </summary>
/// <param name="Option">The option that sets the limit.</param>
/// <param name="LedgerBytes">The size to which the ledger grows with the current limit.</param>
/// <param name="OtherBytes">The space for snapshots and accounts on the same disk.</param>
internal sealed record LedgerBudget(string Option, decimal LedgerBytes, decimal OtherBytes, decimal DiskBytes)
{
    public const decimal Gigabyte = 1_000_000_000;

    private const decimal DefaultLedgerBytes = 500 * Gigabyte;
    private const decimal MinLedgerBytes = 125 * Gigabyte;

    // Estimates: half of the disk sizes that Anza recommends, because a ledger with the default limit also fills half of its recommended
    // disk.
    private const decimal MainnetSnapshotBytes = 250 * Gigabyte;
    private const decimal MainnetAccountBytes = 500 * Gigabyte;

    private const decimal UsableShare = 0.9m;
    private const decimal LimitStep = 10_000_000;

    public bool Fits => LedgerBytes <= AvailableBytes;

    public bool FitsWithSmallestLimit => MinLedgerBytes <= AvailableBytes;

    /// <summary>The largest round limit that fits, but at least the minimum that Agave accepts.</summary>
    public string SuggestedArgument
    {
        get
        {
            var shreds = Math.Max(AvailableBytes, MinLedgerBytes) / GetBytesPerShred(Option);
            return string.Create(CultureInfo.InvariantCulture, $"{Option}={Math.Floor(shreds / LimitStep) * LimitStep:0}");
        }
    }

    public decimal AvailableBytes => (DiskBytes * UsableShare) - OtherBytes;

    /// <summary>Returns null if the limit or the size of the ledger disk is unknown.</summary>
    /// <param name="diskSizes">The bytes of each of the node's data disks, by volume name; null where the disk was not observed.</param>
    public static LedgerBudget? Estimate(ValidatorRequest request, PublicCluster? cluster, IReadOnlyDictionary<string, ulong?> diskSizes)
    {
        var options = AgaveOption.Parse(request.Arguments);
        var ledgerVolume = FindVolume(ValidatorVolumes.Ledger);
        if (ledgerVolume is null || diskSizes.GetValueOrDefault(ledgerVolume) is not { } diskBytes)
        {
            return null;
        }

        var limit = options.FirstOrDefault(option => option.Name is AgaveOption.LedgerSize or AgaveOption.BlockstoreSize);
        if (ReadLedgerBytes(limit) is not { } ledgerBytes)
        {
            return null;
        }

        var otherBytes = 0m;
        if (IsMainnet(cluster, options))
        {
            otherBytes += FindVolume("snapshots") == ledgerVolume ? MainnetSnapshotBytes : 0;
            otherBytes += FindVolume(ValidatorVolumes.Accounts) == ledgerVolume ? MainnetAccountBytes : 0;
        }

        return new LedgerBudget(limit?.Name ?? AgaveArguments.ChooseLimitOption(request), ledgerBytes, otherBytes, diskBytes);

        // Data without its own path or disk is stored with the ledger.
        string? FindVolume(string data)
        {
            if (options.FirstOrDefault(option => option.Name == $"--{data}") is { } path)
            {
                return diskSizes.Keys.FirstOrDefault(volume =>
                    $"{path.Value}/".StartsWith($"{ValidatorVolumes.Folder}/{volume}/", StringComparison.Ordinal)
                );
            }

            return data == ValidatorVolumes.Ledger || diskSizes.ContainsKey(data) ? data : FindVolume(ValidatorVolumes.Ledger);
        }
    }

    private static decimal? ReadLedgerBytes(AgaveOption? limit)
    {
        if (limit is null || limit.Values.Count == 0)
        {
            return DefaultLedgerBytes;
        }

        return ulong.TryParse(limit.Value, CultureInfo.InvariantCulture, out var shreds) ? shreds * GetBytesPerShred(limit.Name) : null;
    }

    /// <summary>
    /// Returns the disk space for each shred that the limit option counts. A shred takes 1,250 bytes. --limit-ledger-size counts only data
    /// shreds, and each comes with a coding shred, so it needs twice that.
    /// </summary>
    private static decimal GetBytesPerShred(string option) => option == AgaveOption.LedgerSize ? 2500 : 1250;

    /// <summary>
    /// True if the spec or the arguments select mainnet. A pasted start script identifies its cluster only by its arguments.
    /// </summary>
    private static bool IsMainnet(PublicCluster? cluster, IEnumerable<AgaveOption> options)
    {
        var mainnet = PublicCluster.Find("mainnet")!;
        return cluster == mainnet
            || options.Any(option => option.Value == mainnet.GenesisHash || mainnet.Entrypoints.Contains(option.Value));
    }
}
