using Slipway.Xdp.Layout;

namespace Slipway.Xdp.Limits;

/// <summary>Identifies a pool: the rate limit that one group of senders shares on the ports of one role.</summary>
internal sealed record PoolId(PortRole Role, PeerGroup Group)
{
    public static IReadOnlyList<PoolId> All { get; } =
    [.. Enum.GetValues<PortRole>().SelectMany(_ => Enum.GetValues<PeerGroup>(), (role, group) => new PoolId(role, group))];

    /// <summary>The pool's index in the program's arrays (SLW_ENTRY in bpf/solana_xdp.h).</summary>
    public int Index => (int)Role * PolicyLayout.Groups + (int)Group;

    public bool IsOfPeers => Group is PeerGroup.Known or PeerGroup.Staked;
}
