using System.Net;
using Slipway.Agent.Configuration;
using Slipway.Xdp;

namespace Slipway.Agent.Stake;

/// <summary>Addresses in the cluster's gossip with their stake, from one good answer.</summary>
internal sealed record StakeTable
{
    /// <summary>The main cluster has some 6,000; the filter's table takes 100,000.</summary>
    public const int MaxEntries = 100_000;

    public static StakeTable Empty { get; } =
        new()
        {
            TakenAt = DateTimeOffset.UnixEpoch,
            Source = "",
            Stakes = [],
        };

    /// <summary>For people: the clock may have been wrong then, or be wrong now.</summary>
    public required DateTimeOffset TakenAt { get; init; }

    /// <summary>Where it comes from, for people.</summary>
    public required string Source { get; init; }

    /// <summary>Each address once, with the stake of all identities there together; the largest first.</summary>
    public required IReadOnlyList<StakedAddress> Stakes { get; init; }

    /// <summary>
    /// The node's own entry; null when no identity is known or gossip does not have it, and after the source was silent for too long.
    /// </summary>
    public OwnContact? Own { get; init; }

    /// <summary>A live source confirmed it recently, so that an address that is not in it is a stranger's.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>Entries that were no keys, addresses or amounts and were passed over.</summary>
    public int Odd { get; init; }

    /// <summary>Addresses with stake.</summary>
    public int Staked => Stakes.Count(address => address.Lamports > 0);

    /// <param name="lamports">By address, as it stands in files.</param>
    /// <exception cref="FormatException">With the entry that is wrong.</exception>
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

    /// <summary>
    /// In the order of <see cref="Stakes"/>; where stake is equal, by the bytes of the address, so that the same cluster gives the same
    /// table.
    /// </summary>
    public static IReadOnlyList<StakedAddress> Sorted(IEnumerable<StakedAddress> addresses)
    {
        StakedAddress[] sorted = [.. addresses];
        Array.Sort(sorted, (one, other) => (other.Lamports, one.High, one.Low).CompareTo((one.Lamports, other.High, other.Low)));
        return sorted;
    }

    /// <summary>Whether one of these addresses is in it.</summary>
    public bool Has(IReadOnlyList<IPAddress> addresses)
    {
        var wanted = addresses.Select(address => StakedAddress.Create(address, 0)).ToHashSet();
        return wanted.Count > 0 && Stakes.Any(entry => wanted.Contains(entry with { Lamports = 0 }));
    }

    /// <summary>
    /// Whether most of the stake is where it was. The stake that an address has in both tables is shared, and it must be half of either
    /// total: an answer that lacks old stakeholders fails by the older table, and one with a few huge new ones by its own.
    /// </summary>
    public bool SharesMostStakeWith(StakeTable other)
    {
        var here = Stakes.ToDictionary(entry => entry with { Lamports = 0 }, entry => entry.Lamports);
        var shared = Sum(other.Stakes.Select(entry => Math.Min(entry.Lamports, here.GetValueOrDefault(entry with { Lamports = 0 }))));
        return shared * 2 >= UInt128.Max(Sum(Stakes.Select(entry => entry.Lamports)), Sum(other.Stakes.Select(entry => entry.Lamports)));
    }

    /// <summary>Adds the other's addresses as known ones without stake, as many as a table may have.</summary>
    public StakeTable WithKnown(StakeTable other)
    {
        var here = Stakes.Select(entry => entry with { Lamports = 0 }).ToHashSet();
        var added = other.Stakes.Select(entry => entry with { Lamports = 0 }).Where(entry => !here.Contains(entry));
        return this with { Stakes = Sorted(Stakes.Concat(added.Take(MaxEntries - Stakes.Count))) };
    }

    /// <summary>The sum of 100,000 false entries may exceed a ulong.</summary>
    private static UInt128 Sum(IEnumerable<ulong> lamports) => lamports.Aggregate(UInt128.Zero, (sum, stake) => sum + stake);
}

/// <summary>Contact info of this node's validator in the cluster's gossip.</summary>
/// <param name="Identity">In base58.</param>
/// <param name="ShredVersion">0 when it says none.</param>
/// <param name="Ports">Its UDP and TCP ports with their roles.</param>
internal sealed record OwnContact(string Identity, ushort ShredVersion, IReadOnlyList<LearntPort> Ports);

/// <param name="Address">Where gossip says that the port is. The same identity may be on another machine.</param>
internal sealed record LearntPort(IPAddress Address, TransportProtocol Protocol, ushort Port, PortRole Role);
