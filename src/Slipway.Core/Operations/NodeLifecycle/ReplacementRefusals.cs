using Slipway.Core.Identity;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Leaving;

/// <summary>Refuses a replacement machine whose addresses do not fit the spec.</summary>
internal static class ReplacementRefusals
{
    /// <summary>Refuses to give a machine the static addresses of the dead one: it would be unreachable after its install.</summary>
    /// <param name="network">The network of the config that the new machine would get.</param>
    /// <param name="address">The address that the new machine has after the replacement.</param>
    public static ChangeRefusal? Find(NodeSpec dead, NodeNetwork network, string address, NodeObservation seen)
    {
        if (address == dead.Address)
        {
            return null;
        }

        var mainLink = MainLink.Choose(seen.Links, address);
        var loss = FindLossOnMainLink(dead, network, address, mainLink) ?? FindLossOfPublicAddress(network, seen, mainLink);
        if (loss is null)
        {
            return null;
        }

        var configured = string.Join(", ", loss.Link.Addresses);
        return new(
            [dead.Name],
            $"the machine at {address} would get {configured} on {loss.Link.Name} in place of its own address",
            string.Join(", ", loss.LiveAddresses),
            configured,
            SuggestFix(dead, address, seen)
        );
    }

    /// <summary>Refuses an address that another node has in the spec, which would make the spec invalid.</summary>
    internal static ChangeRefusal? FindTakenAddress(ClusterSpec spec, NodeSpec node, string address, ObservedState observed)
    {
        var owner = spec.Nodes.FirstOrDefault(other => other.Name != node.Name && other.Address == address && other.Port == node.Port);
        if (owner is null)
        {
            return null;
        }

        var swap = new NodeFixes(spec, node, observed).SwapAddresses(owner);
        return new(
            [node.Name],
            $"{address} is the address of {owner.Name} in the spec",
            "an address that no other node has",
            address,
            swap with
            {
                Text = $"if {owner.Name} no longer has it, {swap.Text}",
            }
        );
    }

    private static AddressLoss? FindLossOnMainLink(NodeSpec dead, NodeNetwork network, string address, LinkObservation? mainLink)
    {
        var dialed = NetworkSettings.ParseRange(address);
        if (dialed is not null && network.LinkWith(dialed.Address) is not null)
        {
            return null;
        }

        // Behind a NAT or a DNS name, the link's addresses differ from the address that Slipway connects to.
        var liveAddresses = dialed is not null && mainLink is null ? [dialed] : ListAddresses(mainLink);
        var linkWithOldAddress = NetworkSettings.ParseRange(dead.Address) is { } old ? network.LinkWith(old.Address) : null;
        var configuredLink = linkWithOldAddress ?? network.Links.FirstOrDefault(link => link.Name == mainLink?.Name);
        return FindLoss(network, configuredLink, liveAddresses);
    }

    /// <summary>
    /// Checks the other links with a default route, because a machine that is reached over its private network may also have its own public
    /// address.
    /// </summary>
    private static AddressLoss? FindLossOfPublicAddress(NodeNetwork network, NodeObservation seen, LinkObservation? mainLink)
    {
        foreach (var link in network.Links.Where(link => link.Name != mainLink?.Name && link.Routes.Any(route => route.IsDefault)))
        {
            var liveLink = seen.Links.FirstOrDefault(live => live.Name == link.Name);
            if (FindLoss(network, link, ListAddresses(liveLink).FindAll(IsPublic)) is { } loss)
            {
                return loss;
            }
        }

        return null;
    }

    private static AddressLoss? FindLoss(NodeNetwork network, NetworkLink? link, List<Cidr> liveAddresses)
    {
        if (link is not { Addresses.Count: > 0, Dhcp4: false } || liveAddresses.Count == 0)
        {
            return null;
        }

        var keepsAny = liveAddresses.Exists(live => network.LinkWith(live.Address) is not null);
        return keepsAny ? null : new(link, liveAddresses);
    }

    private static NextStep SuggestFix(NodeSpec node, string address, NodeObservation seen)
    {
        if (seen.Mode == NodeMode.Configured)
        {
            return MaintenanceAddressCheck.SuggestReinstall(node, address);
        }

        return NextStep.Do(
            new ManualStep.EditSpec(node.Name, "maintenanceAddress", address),
            $"write the new machine's addresses and gateways into the interface or the patches of {node.Name}, and run this again; "
                + $"'slipway init --nodes {address}' prints them. "
                + $"If the machine is meant to take over {node.Address}, set 'maintenanceAddress: {address}' instead"
        );
    }

    private static bool IsPublic(Cidr own) => own is { IsGlobal: true, IsIpv6: false } && !Cidr.Host(own.Address).IsPrivate;

    private static List<Cidr> ListAddresses(LinkObservation? link) =>
        [.. (link?.Addresses ?? []).Select(NetworkSettings.ParseRange).OfType<Cidr>().Where(own => !own.Address.IsIPv6LinkLocal)];

    /// <summary>A link whose static addresses would replace all addresses that the machine has on it now.</summary>
    private sealed record AddressLoss(NetworkLink Link, List<Cidr> LiveAddresses);
}
