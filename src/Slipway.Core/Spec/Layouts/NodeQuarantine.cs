namespace Slipway.Core.Layouts;

/// <summary>The quarantine is a slow lane on other CPUs for the packets that strangers send beyond their limits.</summary>
internal static class NodeQuarantine
{
    /// <summary>The lane ends in the sockets that staked senders use too, so it delivers no more than this.</summary>
    public const int PacketsPerSecond = 5000;

    /// <summary>SLW_QUARANTINE_CPUS of bpf/solana_xdp.h.</summary>
    private const int MaxCpus = 8;

    /// <summary>An older agent cannot limit the quarantine, and refuses a configuration that does.</summary>
    public static ReleaseVersion OldestExtension { get; } = new(0, 3, 1);

    /// <summary>Chooses the lane's CPUs; null when the node can have no lane.</summary>
    public static CpuSet? ChooseCpus(NodeSpec node) =>
        FindObstacle(node) is null ? new CpuSet(SpareCpus(node).Cpus.TakeLast(MaxCpus)) : null;

    /// <summary>Says why the node can have no lane, and what to do; null when it can have one.</summary>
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

        // The other CPU builds the packet anew, without a tag that the NIC has stripped (Linux: __xdp_build_skb_from_frame).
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

    /// <summary>A lane on a network CPU would take its time from the NIC's ring, where staked packets wait.</summary>
    private static CpuSet SpareCpus(NodeSpec node) => node.Layout?.Cpus is { } cpus ? cpus.Housekeeping.Except(cpus.Network) : CpuSet.Empty;
}
