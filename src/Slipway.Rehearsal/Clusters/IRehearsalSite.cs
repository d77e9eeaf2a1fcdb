using System.Net;
using System.Net.Sockets;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// An environment in which rehearsed machines run on separate hosts with an external Kubernetes, instead of on loopback addresses with the
/// simulated API.
/// </summary>
internal interface IRehearsalSite : IRehearsedKubernetes
{
    /// <summary>The address at which the Kubernetes API will listen.</summary>
    Uri Endpoint { get; }

    /// <summary>The source address of this computer's connections to the machines.</summary>
    IPAddress OperatorAddress { get; }

    /// <param name="machine">The machine's index; control planes come first.</param>
    IPAddress AddressOf(int machine);

    /// <summary>Binds a socket on the host that has this address.</summary>
    Socket Bind(EndPoint endPoint);

    /// <summary>Reads a file that a pod has written to a machine's data disk; null if the path names no such file.</summary>
    string? ReadVolumeFile(RehearsedNode machine, string path);

    /// <summary>Called once, before the machines are switched on.</summary>
    void Attach(IReadOnlyList<RehearsedNode> machines);
}
