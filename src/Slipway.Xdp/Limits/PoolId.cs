using Slipway.Xdp.Layout;

namespace Slipway.Xdp.Limits;

/// <summary>Identifies the traffic that one group of senders sends to the ports of one role.</summary>
internal sealed record PoolId(PortRole Role, PeerGroup Group)
{
    public static IReadOnlyList<PoolId> All { get; } =
    [.. Enum.GetValues<PortRole>().SelectMany(_ => Enum.GetValues<PeerGroup>(), (role, group) => new PoolId(role, group))];

    /// <summary>SLW_ENTRY of bpf/solana_xdp.h.</summary>
    public int Index => (int)Role * PolicyLayout.Groups + (int)Group;

    public bool IsOfPeers => Group is PeerGroup.Known or PeerGroup.Staked;
}
