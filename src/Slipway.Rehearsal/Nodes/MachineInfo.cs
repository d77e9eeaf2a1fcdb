using System.Net;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Nodes;

/// <summary>A machine's identity and its current address.</summary>
/// <param name="Name">The machine's name in the rehearsal and its cluster.yaml. The hostname comes from the machine config.</param>
/// <param name="Index">The zero-based index among all nodes.</param>
/// <param name="Hardware">The hardware as the machine reports it.</param>
/// <param name="Talos">The version of the image that it boots.</param>
internal sealed record MachineInfo(string Name, int Index, NodeRole Role, IPAddress Address, NodeHardware Hardware, ReleaseVersion Talos)
{
    /// <summary>The machine's DHCP address.</summary>
    public IPAddress Lease { get; } = Address;

    /// <summary>
    /// The loopback address that simulates the machine's static address, or null if the machine stays at <see cref="Lease"/>.
    /// </summary>
    public IPAddress? Static { get; init; }
}
