namespace Slipway.Xdp.Limits;

/// <summary>The highest rate that legitimate senders send, or that the validator accepts from them.</summary>
/// <param name="PerSecond">The sustained rate in packets per second.</param>
/// <param name="Burst">The burst size in packets.</param>
/// <param name="Basis">The Agave constants behind the rate, and their source file.</param>
internal sealed record ProtocolRate(int PerSecond, int Burst, string Basis);

/// <summary>
/// The rates on the ports of one role, for one sender and for a whole group. "Stranger" means an unknown sender. Peers are the senders in
/// the stake table, staked or not, and the networks listed in <c>xdp.known</c>.
/// </summary>
internal sealed record RoleRates(
    ProtocolRate Stranger,
    ProtocolRate Strangers,
    ProtocolRate Newcomers,
    ProtocolRate Peer,
    ProtocolRate Peers
)
{
    public ProtocolRate For(PeerGroup group, LimitScope scope) =>
        (group, scope) switch
        {
            (_, LimitScope.Newcomers) => Newcomers,
            (PeerGroup.Unknown, LimitScope.Source) => Stranger,
            (PeerGroup.Unknown, _) => Strangers,
            (_, LimitScope.Source) => Peer,
            _ => Peers,
        };
}
