using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Slipway.Testing.Kernel;

/// <summary>Binds sockets to ports that a test may have used before.</summary>
internal static class FreePorts
{
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Waits until the port is free, and binds it. A program that another test starts has this process's descriptors for a moment, so a
    /// socket can keep its port after it was closed.
    /// </summary>
    public static void BindWhenFree(this Socket socket, IPEndPoint local)
    {
        for (var waited = Stopwatch.StartNew(); ; Thread.Sleep(10))
        {
            try
            {
                socket.Bind(local);
                return;
            }
            catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse && waited.Elapsed < s_patience)
            {
                // The holder lets go when it has loaded its program.
            }
        }
    }
}
