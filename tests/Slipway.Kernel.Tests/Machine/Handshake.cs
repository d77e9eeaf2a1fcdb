using System.Net;
using System.Net.Sockets;

namespace Slipway.Kernel.Tests.Machine;

internal static class Handshake
{
    private const int UserTimeout = 18; // TCP_USER_TIMEOUT

    /// <summary>Two SYNs are sent within this time.</summary>
    private const int Milliseconds = 1500;

    /// <summary>
    /// Connects, and returns <see cref="SocketError.TimedOut"/> where nothing comes back. The kernel keeps the time: on a busy machine a
    /// timer of this process can fire before an answer is read that has long arrived.
    /// </summary>
    public static async Task<SocketError> TryAsync(Socket socket, string address, int port)
    {
        socket.SetRawSocketOption((int)ProtocolType.Tcp, UserTimeout, BitConverter.GetBytes(Milliseconds));
        try
        {
            await socket.ConnectAsync(IPAddress.Parse(address), port, TestContext.Current.CancellationToken);
            return SocketError.Success;
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.TimedOut or SocketError.ConnectionRefused)
        {
            return error.SocketErrorCode;
        }
    }
}
