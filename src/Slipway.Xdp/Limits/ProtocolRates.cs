namespace Slipway.Xdp.Limits;

/// <summary>
/// The highest rates of legitimate senders, on which all default rate limits are based. Where mainnet's traffic is far below what the
/// protocol permits, the rate is <see cref="Peak"/> times that traffic. The other rates are derived from the constants of Agave 4.2.1.
/// </summary>
internal static class ProtocolRates
{
    /// <summary>The maximum number of nodes in gossip: Agave's CRDS_UNIQUE_PUBKEY_CAPACITY (gossip/src/cluster_info.rs).</summary>
    public const int ClusterNodes = 8192;

    /// <summary>The factor by which peaks may exceed mainnet's steady traffic.</summary>
    public const int Peak = 2;

    /// <summary>
    /// Sizes in bytes: Solana's largest packet payload, and a repair response (a shred and its nonce) as the repair server counts it.
    /// </summary>
    private const int PacketBytes = 1232,
        RepairAnswerBytes = 1236;

    /// <summary>
    /// The burst of the peers' shared rate limits, before the headroom factor is applied. Peers take tokens in batches of 32 (SLW_BATCH),
    /// and 4,096 peers (SLW_BATCH_PEERS) may each start a batch in the same Solana slot.
    /// </summary>
    private const int PeersBurst = 32 * 4096 / LimitTable.Headroom;

    private static readonly ProtocolRate s_newNodes = new(
        ClusterNodes * 2 / 15,
        ClusterNodes * 2 / 15 / 5,
        "CRDS_UNIQUE_PUBKEY_CAPACITY, 8,192 nodes, within half of CRDS_GOSSIP_PULL_CRDS_TIMEOUT_MS, 15 s (gossip/src/cluster_info.rs)"
    );

    private static readonly ProtocolRate s_newClients = new(
        2500,
        1000,
        "TOTAL_CONNECTIONS_PER_SECOND 2,500 and MAX_CONNECTION_BURST 1,000 (streamer/src/nonblocking/quic.rs)"
    );

    private static readonly ProtocolRate s_pullRequests = new(
        1024 * 2,
        1024,
        "MAX_NUM_FILTERS, 1,024 pull requests, every 500 ms (gossip/src/crds_gossip_pull.rs)"
    );

    private static readonly ProtocolRate s_pullAnswers = new(
        1024 * 10 * 2000 / PacketBytes,
        1024 * 5 * 2000 / PacketBytes,
        "the budget of pull responses: BYTES_PER_INTERVAL 1,024 every 100 ms for each of 2,000 validators (gossip/src/cluster_info.rs)"
    );

    private static readonly ProtocolRate s_allGossip = ForAllPeers(
        Peak * 5000 * 4,
        "twice an assumed 4 packets from each of mainnet's 5,000 nodes, which is more than the 140 Mbit/s of all its traffic (issue 8746)"
    );

    private static readonly ProtocolRate s_shreds = new(
        Peak * 9000,
        8192,
        "twice mainnet's 9,000 shreds (issue 4266), which the previous leader or a shred proxy sends alone"
    );

    private static readonly ProtocolRate s_allShreds = ForAllPeers(
        2 * s_shreds.PerSecond,
        "twice mainnet's 9,000 shreds (issue 4266), both from Turbine and from the previous leader or a shred proxy"
    );

    private static readonly ProtocolRate s_repair = new(
        12_000_000 / RepairAnswerBytes,
        4096,
        "MAX_BYTES_PER_SECOND, 12 MB of repair responses, and REQUEST_CHANNEL_SIZE 4,096 (core/src/repair/serve_repair*.rs)"
    );

    private static readonly ProtocolRate s_onePeersRepair = new(
        6000,
        s_repair.Burst,
        "a little above the 5,045 repair responses measured from one peer; twice this exceeds what Agave's repair server can send"
    );

    private static readonly ProtocolRate s_allRepair = ForAllPeers(
        Peak * 16_000,
        "twice the 16,000 repair responses after a restart on mainnet (issue 4485)"
    );

    private static readonly ProtocolRate s_unstakedClient = new(
        8 * 200 * 4,
        8 * 128 * 4,
        "8 connections of MAX_UNSTAKED_TPS 200 and 128 open streams (streamer/src/nonblocking/stream_throttle.rs), "
            + "four packets for a transaction of 4,096 bytes"
    );

    private static readonly ProtocolRate s_stakedClient = new(
        16 * 128 * 1000 / 50,
        16 * 512,
        "16 connections of 128 streams in REFERENCE_RTT_MS 50, at most 512 open, one packet each (streamer/src/nonblocking/swqos.rs)"
    );

