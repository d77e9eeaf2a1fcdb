using System.Net;
using System.Net.Sockets;
using Slipway.Core.Cilium;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>
/// Finds nodes that need an address family that pods do not have. Cilium's host firewall treats that family as an unknown protocol and
/// drops its packets before evaluating policies, even in audit mode (cilium/cilium#27484, #33155, #37105).
/// </summary>
internal static class HostFamilyFit
{
    /// <summary>Returns the most serious problem. It is fatal if Slipway, Kubernetes or etcd depends on the dropped family.</summary>
    /// <param name="values">The complete helm values of Cilium.</param>
    public static NetworkProblem? Find(ClusterSpec spec, ValueReader values)
    {
        if (values.DroppedFamily is not { } family)
        {
            return null;
        }

        var needed = ListNeeded(spec).FirstOrDefault(IsDropped);
        var owned =
            from node in spec.Nodes
            from link in spec.NetworkOf(node).Links.Where(link => link.HasCable)
            from own in link.Addresses
            select new AddressUse(node, own.Address, $"{node.Name} has the address {own.Address}");
        return (needed ?? owned.FirstOrDefault(IsDropped)) is { } use ? Describe(use, family) with { IsFatal = needed is not null } : null;

        // Cilium attaches no program to a link that its 'devices' value excludes.
        bool IsDropped(AddressUse use) =>
            IsOf(family, use.Address)
            && (spec.NetworkOf(use.Node).LinkWith(use.Address) is not { IsSelected: false } link || values.MayManage(link.Name));
    }

    /// <summary>Warns before an install about addresses from DHCP or router advertisements, which do not appear in the spec.</summary>
    public static IEnumerable<string> WarnAboutLeases(DesiredState desired, ObservedState observed)
    {
        var values = new ValueReader(desired.CiliumValues);
        if (values.DroppedFamily is not { } family)
        {
            return [];
        }

        var problems =
            from node in desired.NodesInScope
            let seen = observed.Nodes.GetValueOrDefault(node.Name)
            where seen is { IsBlank: true }
            from own in seen
                .Links.Where(link => values.MayManage(link.Name))
                .SelectMany(link => link.Addresses)
                .Select(NetworkSettings.ParseRange)
                .OfType<Cidr>()
            where IsOf(family, own.Address) && desired.Spec.NetworkOf(node).LinkWith(own.Address) is null
            select Describe(new(node, own.Address, $"{node.Name} has the address {own.Address}"), family);
        return problems.Take(1).Select(problem => $"{problem.Message}; {problem.Hint}");
    }

    private static bool IsOf(AddressFamily family, IPAddress address) => address.AddressFamily == family && Cidr.Host(address).IsGlobal;

    private static IEnumerable<AddressUse> ListNeeded(ClusterSpec spec)
    {
        foreach (var node in spec.Nodes)
        {
            if (IpText.TryParse(node.Address, out var address))
            {
                yield return new(node, address, $"Slipway reaches {node.Name} at {address}");
            }
        }

        var controlPlanes = spec.ControlPlanes.ToList();
        foreach (var node in controlPlanes)
        {
            if (IpText.TryParse(spec.Endpoint.IdnHost, out var endpoint))
            {
                yield return new(node, endpoint, $"the Kubernetes API is at {endpoint}");
            }

            if (controlPlanes.Count > 1 && spec.NetworkOf(node).EtcdAddresses is [var etcd])
            {
                yield return new(node, etcd, $"etcd on {node.Name} uses {etcd}");
            }
        }
    }

    private static NetworkProblem Describe(AddressUse use, AddressFamily family)
    {
        var (name, other, pods, services) =
            family == AddressFamily.InterNetworkV6
                ? ("IPv6", "IPv4", NetworkSpec.UsualIpv6PodCidr, NetworkSpec.UsualIpv6ServiceCidr)
                : ("IPv4", "IPv6", NetworkSpec.DefaultPodCidr, NetworkSpec.DefaultServiceCidr);
        return new(
            "network.podCIDRs",
            $"{use.Text}, but Cilium's host firewall drops all of a node's {name} when the pods have none, in audit mode too",
            $"an {name} range for the pods, or nodes that need no {name}",
            $"use only the nodes' {other} addresses; or, for a new cluster, add a range such as \"{pods}\" to network.podCIDRs, and "
                + $"\"{services}\" to network.serviceCIDRs; or do without the host firewall by 'policies: {{enabled: false}}'"
        );
    }

    private sealed record AddressUse(NodeSpec Node, IPAddress Address, string Text);
}
