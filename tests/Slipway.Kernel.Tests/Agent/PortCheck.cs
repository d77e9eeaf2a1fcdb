using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>
/// What an Agave validator does before it starts: it asks an entrypoint to come back to each of its ports, by a datagram of one zero byte
/// or by a TCP connection, and ends when one does not hear of it. Both ends are here, and speak to each other as the real ones do (Agave:
/// net-utils, ip_echo_server and ip_echo_client): four zero bytes, four TCP ports and four UDP ports as little-endian words, and a line
/// break.
/// </summary>
internal sealed class PortCheck : IDisposable
{
    private const int PortsARequest = 4;
    private const int Header = 4;
    private const int RequestBytes = Header + (2 * PortsARequest * sizeof(ushort)) + 1;
    private const int ResponseBytes = 27;

    /// <summary>The client's own; it also asks again after it.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    private readonly IPAddress _node = IPAddress.Parse("10.77.0.1");
    private readonly VethPair _wire;
    private readonly Socket _entrypoint;
    private readonly Thread _answering;
    private readonly List<Socket> _bound = [];

    public PortCheck(VethPair wire)
    {
        _wire = wire;
        _entrypoint = wire.World.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        _entrypoint.Bind(new IPEndPoint(IPAddress.Parse("10.77.0.2"), 8001));
        _entrypoint.Listen();
        _answering = new Thread(AnswerAll) { IsBackground = true, Name = "entrypoint" };
        _answering.Start();
    }

    /// <summary>Binds the ports, asks for a visit to each, and gives those that had none.</summary>
    public IReadOnlyList<int> Unreached(ProtocolType protocol, IReadOnlyList<int> ports)
    {
        var unreached = new List<int>();
        foreach (var some in ports.Chunk(PortsARequest))
        {
            var sockets = some.Select(port => Bind(protocol, port)).ToList();
            Probe(protocol, some);
            unreached.AddRange(some.Where((_, index) => !IsVisited(sockets[index])));
        }

        return unreached;
    }

    public void Dispose()
    {
        _entrypoint.Dispose();
        _answering.Join();
        _bound.ForEach(socket => socket.Dispose());
    }

    private static bool IsVisited(Socket socket) =>
        socket.Poll(s_patience, SelectMode.SelectRead) && (socket.ProtocolType == ProtocolType.Tcp || socket.Receive(new byte[2]) == 1);

    private Socket Bind(ProtocolType protocol, int port)
    {
        var type = protocol == ProtocolType.Tcp ? SocketType.Stream : SocketType.Dgram;
        var socket = _wire.Node.Inside(() => new Socket(AddressFamily.InterNetwork, type, protocol));
        _bound.Add(socket);
        socket.BindWhenFree(new IPEndPoint(_node, port));
        if (protocol == ProtocolType.Tcp)
        {
            socket.Listen();
        }

        return socket;
    }

    private void Probe(ProtocolType protocol, int[] ports)
    {
        var request = new byte[RequestBytes];
        for (var i = 0; i < ports.Length; i++)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(
                request.AsSpan(Header + (((protocol == ProtocolType.Tcp ? 0 : PortsARequest) + i) * sizeof(ushort))),
                (ushort)ports[i]
            );
        }

        request[^1] = (byte)'\n';
        using var client = _wire.Node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        client.Bind(new IPEndPoint(_node, 0));
        client.Connect(_entrypoint.LocalEndPoint!);
        client.Send(request);
        // The answer comes after the visits, and none where a TCP port was not reached.
        client.ReceiveTimeout = (int)(2 * s_patience.TotalMilliseconds);
        client.Receive(new byte[ResponseBytes]);
    }

    private void AnswerAll()
    {
        try
        {
            while (true)
            {
                using var client = _entrypoint.Accept();
                Answer(client);
            }
        }
        catch (Exception end) when (end is SocketException or ObjectDisposedException)
        {
            // The end of the test.
        }
    }

    private void Answer(Socket client)
    {
        var request = new byte[RequestBytes];
        using var stream = new NetworkStream(client);
        stream.ReadExactly(request);
        var host = ((IPEndPoint)client.RemoteEndPoint!).Address;
        for (var i = 0; i < 2 * PortsARequest; i++)
        {
            var port = BinaryPrimitives.ReadUInt16LittleEndian(request.AsSpan(Header + (i * sizeof(ushort))));
            if (port != 0)
            {
                Visit(i < PortsARequest ? ProtocolType.Tcp : ProtocolType.Udp, new IPEndPoint(host, port));
            }
        }

        stream.Write(new byte[ResponseBytes]);
    }

    private void Visit(ProtocolType protocol, IPEndPoint port)
    {
        using var socket = _wire.World.Inside(() =>
            new Socket(AddressFamily.InterNetwork, protocol == ProtocolType.Tcp ? SocketType.Stream : SocketType.Dgram, protocol)
        );
        if (protocol == ProtocolType.Udp)
        {
            socket.SendTo([0], port);
            return;
        }

        using var patience = new CancellationTokenSource(s_patience);
        try
        {
            socket.ConnectAsync(port, patience.Token).AsTask().GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            // Who asked will see that nobody came.
        }
    }
}
