using System.Collections.ObjectModel;

namespace Slipway.Agent.Stake;

/// <summary>A Solana JSON-RPC 2.0 response. Fields that the agent does not use are skipped.</summary>
internal sealed record RpcAnswer<T>(T? Result, RpcError? Error)
    where T : class;

internal sealed record RpcError(string? Message);

/// <summary>Result of getIdentity.</summary>
internal sealed record NodeIdentity(string? Identity);

/// <summary>Result of getVoteAccounts.</summary>
internal sealed record VoteAccounts(RpcList<VoteAccount>? Current, RpcList<VoteAccount>? Delinquent);

internal sealed record VoteAccount(string? NodePubkey, ulong? ActivatedStake);

/// <summary>An entry of getClusterNodes: the sockets that a node advertises in gossip, each as address and port.</summary>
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
/// A list that passes each entry to a callback instead of storing it, so that an RPC response cannot exhaust the agent's memory. Aborts
/// deserialization if there are too many entries.
/// </summary>
internal sealed class RpcList<T>(Action<T> passOn) : Collection<T>
{
    /// <summary>
    /// The maximum number of entries per list; mainnet has about 6,000. A node can have two addresses, so one response fills at most half
    /// of a stake table.
    /// </summary>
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
