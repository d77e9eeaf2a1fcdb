using Slipway.Core.Configs;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Core.Importing;

/// <summary>
/// Predicts the cluster's facts after an MTU change. Importing the predicted cluster puts the new MTU into the spec's keys, and into the
/// patches for links that those keys cannot describe.
/// </summary>
internal static class MtuChangePrediction
{
    public static LiveCluster Apply(LiveCluster cluster, int mtu, ImportOutput output) =>
        cluster with
        {
            Nodes = [.. cluster.Nodes.Select(node => Apply(node, cluster.FindKubeletAddress(node), mtu, output))],
        };

    /// <summary>True if the node's only addressed link is set up by its platform or kernel arguments, as on a blank machine.</summary>
    public static bool NeedsDraftedInterface(LiveNode node) =>
        node.Network.Links.Count == 0 && node.Seen.Links.Count(link => IsCabled(link) && HasIpv4Address(link)) == 1;

    private static LiveNode Apply(LiveNode node, string kubeletAddress, int mtu, ImportOutput output)
    {
        if (MainLink.Choose(node.Seen.Links, kubeletAddress) is not { } link)
        {
            output.LeaveOut($"{node.Name}: no link has the address {kubeletAddress}, so --mtu does not apply to it: add its 'interface'");
            return node;
        }

        var mtus = ListMtus(node.Seen, link, mtu);
        var seen = node.Seen with
        {
            Links = [.. node.Seen.Links.Select(other => other with { Mtu = mtus.GetValueOrDefault(other.Name, other.Mtu) })],
            Config = SetMtus(node, mtus),
        };
        var changed = node.WithObservation(seen);
        if (link.Mtu != mtu && changed.Network.MtuOf(link.Name) != mtu && !NeedsDraftedInterface(changed))
        {
            output.LeaveOut(
                $"{node.Name}: --mtu does not apply to {link.Name}, because a link selector or the platform configures this node's "
                    + $"network: set the MTU {mtu} in the patch that selects the link, or add the node's 'interface'"
            );
        }

        return changed;
    }

    /// <summary>
    /// Lists the new MTUs of a link and of the links beneath it. A VLAN's parent link may have a larger MTU than the VLAN.
    /// </summary>
    private static Dictionary<string, int> ListMtus(NodeObservation seen, LinkObservation top, int mtu)
    {
        var mtus = new Dictionary<string, int>();
        Add(top, mtu);
        return mtus;

        void Add(LinkObservation link, int size)
        {
            if (!mtus.TryAdd(link.Name, size))
            {
                return;
            }

            foreach (var lower in seen.Links.Where(link.RestsOn))
            {
                Add(lower, link.VlanId > 0 ? Math.Max(size, lower.Mtu) : size);
            }
        }
    }

    private static Sensitive SetMtus(LiveNode node, Dictionary<string, int> mtus)
    {
        var editor = new LinkEditor(node.Config.Reveal(), node.Seen);
        var canAddLinks = ImportedLinks.CanAddLinks(node);
        foreach (var (name, mtu) in mtus)
        {
            var configured = node.Network.Links.FirstOrDefault(link => link.Name == name);
            if (configured is not null || canAddLinks)
            {
                editor.SetMtu(name, mtu, useDocument: canAddLinks && node.Talos.IsAtLeast(1, 12));
            }

            // A bond's member may be configured under an alias.
            foreach (var member in configured?.Kind == LinkKind.Bond ? configured.Lower : [])
            {
                editor.SetMtu(member, mtu, useDocument: false);
            }
        }

        return new Sensitive(editor.Write());
    }

    private static bool IsCabled(LinkObservation link) => link.IsPhysical || link.Kind is "bond" or "vlan";

    private static bool HasIpv4Address(LinkObservation link) =>
        link.Addresses.Any(address => NetworkSettings.ParseRange(address) is { IsIpv6: false });
}
