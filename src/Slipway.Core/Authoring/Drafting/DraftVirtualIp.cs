using System.Net;
using Slipway.Core.Fit;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Uses the address of a draft's endpoint as the virtual IP, where possible.</summary>
internal static class DraftVirtualIp
{
    /// <summary>
    /// Returns the endpoint's address if it is unused and every control plane has a drafted link in its subnet; otherwise null.
    /// </summary>
    public static IPAddress? Choose(SpecDraft draft)
    {
        if (
            draft.IsEndpointTaken
            || !Uri.TryCreate(draft.Endpoint, UriKind.Absolute, out var endpoint)
            || endpoint.Port != ClusterSpec.ApiServerPort
            || !IpText.TryParse(endpoint.DnsSafeHost, out var address)
            || draft.Nodes.Any(node => Has(node, address))
        )
        {
            return null;
        }

        var controlPlanes = DraftNetwork.Choose(draft.Nodes, []).Where(machine => machine.Node.Role == NodeRole.ControlPlane).ToList();
        return controlPlanes.Count > 0 && controlPlanes.TrueForAll(machine => IsOnLink(machine, address)) ? address : null;
    }

    public static void Write(CommentedYamlBuilder lines, SpecDraft draft)
    {
        if (Choose(draft) is { } address)
        {
            lines.Text(2, "virtualIP", $"{address}");
        }
    }

    private static bool Has(DraftNode node, IPAddress address) =>
        IpText.Canonical(node.Address) == $"{address}"
        || UnassignedEndpoint.Addresses(node.Observation).Any(own => own.Address.Equals(address));

    private static bool IsOnLink(DraftNetwork machine, IPAddress address) =>
        new[] { machine.Main, machine.Cluster }
            .OfType<NetworkLink>()
            .SelectMany(link => machine.Seen(link.Name)!.Addresses)
            .Any(own => NetworkSettings.ParseRange(own)?.Contains(address) == true);
}
