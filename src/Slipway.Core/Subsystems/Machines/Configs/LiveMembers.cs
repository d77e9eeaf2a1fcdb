using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using Slipway.Core.Identity;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Configs;

/// <summary>
/// Decides which addresses the nodes' firewalls admit. The spec may be out of date, and knows neither DHCP leases nor SLAAC addresses, so
/// the addresses also come from the machines, from Kubernetes and etcd, and from the rules that were applied last.
/// </summary>
internal sealed class LiveMembers(DesiredState desired, ObservedState observed)
{
    /// <summary>The addresses of the machines that run in the cluster, and of its Nodes and etcd members.</summary>
    public MemberAddresses Running =>
        field ??= MemberAddresses.Combine([
            FindAddresses(desired.Spec.Nodes.Where(node => Observe(node)?.Mode == NodeMode.Configured)),
            .. (observed.Cluster.Nodes ?? []).Select(node => MemberAddresses.Create(node.InternalAddresses, node.IsControlPlane)),
            .. (observed.Cluster.Etcd ?? []).Select(member => MemberAddresses.Create(member.PeerAddresses, isControlPlane: true)),
        ]);

    /// <summary>The addresses that every node must admit before this run installs or changes anything.</summary>
    public MemberAddresses OfRun => field ??= MemberAddresses.Combine(Running, FindAddresses(desired.NodesInScope));

    /// <summary>The addresses that the firewalls of a converged cluster admit.</summary>
    public MemberAddresses Needed => field ??= MemberAddresses.Combine(Running, FindAddresses(desired.Spec.Nodes));

    /// <summary>True if every machine of the cluster has reported its addresses. Otherwise, any admitted address may be in use.</summary>
    public bool AreAllSeen =>
        observed.Cluster.Nodes is { } registered
        && desired.Spec.Nodes.All(node => Observe(node) is { Links.Count: > 0 })
        && !registered.Except(desired.Spec.Nodes.Select(observed.Cluster.NodeFor)).Any();

    /// <summary>Returns the node's rendered config with all addresses that its firewall must admit, and with its subnets.</summary>
    public FirewallConfig Complete(NodeSpec node) => Complete(node, FindUnexplained(node));

    /// <summary>Returns the completed config as it is at the end of a run, which removes the vacant addresses last.</summary>
    public FirewallConfig CompleteWithoutVacant(NodeSpec node) =>
        Complete(node, FindUnexplained(node).Where(range => !observed.Cluster.VacantAddresses.Contains(range)));

    public NodeSubnets ChooseSubnets(NodeSpec node)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { } seen)
        {
            return NodeSubnets.None;
        }

        var peer = seen.Mode == NodeMode.Maintenance ? FindPeerSettings() : null;
        var rendered = FirewallConfig.Read(desired.Configs[node.Name]).Settings;
        return new SubnetChoice(desired.Spec, node, seen, ReadLive(node)?.Settings, peer).Choose(rendered);
    }

    /// <summary>
    /// Returns the single addresses that the node admits as members, although no known machine has them. They stay until they are seen to
    /// be vacant, because an older spec may lack a machine that runs.
    /// </summary>
    public MemberAddresses FindUnexplained(NodeSpec node)
    {
        var rendered = FirewallConfig.Read(desired.Configs[node.Name]).Members ?? MemberAddresses.None;
        return ReadLive(node)?.Members?.Except(rendered).Except(Needed).SingleAddresses ?? MemberAddresses.None;
    }

    /// <summary>Returns the addresses of these nodes: those in the spec, and those that their machines report.</summary>
    public MemberAddresses FindAddresses(IEnumerable<NodeSpec> nodes)
    {
        var listed = nodes.ToList();
        var inner = PodRanges.For(desired.Spec).Concat(desired.Spec.Network.ServiceCidrs).Select(NetworkSettings.ParseRange).ToList();
        var reported =
            from node in listed
            let addresses = ListReported(node).Where(own => !inner.Exists(range => range?.Contains(own.Address) == true))
            select MemberAddresses.Create(addresses.Select(own => $"{own.Address}"), node.Role == NodeRole.ControlPlane);
        return MemberAddresses.Combine(reported.Append(MemberAddresses.FromSpec(desired.Spec, listed)));
    }

    /// <summary>Returns an address with the name of its node, if that is known.</summary>
    public string Name(string range)
    {
        var address = Cidrs.IsSingle(range) ? range.Split('/')[0] : range;
        var node = desired.Spec.Nodes.FirstOrDefault(node => FindAddresses([node]).Nodes.Contains(range))?.Name
            ?? observed.Cluster.Nodes?.FirstOrDefault(node => node.InternalAddresses.Contains(address))?.Name;
        return node is null ? address : $"{node} ({address})";
    }

    private FirewallConfig Complete(NodeSpec node, MemberAddresses kept)
    {
        var rendered = FirewallConfig.Read(desired.Configs[node.Name]);
        var missing = rendered.FindMissing(MemberAddresses.Combine(Needed, kept));
        return rendered.Edit(new(desired.Spec, node), missing, MemberAddresses.None, ChooseSubnets(node));
    }

    /// <summary>Lists a machine's addresses. A blank machine loses the IPv4 leases that its config does not ask for.</summary>
    private IEnumerable<Cidr> ListReported(NodeSpec node)
    {
        if (Observe(node) is not { } seen)
        {
            return [];
        }

        var links = LiveNetwork.Read(seen, NodeDetail.Nothing, new NetworkSettings(), node.Address).Links;
        // Talos' firewall accepts all traffic on its own WireGuard links.
        var addresses = links
            .Where(link => link is { Kind: not LinkKind.Inner, Name: not ("kubespan" or "siderolink") })
            .SelectMany(link => link.Addresses);
        if (seen.Mode == NodeMode.Configured)
        {
            return addresses;
        }

        var installed = LiveNetwork.WithLeases(desired.Spec.NetworkOf(node), seen, node.Address);
        return addresses.Where(own => own.IsIpv6 || installed.LinkWith(own.Address) is not null);
    }

    /// <summary>Returns the settings of a running node that has subnets, preferably a control plane; null if there is none.</summary>
    private NetworkSettings? FindPeerSettings() =>
        desired
            .Spec.ControlPlanes.Concat(desired.Spec.Workers)
            .Select(node => ReadLive(node)?.Settings)
            .FirstOrDefault(settings => settings?.KubeletSubnets.Count > 0);

    private FirewallConfig? ReadLive(NodeSpec node) =>
        observed.Nodes.GetValueOrDefault(node.Name)?.RunningConfig is { } config ? FirewallConfig.Read(config) : null;

    /// <summary>Returns the observation of the node's own machine; null if it did not respond.</summary>
    private NodeObservation? Observe(NodeSpec node) =>
        observed.Nodes.GetValueOrDefault(node.Name) is { Mode: not NodeMode.Unreachable } seen
        && NodeIdentityCheck.Mismatches(node, seen).Count == 0
            ? seen
            : null;
}
