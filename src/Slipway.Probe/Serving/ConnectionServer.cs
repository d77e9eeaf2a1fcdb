using System.Net;
using System.Net.Sockets;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Serving;

/// <summary>The TCP server. Echoes on the accepting thread, and starts a thread for each throughput stream.</summary>
internal sealed class ConnectionServer : IDisposable
{
    private const int MaxStreams = 64;
    private const int Patience = 1000;

    /// <summary>
    /// The socket timeout of a throughput stream, in milliseconds. It is longer than for other connections, because a stream blocks no
    /// other client and its sender may pause on a busy node.
    /// </summary>
    private const int StreamPatience = 10_000;

    private readonly ulong _key;
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly ManualResetEventSlim _started = new();
    private int _streams;

    public ConnectionServer(int port, ulong key)
    {
        _key = key;
        _listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        _listener.Bind(new IPEndPoint(IPAddress.Any, port));
        _listener.Listen(1024);
    }

    public bool RealTime { get; private set; }

    /// <summary>The number of connections that sent the correct key.</summary>
    public long Count { get; private set; }

    /// <summary>Starts the accepting thread, which runs until the process exits.</summary>
    public void Start()
    {
        new Thread(Accept) { IsBackground = true }.Start();
        _started.Wait();
    }

    public void Dispose() => _started.Dispose();

    private void Accept()
    {
        RealTime = Libc.TryRealTime();
        _started.Set();
        var message = new byte[Message.Length];
        while (true)
        {
            try
            {
                var client = _listener.Accept();
                if (!Answer(client, message))
                {
                    client.Dispose();
                }
            }
            catch (SocketException)
            {
                // The client disconnected; continue with the next client.
            }
        }
    }

    /// <summary>Handles a connection. Returns true if a stream thread has taken ownership of it.</summary>
    private bool Answer(Socket client, byte[] message)
    {
        client.NoDelay = true;
        client.ReceiveTimeout = Patience;
        client.SendTimeout = Patience;
        if (!Sockets.TryFill(client, message) || Message.Kind(message, _key) is not { } kind)
        {
            return false;
        }

        Count++;
        if (kind != MessageKind.Count || Volatile.Read(ref _streams) >= MaxStreams)
        {
            client.Send(message);
            return false;
        }

        Interlocked.Increment(ref _streams);
        new Thread(() => Drain(client)) { IsBackground = true }.Start();
        return true;
    }

    private void Drain(Socket client)
    {
        try
        {
            using (client)
            {
                client.ReceiveTimeout = StreamPatience;
                client.SendTimeout = StreamPatience;
                var buffer = new byte[1 << 18];
                var received = 0L;
                for (int read; (read = client.Receive(buffer)) > 0; )
                {
                    received += read;
                }

                var answer = Message.Create(_key, MessageKind.Count);
                Message.WriteNumbers(answer, received, 0);
                client.Send(answer);
            }
        }
        catch (SocketException)
        {
            // The client detects the failure from the missing response.
        }
        finally
        {
            Interlocked.Decrement(ref _streams);
        }
    }
}
