using Slipway.Xdp;

namespace Slipway.Testing.Packets;

/// <summary>Everything that a Solana node receives when nobody means it harm.</summary>
internal static class GoodLetters
{
    public static IEnumerable<Letter> All(SeededRandom dice) =>
        [
            .. GossipMessagesOf(dice),
            .. ShredsOf(dice),
            .. RepairOf(dice),
            .. QuicOf(dice),
            .. TransactionsOf(dice),
            .. Connections(dice),
            .. PortCheck(),
            Letter.Udp("anything to a guarded port", TestNetwork.Guarded, dice.Bytes(300)),
            Letter.Udp("an empty datagram to a guarded port", TestNetwork.Guarded, []),
        ];

    /// <summary>What an entrypoint sends to each port of a validator that starts (Agave, net-utils: ip_echo_server).</summary>
    private static IEnumerable<Letter> PortCheck()
    {
        foreach (var port in TestNetwork.Tables.UdpRoles.Keys.Order())
        {
            yield return Letter.Udp($"port check of {port}", port, [0]);
            yield return Letter.Udp($"one byte to {port}", port, [0xFF]);
        }
    }

    private static IEnumerable<Letter> GossipMessagesOf(SeededRandom dice)
    {
        yield return Letter.Udp("ping", TestNetwork.Gossip, GossipMessages.Ping(dice));
        yield return Letter.Udp("pong", TestNetwork.Gossip, GossipMessages.Pong(dice));
        for (var values = 1; values <= 17; values++)
        {
            yield return Letter.Udp(
                $"push of {values} smallest values",
                TestNetwork.Gossip,
                GossipMessages.Push(dice, values, 44 + 68 * values)
            );
            yield return Letter.Udp(
                $"push of {values} values",
                TestNetwork.Gossip,
                GossipMessages.Push(dice, values, GossipMessages.Longest)
            );
            yield return Letter.Udp(
                $"pull response of {values} values",
                TestNetwork.Gossip,
                GossipMessages.PullResponse(dice, values, Math.Max(161, 44 + 68 * values))
            );
        }

        foreach (var length in new[] { 180, 290, 700, GossipMessages.Longest })
        {
            yield return Letter.Udp($"pull request of {length} bytes", TestNetwork.Gossip, GossipMessages.PullRequest(dice, length));
        }

        for (var nodes = 0; nodes <= 32; nodes++)
        {
            yield return Letter.Udp($"prune of {nodes} nodes", TestNetwork.Gossip, GossipMessages.Prune(dice, nodes));
        }
    }

    private static IEnumerable<Letter> ShredsOf(SeededRandom dice)
    {
        foreach (var variant in Shreds.Variants)
        {
            foreach (var index in new uint[] { 0, 77, 32767 })
            {
                yield return Letter.Udp(
                    $"shred {variant:X}, index {index}",
                    TestNetwork.Tvu,
                    Shreds.Create(dice, variant, TestNetwork.ShredVersion, index)
                );
            }

            var length = Shreds.LengthOf(variant) + Shreds.NonceLength;
            yield return Letter.Udp(
                $"repaired shred {variant:X}",
                TestNetwork.Repair,
                Shreds.Create(dice, variant, TestNetwork.ShredVersion, length: length)
            );
        }
    }

    private static IEnumerable<Letter> RepairOf(SeededRandom dice)
    {
        yield return Letter.Udp("ping of a repair server", TestNetwork.Repair, GossipMessages.Tagged(dice, 0, 132));
        yield return Letter.Udp("pong to the repair server", TestNetwork.ServeRepair, RepairRequests.Pong(dice));
        foreach (var (tag, length) in RepairRequests.Kinds)
        {
            yield return Letter.Udp(
                $"repair request {tag}",
                TestNetwork.ServeRepair,
                RepairRequests.Create(dice, tag, length, TestNetwork.Identity)
            );
        }

        foreach (var (tag, length) in new (uint, int)[] { (12, 184), (13, 188), (14, 220) })
        {
            yield return Letter.Udp(
                $"newer repair request {tag}",
                TestNetwork.ServeRepair,
                RepairRequests.Create(dice, tag, length, TestNetwork.Identity)
            );
        }
    }

