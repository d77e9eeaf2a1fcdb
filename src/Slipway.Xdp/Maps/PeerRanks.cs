namespace Slipway.Xdp.Maps;

/// <summary>
/// Decides which entry wins when an address is listed with several classes. Operator and node entries rank highest, above bans.
/// </summary>
internal static class PeerRanks
{
    public static int RankOf(PeerClass peerClass) =>
        peerClass switch
        {
            PeerClass.Operator => 6,
            PeerClass.Node => 5,
            PeerClass.Own => 4,
            PeerClass.Banned => 3,
            PeerClass.Staked => 2,
            PeerClass.Known => 1,
            _ => 0,
        };

    /// <summary>
    /// Merges two entries for one address. An operator or node address keeps its stake, because it is treated as a peer on the validator's
    /// UDP ports.
    /// </summary>
    public static Peer Stronger(Peer left, Peer right)
    {
        var stronger = RankOf(right.Class) > RankOf(left.Class) ? right : left;
        if (stronger.Class is PeerClass.Own or PeerClass.Banned)
        {
            return stronger;
        }

        var richer = (right.HasStake, right.Weight, right.Part).CompareTo((left.HasStake, left.Weight, left.Part)) > 0 ? right : left;
        return stronger with
        {
            Weight = richer.Weight,
            Part = richer.Part,
            IsStakedToo = richer.HasStake && stronger.Class != PeerClass.Staked,
        };
    }
}
