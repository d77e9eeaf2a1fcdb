using System.Net;
using System.Net.Sockets;

namespace Slipway.Testing;

/// <summary>A web server on a free port of loopback that answers one call after the other.</summary>
internal sealed class LoopbackServer : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Task _serving;

    /// <param name="answer">Writes the answer and its status; closing it is done here.</param>
    public LoopbackServer(Func<HttpListenerContext, Task> answer)
    {
        // The listener cannot choose a port by itself. A socket that is only bound reserves one, and lets the listener have it.
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        probe.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        Address = new Uri($"http://{probe.LocalEndPoint}");
        _listener.Prefixes.Add($"{Address}");
        _listener.Start();
        _serving = ServeAsync(answer);
    }

    public Uri Address { get; }

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
    }

    private async Task ServeAsync(Func<HttpListenerContext, Task> answer)
    {
        while (true)
        {
            try
            {
                var call = await _listener.GetContextAsync();
                await answer(call);
                call.Response.Close();
            }
            catch (Exception error) when (error is HttpListenerException or ObjectDisposedException)
            {
                return;
            }
        }
    }
}