    private static IEnumerable<Letter> QuicOf(SeededRandom dice)
    {
        foreach (var length in new[] { 1200, 1232, 1252 })
        {
            yield return Letter.Udp($"Initial of {length} bytes", TestNetwork.TpuQuic, QuicPackets.Initial(dice, length));
        }

        yield return Letter.Udp(
            "Initial of an unknown version",
            TestNetwork.TpuQuic,
            QuicPackets.Long(dice, type: 0, 1200, version: 0x6B3343CF)
        );
        yield return Letter.Udp("0-RTT", TestNetwork.TpuQuic, QuicPackets.ZeroRtt(dice, 600), Reason.Established);
        yield return Letter.Udp("Handshake", TestNetwork.TpuQuic, QuicPackets.Handshake(dice, 80), Reason.Established);
        yield return Letter.Udp("short header", TestNetwork.TpuQuic, QuicPackets.Short(dice, 40), Reason.Established);
        yield return Letter.Udp("short header of two bytes", TestNetwork.TpuQuic, QuicPackets.Short(dice, 2), Reason.Established);
        yield return Letter.Udp(
            "negotiation to one who dialled",
            TestNetwork.Quic,
            QuicPackets.VersionNegotiation(dice, 60),
            Reason.Established
        );
        yield return Letter.Udp("a server's short Initial to one who dialled", TestNetwork.Quic, QuicPackets.Initial(dice, 150));
    }

    private static IEnumerable<Letter> TransactionsOf(SeededRandom dice)
    {
        foreach (var signatures in new[] { 1, 2, 12 })
        {
            yield return Letter.Udp($"vote with {signatures} signatures", TestNetwork.Vote, Transactions.Vote(dice, signatures));
            yield return Letter.Udp(
                $"transaction with {signatures} signatures",
                TestNetwork.Tpu,
                Transactions.Vote(dice, signatures, GossipMessages.Longest)
            );
        }
    }

    private static IEnumerable<Letter> Connections(SeededRandom dice)
    {
        const TcpFlags Sync = TcpFlags.Syn,
            Data = TcpFlags.Psh | TcpFlags.Ack;
        foreach (var port in new[] { TestNetwork.Rpc, TestNetwork.PubSub, TestNetwork.Gossip })
        {
            yield return Letter.Tcp($"SYN to {port}", port, Sync, [], Reason.Accepted, optionWords: 5);
            yield return Letter.Tcp(
                $"SYN with ECN to {port}",
                port,
                Sync | TcpFlags.Ece | TcpFlags.Cwr,
                [],
                Reason.Accepted,
                optionWords: 10
            );
            yield return Letter.Tcp($"ACK to {port}", port, TcpFlags.Ack, [], Reason.Established);
            yield return Letter.Tcp($"request to {port}", port, Data, dice.Bytes(400), Reason.Established, optionWords: 3);
            yield return Letter.Tcp($"keepalive to {port}", port, TcpFlags.Ack, [0], Reason.Established);
            yield return Letter.Tcp($"FIN to {port}", port, TcpFlags.Fin | TcpFlags.Ack, [], Reason.Established);
            yield return Letter.Tcp($"RST to {port}", port, TcpFlags.Rst, [], Reason.Established);
            yield return Letter.Tcp($"RST with ACK to {port}", port, TcpFlags.Rst | TcpFlags.Ack, [], Reason.Established);
        }

        yield return Letter.Tcp("fast open", TestNetwork.Rpc, Sync, dice.Bytes(100), Reason.Accepted, optionWords: 5);
        yield return Letter.Tcp("SYN with ACK", TestNetwork.Rpc, TcpFlags.Syn | TcpFlags.Ack, [], Reason.Established, optionWords: 5);
    }
}
