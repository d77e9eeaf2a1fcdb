using Slipway.Core.Identity;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Leaving;

/// <summary>A machine that gets the static addresses of the dead one installs, and never answers again.</summary>
internal static class ReplacementRefusals
{
    /// <param name="network">Of the config that the new machine would get.</param>
    /// <param name="address">Where the new machine answers.</param>
    public static ChangeRefusal? Find(NodeSpec dead, NodeNetwork network, string address, NodeObservation seen)
    {
        if (address == dead.Address)
        {
            return null;
        }

        var main = MainLink.Choose(seen.Links, address);
        var reached = NetworkSettings.ParseRange(address);
        // Behind a NAT or a name, the link has another address than the one that is called.
        var own = reached is not null && main is null ? [reached] : Ranges(main);
        var carrier = NetworkSettings.ParseRange(dead.Address) is { } old ? network.LinkWith(old.Address) : null;
        var isKept = reached is not null && network.LinkWith(reached.Address) is not null;
        return (isKept ? null : Compare(carrier ?? network.Links.FirstOrDefault(link => link.Name == main?.Name), own))
            // A machine that is reached on its private network has a public address of its own too.
            ?? network
                .Links.Where(link => link.Name != main?.Name && link.Routes.Any(route => route.IsDefault))
                .Select(link => Compare(link, Ranges(seen.Links.FirstOrDefault(live => live.Name == link.Name)).FindAll(IsPublic)))
                .FirstOrDefault(refusal => refusal is not null);

        ChangeRefusal? Compare(NetworkLink? link, List<Cidr> has) =>
            link is { Addresses.Count: > 0, Dhcp4: false }
            && has.Count > 0
            && has.TrueForAll(live => network.LinkWith(live.Address) is null)
                ? new(
                    [dead.Name],
                    $"the machine at {address} would get {string.Join(", ", link.Addresses)} on {link.Name} in place of its own address",
                    string.Join(", ", has),
                    string.Join(", ", link.Addresses),
                    SuggestFix(dead, address, seen)
                )
                : null;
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

    private static NextStep SuggestFix(NodeSpec node, string address, NodeObservation seen)
    {
        if (seen.Mode == NodeMode.Configured)
        {
            return LeasedMachine.SuggestReinstall(node, address);
        }

        return NextStep.Do(
            new ManualStep.EditSpec(node.Name, "maintenanceAddress", address),
            $"write the new machine's addresses and gateways into the interface or the patches of {node.Name}, and run this again; "
                + $"'slipway init --nodes {address}' prints them. "
                + $"If the machine shall take over {node.Address}, set 'maintenanceAddress: {address}' instead"
        );
    }

    private static bool IsPublic(Cidr own) => own is { IsGlobal: true, IsIpv6: false } && !Cidr.Host(own.Address).IsPrivate;

    private static List<Cidr> Ranges(LinkObservation? link) =>
        [.. (link?.Addresses ?? []).Select(NetworkSettings.ParseRange).OfType<Cidr>().Where(own => !own.Address.IsIPv6LinkLocal)];
}
