using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Slipway.Testing.Kernel;

/// <summary>A Solana RPC in a network of the test's. It tells of the cluster that it is given, or does something else instead.</summary>
internal sealed class SolanaRpc : IDisposable
{
    private readonly Socket _listener;
    private readonly X509Certificate2? _certificate;
    private readonly Thread _thread;

    /// <param name="certificate">For https; null for http.</param>
    public SolanaRpc(NetworkNamespace home, string at, SolanaCluster cluster, X509Certificate2? certificate = null)
    {
        Cluster = cluster;
        _certificate = certificate;
        _listener = home.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        _listener.BindWhenFree(IPEndPoint.Parse(at));
        _listener.Listen();
        _thread = new Thread(Serve) { IsBackground = true, Name = "Solana RPC" };
        _thread.Start();
    }

    /// <summary>What is told of.</summary>
    public SolanaCluster Cluster { get; set; }

    /// <summary>Gives the body of the answer to a request, in the place of <see cref="Cluster"/>.</summary>
    public Func<string, string>? Answers { get; set; }

    /// <summary>Called with the connection in the place of an answer; the connection ends after it.</summary>
    public Action<Stream>? Instead { get; set; }

    public static void Answer(Stream stream, string body, string status = "200 OK", string more = "") =>
        stream.Write(
            Encoding.UTF8.GetBytes(
                $"HTTP/1.1 {status}\r\nContent-Type: application/json\r\nContent-Length: "
                    + $"{Encoding.UTF8.GetByteCount(body)}\r\n{more}\r\n{body}"
            )
        );

    public void Dispose()
    {
        _listener.Dispose();
        _thread.Join();
    }

    private void Serve()
    {
        while (true)
        {
            try
            {
                var client = _listener.Accept();
                // Parallel tests block the threads of the pool, and an agent waits only a second for its answer.
                new Thread(() => One(client)) { IsBackground = true }.Start();
            }
            catch (SocketException)
            {
                // The end of the test.
                return;
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private void One(Socket client)
    {
        try
        {
            using Stream plain = new NetworkStream(client, ownsSocket: true);
            using var stream = _certificate is null ? plain : new SslStream(plain);
            (stream as SslStream)?.AuthenticateAsServer(_certificate!);
            while (Request(stream) is { } request)
            {
                if (Instead is { } act)
                {
                    act(stream);
                    return;
                }

                Answer(stream, (Answers ?? Cluster.Answer)(request));
            }
        }
        catch (Exception end) when (end is IOException or System.Security.Authentication.AuthenticationException or ObjectDisposedException)
        {
            // The client has had enough.
        }
    }

    /// <summary>Head and body; null at the end of the connection.</summary>
    private static string? Request(Stream stream)
    {
        var buffer = new byte[8192];
        var held = 0;
        while (!Encoding.ASCII.GetString(buffer, 0, held).EndsWith('}'))
        {
            var read = stream.Read(buffer, held, buffer.Length - held);
            if (read == 0)
            {
                return null;
            }

            held += read;
        }

        return Encoding.ASCII.GetString(buffer, 0, held);
    }
}
