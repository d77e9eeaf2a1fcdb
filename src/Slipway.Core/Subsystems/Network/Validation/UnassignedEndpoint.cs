using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Fit;

/// <summary>An endpoint whose IP address is neither a node's address nor a virtual IP, so that only a load balancer can serve it.</summary>
/// <param name="IsOnLink">True if the address is in a subnet of the control planes, where a virtual IP would work.</param>
internal sealed record UnassignedEndpoint(IPAddress Address, bool IsOnLink)
{
    public string Cause => $"nothing raises the endpoint's address {Address}: it belongs to no node, and is no virtual IP of the spec";

    public string Fix =>
        IsOnLink
            ? $"set 'virtualIP: {Address}' under 'network' in the spec; if the address is a load balancer's, start that first"
            : $"start the load balancer at {Address}, or use a free address of the control planes' network as endpoint and virtualIP";

    /// <summary>Returns the possible fixes. Only the operator knows what the address was meant to be.</summary>
    public NextStep SuggestFix(ClusterSpec spec, ObservedState observed)
    {
        var leaseHolder = FindLeaseHolder(spec);
        var target = NodeEndpoints.FindAlternative(spec, observed) ?? leaseHolder ?? spec.ControlPlanes.First();
        // The address of a node in maintenance mode is a DHCP lease that may be handed out again, so never suggest it as a virtual IP.
        return leaseHolder is null
            ? NodeEndpoints.SuggestMove(target, "if the address was a control plane's, ").After(Fix)
            : NodeEndpoints.SuggestMove(target, $"{Address} is only the maintenanceAddress of {leaseHolder.Name}: ");
    }

    /// <summary>Finds the control plane whose maintenance mode address is the endpoint's address; null if there is none.</summary>
    public NodeSpec? FindLeaseHolder(ClusterSpec spec) =>
        spec.ControlPlanes.FirstOrDefault(node => node.MaintenanceAddress == $"{Address}");

    /// <summary>Finds an unassigned endpoint address; null if the endpoint is a DNS name, a node's address or a virtual IP.</summary>
    /// <param name="seen">The observed nodes by name, which supply the addresses that DHCP assigned.</param>
    public static UnassignedEndpoint? Find(ClusterSpec spec, IReadOnlyDictionary<string, NodeObservation> seen)
    {
        if (spec.FindForeignEndpoint() is not { } address)
        {
            return null;
        }

        var live = spec.ControlPlanes.SelectMany(node => Addresses(seen.GetValueOrDefault(node.Name))).ToList();
        // A virtual IP that was removed from the spec is still assigned, as a /32 or /128. A DHCP lease has a shorter prefix.
        return live.Exists(own => own.Address.Equals(address) && own.Prefix < own.Bits)
            ? null
            : new UnassignedEndpoint(
                address,
                live.Exists(own => own.Contains(address)) || spec.ControlPlanes.Any(node => spec.NetworkOf(node).IsOnLink(address) == true)
            );
    }

    /// <summary>
    /// Like the other overload, but also returns null if the control planes run their own virtual IP manager, such as kube-vip.
    /// </summary>
    public static UnassignedEndpoint? Find(DesiredState desired, ObservedState observed) =>
        Find(desired.Spec, observed.Nodes) is { } free
        && !desired.Spec.ControlPlanes.Any(node => RunsOwnFailover(desired.Configs.GetValueOrDefault(node.Name)?.Reveal() ?? ""))
            ? free
            : null;

    public static IEnumerable<Cidr> Addresses(NodeObservation? seen) =>
        (seen?.Links ?? []).SelectMany(link => link.Addresses).Select(NetworkSettings.ParseRange).OfType<Cidr>();

    /// <summary>True if a config or patch mentions kube-vip or keepalived, which manage a virtual IP themselves.</summary>
    public static bool RunsOwnFailover(string config) =>
        config
            .Split('\n')
            .Select(line => line.Split('#')[0])
            .Any(line => line.Contains("kube-vip", StringComparison.Ordinal) || line.Contains("keepalived", StringComparison.Ordinal));
}
