using System.Collections.ObjectModel;

namespace Slipway.Agent.Stake;

/// <summary>Answer of a Solana RPC (JSON-RPC 2.0). Fields that the agent does not use are skipped.</summary>
internal sealed record RpcAnswer<T>(T? Result, RpcError? Error)
    where T : class;

internal sealed record RpcError(string? Message);

/// <summary>Result of getIdentity.</summary>
internal sealed record NodeIdentity(string? Identity);

/// <summary>Result of getVoteAccounts.</summary>
internal sealed record VoteAccounts(RpcList<VoteAccount>? Current, RpcList<VoteAccount>? Delinquent);

internal sealed record VoteAccount(string? NodePubkey, ulong? ActivatedStake);

/// <summary>Entry of getClusterNodes: the node's sockets as gossip has them, each an address and a port.</summary>
internal sealed record ClusterNode
{
    public string? Pubkey { get; init; }

    public ushort? ShredVersion { get; init; }

    public string? Gossip { get; init; }

    public string? Tvu { get; init; }

    public string? Tpu { get; init; }

    public string? TpuForwards { get; init; }

    public string? TpuQuic { get; init; }

    public string? TpuForwardsQuic { get; init; }

    public string? TpuVote { get; init; }

    public string? ServeRepair { get; init; }

    public string? Rpc { get; init; }

    public string? Pubsub { get; init; }
}

/// <summary>
/// A list that passes its entries on and keeps none, so that an RPC cannot fill the agent's memory. It ends the reading of an answer when
/// it grows too long.
/// </summary>
internal sealed class RpcList<T>(Action<T> passOn) : Collection<T>
{
    /// <summary>The main cluster has some 6,000. With two addresses for each node, one answer fills half of a table.</summary>
    private const int MaxEntries = StakeTable.MaxEntries / 4;

    private int _entries;

    protected override void InsertItem(int index, T item)
    {
        if (_entries++ == MaxEntries)
        {
            throw new StakeException($"the answer lists more than {MaxEntries} entries");
        }

        passOn(item);
    }
}
