using System.Net;
using Slipway.Agent.Configuration;

namespace Slipway.Agent.Stake;

/// <summary>
/// Joins vote accounts (stake) with gossip entries (addresses) by node identity. Stake is summed over a node's vote accounts and over nodes
/// that share an address. Invalid entries are skipped, and too many of them invalidate the response.
/// </summary>
internal sealed class StakeJoin(long minimumSol)
{
    /// <summary>The minimum percentage of stake that must have a gossip address. On mainnet, almost all stake has one.</summary>
    private const int MinLocated = 75;

    public const ulong LamportsPerSol = 1_000_000_000;

    private readonly Dictionary<string, ulong> _stakes = new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, ulong> _lamports = [];
    private UInt128 _all;
    private UInt128 _located;
    private int _entries;
    private int _odd;

    public void Add(VoteAccount vote)
    {
        _entries++;
        if (vote is not { NodePubkey: { } node, ActivatedStake: { } stake } || !IsKey(node))
        {
            _odd++;
            return;
        }

        _stakes[node] = Sum(_stakes.GetValueOrDefault(node), stake);
        _all += stake;
    }

    /// <summary>Adds a gossip entry. All vote accounts must be added first.</summary>
    public void Add(ClusterNode node)
    {
        _entries++;
        if (node?.Pubkey is not { } key || !IsKey(key))
        {
            _odd++;
            return;
        }

        // A node sends from its gossip and TVU addresses, which are the same unless its routing is unusual.
        var stake = _stakes.Remove(key, out var held) ? held : 0;
        var places = new[] { node.Gossip, node.Tvu }.Select(AddressOf).OfType<IPAddress>().Distinct().ToList();
        _located += places.Count > 0 ? stake : 0;
        foreach (var address in places)
        {
            _lamports[address] = Sum(_lamports.GetValueOrDefault(address), stake);
        }

        // An entry with no address at all is valid: the node does not advertise one.
        _odd += places.Count == 0 && (node.Gossip ?? node.Tvu) is not null ? 1 : 0;
    }

    /// <exception cref="StakeException">
    /// Over a tenth of the entries are invalid, no node has stake, or the gossip data is incomplete.
    /// </exception>
    public StakeTable Table(DateTimeOffset takenAt, string source)
    {
        if (_odd * 10 > _entries)
        {
            throw new StakeException($"{_odd} of the answer's {_entries} entries are invalid");
        }

        var least = (ulong)minimumSol * LamportsPerSol;
        var table = new StakeTable
        {
            TakenAt = takenAt,
            Source = source,
            Stakes = StakeTable.Sorted(_lamports.Select(entry => StakedAddress.Create(entry.Key, entry.Value >= least ? entry.Value : 0))),
            IsCurrent = true,
            Odd = _odd,
        };
        return table.Staked == 0 ? throw new StakeException("no node in the answer has both stake and an address: has that RPC caught up?")
            : _located * 100 < _all * MinLocated
                ? throw new StakeException(
                    $"only {(int)(_located * 100 / _all)} % of the stake has an address in its gossip: has that RPC caught up?"
                )
            : table;
    }

    private static bool IsKey(string text) => text.Length is >= 32 and <= 44 && text.All(char.IsAsciiLetterOrDigit);

    private static IPAddress? AddressOf(string? socket)
    {
        var address = Addresses.ParseSocket(socket) is { } endPoint ? Addresses.Plain(endPoint.Address) : null;
        return address is not null && Addresses.IsSource(address) ? address : null;
    }

    /// <summary>Adds two values, saturating instead of overflowing.</summary>
    private static ulong Sum(ulong one, ulong other) => one > ulong.MaxValue - other ? ulong.MaxValue : one + other;
}
