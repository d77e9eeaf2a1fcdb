namespace Slipway.Core.Refusals;

/// <summary>Refuses to install a machine that would then be unreachable at the address where the run expects it.</summary>
internal static class LeaseRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [
            .. FindLost(desired, observed),
            .. FindUnmoved(desired, observed),
            .. FindShared(desired, observed),
            .. FindLostEndpoint(desired, observed),
        ];

    /// <summary>Refuses an install that would release the DHCP lease that is the cluster's endpoint.</summary>
    private static IEnumerable<ChangeRefusal> FindLostEndpoint(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where node.Role == NodeRole.ControlPlane && seen?.Lease == desired.Spec.Endpoint.DnsSafeHost
        where desired.Spec.FindForeignEndpoint() is not null && !KeepsLease(seen, desired.Spec.NetworkOf(node))
        select new ChangeRefusal(
            [node.Name],
            $"the endpoint is the lease {seen.Lease}, which {node.Name} gives up when it is installed at {node.Address}",
            "an endpoint that leads to a control plane after the install",
            desired.Spec.Endpoint.Authority,
            NodeEndpoints.SuggestMove(NodeEndpoints.FindAlternative(desired.Spec, observed) ?? node)
        );

    private static bool KeepsLease(NodeObservation seen, NodeNetwork network)
    {
        if (seen.Links.FirstOrDefault(link => HasAddress(link, seen.Lease!)) is not { } live)
        {
            return false;
        }

        var configured = network.Links.FirstOrDefault(link => link.Name == live.Name);
        return configured?.UsesDhcp ?? network.Links.All(link => link.UsesDhcp || KeepsDhcp(live, network, link));
    }

    /// <summary>
    /// Refuses a node that would stay at its DHCP lease instead of moving to its spec address. Configs with a VLAN or a static address are
    /// exempt: DHCP on a new VLAN may assign the address, and NAT may map it to a static address in another network.
    /// </summary>
    private static IEnumerable<ChangeRefusal> FindUnmoved(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let lease = observed.Nodes.GetValueOrDefault(node.Name)?.Lease
        where lease is not null && desired.Spec.NetworkOf(node).Links.All(link => link is { Addresses.Count: 0, Kind: not LinkKind.Vlan })
        select new ChangeRefusal(
            [node.Name],
            $"{node.Name} would stay at {lease}, because its config has no static address",
            $"a config with {node.Address}",
            "DHCP",
            NextStep.Do(
                new ManualStep.EditSpec(node.Name, "interface.addresses", Value: null),
                "write 'addresses' and 'gateway' into its interface; "
                    + $"or, to stay with DHCP, set 'address: {lease}' and no maintenanceAddress"
            )
        );

    /// <summary>
    /// Refuses a machine that matches several nodes. Nodes may share a maintenance address, because DHCP reuses leases, but only one of
    /// them may match the machine at that address.
    /// </summary>
    private static IEnumerable<ChangeRefusal> FindShared(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveNodes
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is { Mode: NodeMode.Maintenance }
        group node.Name by (Address: seen.Lease ?? node.Address, node.Port) into same
        where same.Count() > 1
        select new ChangeRefusal(
            [.. same],
            $"the machine at {same.Key.Address} matches several nodes",
            "a machine for each node",
            string.Join(", ", same),
            NextStep.Do(
                new ManualStep.EditSpec(same.Last(), "maintenanceAddress", Value: null),
                "correct their maintenanceAddress and identity in the spec; 'slipway discover' lists the machines"
            )
        );

    private static IEnumerable<ChangeRefusal> FindLost(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveNodes
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where desired.Concerns(node.Name) && seen is { Mode: NodeMode.Maintenance }
        let network = desired.Spec.NetworkOf(node)
        let lost = LostAddress.Find(node, network)
        where
            lost is not null
            && (seen.Lease is not null || seen.Links.Any(live => HasAddress(live, node.Address) && !KeepsDhcp(live, network, lost.Link)))
        select new ChangeRefusal([node.Name], lost.Problem, $"a config with {node.Address}", $"{lost.Static}", lost.Fix);

    private static bool HasAddress(LinkObservation live, string address) => live.Addresses.Any(own => own.Split('/')[0] == address);

    /// <summary>
    /// True if the link keeps Talos' default DHCP. An entry in machine.network.interfaces disables default DHCP only on its own link.
    /// </summary>
    private static bool KeepsDhcp(LinkObservation live, NodeNetwork network, NetworkLink configured) =>
        network.Settings.HasDefaultDhcp && configured is { Kind: LinkKind.Nic, IsSelected: false } && configured.Name != live.Name;
}
