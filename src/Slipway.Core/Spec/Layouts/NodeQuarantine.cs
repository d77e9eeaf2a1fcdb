namespace Slipway.Core.Layouts;

/// <summary>
/// Configures the quarantine: a slow path on separate CPUs for packets from unknown senders that exceed their rate limits.
/// </summary>
internal static class NodeQuarantine
{
    /// <summary>The quarantine's rate limit. Quarantined packets reach the same sockets as the packets of staked senders.</summary>
    public const int PacketsPerSecond = 5000;

    /// <summary>The maximum number of quarantine CPUs (SLW_QUARANTINE_CPUS in bpf/solana_xdp.h).</summary>
    private const int MaxCpus = 8;

    /// <summary>The oldest extension that can rate limit the quarantine. Older agents reject a configuration with that limit.</summary>
    public static ReleaseVersion OldestExtension { get; } = new(0, 3, 1);

    /// <summary>Chooses the quarantine's CPUs; null if the node cannot use the quarantine.</summary>
    public static CpuSet? ChooseCpus(NodeSpec node) =>
        FindObstacle(node) is null ? new CpuSet(SpareCpus(node).Cpus.TakeLast(MaxCpus)) : null;

    /// <summary>Returns why the node cannot use the quarantine, and how to fix that; null if it can.</summary>
    public static (string Reason, string Hint)? FindObstacle(NodeSpec node)
    {
        if (node.Client == ValidatorClient.Firedancer)
        {
            return (
                "Firedancer receives through AF_XDP, which quarantined packets bypass",
                "to raise the rate limits of unknown senders, set xdp.limits.unknown"
            );
        }

        if (XdpSlots.Choose(node) == XdpSlots.Tcx)
        {
            return (
                "a filter at the tc hook cannot move packets to other CPUs",
                "remove 'xdpSlot: tcx' from the profile, or xdp.quarantine"
            );
        }

        // The quarantine CPU rebuilds the packet, and loses a VLAN tag that the NIC has stripped (Linux: __xdp_build_skb_from_frame).
        var hasVlan = node.Interfaces.Any(link => link.Vlan is not null && link.Name == node.Interface?.Name);
        if (hasVlan && Offloads.Translate((node.Layout?.Nic ?? new()).Features).GetValueOrDefault("rx-vlan-hw-parse", true))
        {
            return ("quarantined packets would lose their VLAN tag", "set 'nic: {features: {rxvlan: false}}' in the profile");
        }

        return SpareCpus(node).Count > 0
            ? null
            : (
                "the profile has no housekeeping CPU that is not also a network CPU",
                "assign separate CPUs in the node's profile, such as 'cpus: {housekeeping: 0-1, network: 2-3, workload: 4-31}'"
            );
    }

    /// <summary>
    /// Returns the housekeeping CPUs that are not network CPUs. On a network CPU, the quarantine would delay staked packets in the NIC's
    /// ring.
    /// </summary>
    private static CpuSet SpareCpus(NodeSpec node) => node.Layout?.Cpus is { } cpus ? cpus.Housekeeping.Except(cpus.Network) : CpuSet.Empty;
}
