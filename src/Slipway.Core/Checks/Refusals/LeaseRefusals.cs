using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;

namespace Slipway.Core.Refusals;

/// <summary>Refuses to install a machine that would give up the only address at which the run looks for it.</summary>
internal static class LeaseRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        from node in desired.Spec.Nodes
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where desired.Concerns(node.Name) && seen is { Mode: NodeMode.Maintenance }
        let network = desired.Spec.NetworkOf(node)
        let lost = LostAddress.Find(node, network)
        where lost is not null && seen.Links.Any(live => HasAddress(live, node) && !KeepsDhcp(live, network, lost.Link))
        select new ChangeRefusal([node.Name], lost.Problem, $"a config with {node.Address}", $"{lost.Static}", lost.Fix);

    private static bool HasAddress(LinkObservation live, NodeSpec node) => live.Addresses.Any(own => own.Split('/')[0] == node.Address);

    /// <summary>An item of machine.network.interfaces ends Talos' default DHCP only on its own link.</summary>
    private static bool KeepsDhcp(LinkObservation live, NodeNetwork network, NetworkLink configured) =>
        network.Settings.HasDefaultDhcp && configured is { Kind: LinkKind.Nic, IsSelected: false } && configured.Name != live.Name;
}
