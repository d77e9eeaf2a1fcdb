using System.Net.Sockets;

namespace Slipway.Kernel.Tests.Firewall;

internal static class Datagrams
{
    /// <summary>A datagram that should not come gives no event to wait for, so only that wait is short.</summary>
    public static void AssertArrives(bool expected, Socket receiver) =>
        Assert.Equal(expected, receiver.Poll(TimeSpan.FromSeconds(expected ? 60 : 1.5), SelectMode.SelectRead));
}
