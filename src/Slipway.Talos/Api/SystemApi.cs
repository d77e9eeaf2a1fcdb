using System.Net;
using Google.Protobuf.WellKnownTypes;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>Version and clock of a node.</summary>
public sealed class SystemApi(TalosConnection connection)
{
    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);
    private readonly Wire.Time.TimeService.TimeServiceClient _time = new(connection.Invoker);

    /// <exception cref="SlipwayException">MaintenanceMode: Talos 1.12 and older do not serve this call in maintenance mode.</exception>
    public async Task<ReleaseVersion> VersionAsync(CancellationToken cancellationToken)
    {
        var tag = (await _machine.VersionAsync(new Empty(), cancellationToken: cancellationToken))
            .Messages.Only(connection, "Version")
            .Version_?.Tag;
        return ReleaseVersion.TryParse(tag, out var version)
            ? version
            : throw new SlipwayException(FailureReason.UntrustedPeer, $"{connection.Target}: invalid version '{tag}'")
            {
                Node = connection.Target.Name,
                Expected = "a version such as v1.13.9",
            };
    }

    /// <summary>Lists the addresses of the clients that are connected to the Talos API, except the node itself.</summary>
    /// <exception cref="SlipwayException">MaintenanceMode: Talos 1.12 and older do not serve this call in maintenance mode.</exception>
    internal async Task<IReadOnlyList<IPAddress>> ClientsAsync(CancellationToken cancellationToken)
    {
        var request = new Wire.Machine.NetstatRequest
        {
            Filter = Wire.Machine.NetstatRequest.Types.Filter.Connected,
            L4Proto = new() { Tcp = true, Tcp6 = true },
            Netns = new() { Hostnetwork = true },
        };
        var sockets = (await _machine.NetstatAsync(request, cancellationToken: cancellationToken)).Messages.Only(connection, "Netstat");
        return
        [
            .. sockets
                .Connectrecord.Where(socket =>
                    socket is { Localport: TalosTarget.DefaultPort, State: Wire.Machine.ConnectRecord.Types.State.Established }
                    && socket.Remoteip != socket.Localip
                )
                .Select(socket => IPAddress.TryParse(socket.Remoteip, out var address) ? address : null)
                .OfType<IPAddress>()
                .Distinct(),
        ];
    }

    /// <summary>Compares the node's clock with its NTP server, which must be reachable.</summary>
    public async Task<NodeClock> ClockAsync(CancellationToken cancellationToken)
    {
        var answer = (await _time.TimeAsync(new Empty(), cancellationToken: cancellationToken)).Messages.Only(connection, "Time");
        return new NodeClock(
            answer.Server,
            answer.Localtime?.ToDateTimeOffset() ?? default,
            answer.Remotetime?.ToDateTimeOffset() ?? default
        );
    }
}

/// <param name="Server">The NTP server that was asked.</param>
public sealed record NodeClock(string Server, DateTimeOffset Local, DateTimeOffset Reference);
