using System.Net;
using Slipway.Agent.Configuration;

namespace Slipway.Agent.Stake;

/// <summary>The addresses in the cluster's gossip and their stake, from one valid response.</summary>
internal sealed record StakeTable
{
    /// <summary>The capacity of the filter's peer table. Mainnet has about 6,000 entries.</summary>
    public const int MaxEntries = 100_000;

    public static StakeTable Empty { get; } =
        new()
        {
            TakenAt = DateTimeOffset.UnixEpoch,
            Source = "",
            Stakes = [],
        };

    /// <summary>When the table was read. For display only, because the wall clock may have been wrong then or be wrong now.</summary>
    public required DateTimeOffset TakenAt { get; init; }

    /// <summary>The display name of the table's source.</summary>
    public required string Source { get; init; }

    /// <summary>One entry per address, with the total stake of all identities at that address, in descending order of stake.</summary>
    public required IReadOnlyList<StakedAddress> Stakes { get; init; }

    /// <summary>
    /// True if a live source confirmed the table recently, so that an unlisted address can be treated as an unknown sender.
    /// </summary>
    public bool IsCurrent { get; init; }

    /// <summary>The number of entries that were skipped for an invalid key, address or amount.</summary>
    public int Odd { get; init; }

    /// <summary>The number of addresses with stake.</summary>
    public int Staked => Stakes.Count(address => address.Lamports > 0);

    /// <param name="lamports">The stake of each address, as stored in files.</param>
    /// <exception cref="FormatException">An entry is invalid, or there are too many.</exception>
    public static IReadOnlyList<StakedAddress> Parse(Dictionary<string, ulong> lamports)
    {
        if (lamports.Count > MaxEntries)
        {
            throw new FormatException($"there are more than {MaxEntries} entries");
        }

        var stakes = new Dictionary<StakedAddress, ulong>(lamports.Count);
        foreach (var (name, stake) in lamports)
        {
            if (!Addresses.TryParse(name, out var address) || !Addresses.IsSource(address))
            {
                throw new FormatException($"\"{name[..Math.Min(name.Length, 64)]}\" is no address of a node");
            }

            if (!stakes.TryAdd(StakedAddress.Create(address, 0), stake))
            {
                throw new FormatException($"{name} stands there twice");
            }
        }

        return Sorted(stakes.Select(stake => stake.Key with { Lamports = stake.Value }));
    }

    /// <summary>Sorts by descending stake, then by address, so that the same cluster always produces the same table.</summary>
    public static IReadOnlyList<StakedAddress> Sorted(IEnumerable<StakedAddress> addresses)
    {
        StakedAddress[] sorted = [.. addresses];
        Array.Sort(sorted, (one, other) => (other.Lamports, one.High, one.Low).CompareTo((one.Lamports, other.High, other.Low)));
        return sorted;
    }

    /// <summary>Whether the table contains any of the addresses.</summary>
    public bool Has(IReadOnlyList<IPAddress> addresses)
    {
        var wanted = addresses.Select(address => StakedAddress.Create(address, 0)).ToHashSet();
        return wanted.Count > 0 && Stakes.Any(entry => wanted.Contains(entry with { Lamports = 0 }));
    }

    /// <summary>
    /// Whether the stake that both tables have at the same addresses is at least half of each table's total. Using both totals detects a
    /// response that omits existing staked nodes as well as one that adds a few huge stakes.
    /// </summary>
    public bool SharesMostStakeWith(StakeTable other)
    {
        var here = Stakes.ToDictionary(entry => entry with { Lamports = 0 }, entry => entry.Lamports);
        var shared = Sum(other.Stakes.Select(entry => Math.Min(entry.Lamports, here.GetValueOrDefault(entry with { Lamports = 0 }))));
        return shared * 2 >= UInt128.Max(Sum(Stakes.Select(entry => entry.Lamports)), Sum(other.Stakes.Select(entry => entry.Lamports)));
    }

    /// <summary>
    /// Returns a copy that includes the other table's addresses as known peers without stake, up to the table's capacity.
    /// </summary>
    public StakeTable WithKnown(StakeTable other)
    {
        var here = Stakes.Select(entry => entry with { Lamports = 0 }).ToHashSet();
        var added = other.Stakes.Select(entry => entry with { Lamports = 0 }).Where(entry => !here.Contains(entry));
        return this with { Stakes = Sorted(Stakes.Concat(added.Take(MaxEntries - Stakes.Count))) };
    }

    /// <summary>Sums in 128 bits, because 100,000 bogus entries could overflow a ulong.</summary>
    private static UInt128 Sum(IEnumerable<ulong> lamports) => lamports.Aggregate(UInt128.Zero, (sum, stake) => sum + stake);
}