    private static readonly ProtocolRate s_unstakedClients = new(
        100 * 1000,
        100 * 100,
        "EXPECTED_UNSTAKED_STREAMS_RATIO, a fifth of 500 streams a ms, one packet each (streamer/src/nonblocking/stream_throttle.rs)"
    );

    private static readonly ProtocolRate s_stakedClients = ForAllPeers(
        400 * 1000,
        "four fifths of DEFAULT_MAX_STREAMS_PER_MS 500, one packet each (streamer/src/quic.rs)"
    );

    private static readonly ProtocolRate s_forwardedVotes = new(
        2000 * 5,
        2000,
        "a vote of each of DEFAULT_MAX_STAKED_CONNECTIONS, 2,000 validators, in the shortest slot, 200 ms (runtime/src/slot_params.rs)"
    );

    private static readonly ProtocolRate s_allVotes = ForAllPeers(
        2000 * 20,
        "MAX_VOTES_PER_SECOND 20 of each of 2,000 validators (core/src/tpu.rs)"
    );

    private static readonly ProtocolRate s_onePeersQuic = new(
        2500,
        4096,
        "a peer's votes, 70 at most, and its acknowledgments of forwarded transactions, for which Agave has no constant: Slipway's choice"
    );

    private static readonly ProtocolRate s_allQuicVotes = ForAllPeers(
        2000 * (20 + 50),
        "MAX_VOTES_PER_SECOND 20 and VOTOR_RATE_LIMIT_PPS 50 of each of 2,000 validators (votor/src/voting_service.rs)"
    );

    private static readonly ProtocolRate s_strangersConnections = new(1500, 200, NoConstant);

    private static readonly ProtocolRate s_fragments = new(
        1024,
        256,
        "Solana never fragments; Linux keeps about 2,048 fragments (net.ipv4.ipfrag_high_thresh, 4 MB)"
    );

    private static readonly ProtocolRate s_fragmentedDatagrams = s_fragments with { PerSecond = 256, Burst = 128 };

    private static readonly RoleRates s_transactions = new(
        s_unstakedClient,
        s_unstakedClients,
        s_newClients,
        s_stakedClient,
        s_stakedClients
    );

    private static readonly RoleRates s_repairs = new(s_repair, Times(2, s_repair), s_newNodes, s_onePeersRepair, s_allRepair);

    private static string NoConstant => "new TCP connections, for which Agave has no constant: Slipway's choice";

    /// <summary>The rates of every role except <see cref="PortRole.Guarded"/>, whose rates are combined from other roles.</summary>
    public static IReadOnlyDictionary<PortRole, RoleRates> ByRole { get; } =
        new Dictionary<PortRole, RoleRates>
        {
            [PortRole.Gossip] = new(s_pullRequests, Fifth(s_allGossip), s_newNodes, s_pullAnswers, s_allGossip),
            [PortRole.Tvu] = new(s_shreds, Times(2, s_shreds), s_newNodes, s_shreds, s_allShreds),
            [PortRole.Tpu] = s_transactions,
            [PortRole.TpuQuic] = s_transactions,
            [PortRole.Vote] = new(s_forwardedVotes, Times(2, s_forwardedVotes), s_newClients, s_forwardedVotes, s_allVotes),
            [PortRole.Repair] = s_repairs,
            [PortRole.ServeRepair] = s_repairs with { Peer = s_repair },
            [PortRole.Rpc] = new(
                new(100, 200, NoConstant),
                s_strangersConnections,
                s_strangersConnections,
                new(2500, 5000, NoConstant),
                ForAllPeers(50_000, NoConstant)
            ),
            [PortRole.Quic] = new(s_unstakedClient, Times(2, s_unstakedClient), s_newClients, s_onePeersQuic, s_allQuicVotes),
            [PortRole.Fragment] = new(s_fragmentedDatagrams, s_fragments, s_fragments, s_fragmentedDatagrams, s_fragments),
        };

    private static ProtocolRate ForAllPeers(int perSecond, string basis) =>
        new(perSecond, PeersBurst, $"{basis}; the burst is Slipway's, room for 4,096 peers at once");

    private static ProtocolRate Times(int senders, ProtocolRate rate) =>
        new(senders * rate.PerSecond, senders * rate.Burst, $"{senders} senders of: {rate.Basis}");

    /// <summary>
    /// Returns one fifth of a rate, for use where Agave defines no rate for unknown senders. Agave reserves the same share for unstaked
    /// transactions.
    /// </summary>
    private static ProtocolRate Fifth(ProtocolRate rate) => new(rate.PerSecond / 5, rate.Burst / 5, $"a fifth of: {rate.Basis}");
}
