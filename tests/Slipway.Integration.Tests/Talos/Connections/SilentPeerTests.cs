using System.Net;
using System.Net.Sockets;
using Google.Protobuf.WellKnownTypes;
using Slipway.Core.Failures;
using Slipway.Talos.Connections;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Integration.Tests.Talos.Connections;

public sealed class SilentPeerTests
{
    /// <summary>As a machine does whose kernel lives and whose Talos hangs.</summary>
    [Fact]
    public async Task Of_a_peer_that_takes_the_connection_and_says_nothing_the_time_is_told_and_no_setting_of_dotnet()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var target = new TalosTarget
        {
            Name = "w1",
            Host = "127.0.0.1",
            Port = ((IPEndPoint)listener.LocalEndpoint).Port,
        };
        using var connection = new TalosChannelFactory { ConnectTimeout = TimeSpan.FromMilliseconds(500) }.Connect(
            target,
            TalosCredentials.Maintenance(null)
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(async () =>
            await new MachineService.MachineServiceClient(connection.Invoker).VersionAsync(
                new Empty(),
                cancellationToken: TestContext.Current.CancellationToken
            )
        );

        Assert.Equal((FailureReason.Unreachable, "no response within 0.5 s"), (error.Reason, error.Found));
    }
}
