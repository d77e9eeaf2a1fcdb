using System.Net;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Nodes;

/// <summary>A machine's identity, and the address at which it answers now.</summary>
/// <param name="Name">In the rehearsal and its cluster.yaml; the hostname comes from the config.</param>
/// <param name="Index">From 0, over all nodes.</param>
/// <param name="Hardware">As the machine itself reports it.</param>
/// <param name="Talos">The version of the image that it boots.</param>
internal sealed record MachineInfo(string Name, int Index, NodeRole Role, IPAddress Address, NodeHardware Hardware, ReleaseVersion Talos)
{
    /// <summary>The address that it has from DHCP.</summary>
    public IPAddress Lease { get; } = Address;

    /// <summary>The loopback address that stands for a static one of a real network; null where <see cref="Lease"/> does.</summary>
    public IPAddress? Static { get; init; }
}
