namespace Slipway.Core.Policies.Simulation;

/// <summary>The XDP filters of the nodes, which see a packet before Cilium and Talos' firewall do.</summary>
internal interface IPacketFilters
{
    /// <summary>Returns a key that is equal for nodes whose filters decide alike.</summary>
    string KindOf(NetworkEnd node);

    /// <summary>Combines the verdict of the other layers with that of the destination's filter.</summary>
    PolicyVerdict Correct(PolicyVerdict verdict, NetworkEnd source, NetworkEnd destination, int port, Transport transport);
}
