using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>A Kestrel transport whose listening addresses can change at run time. Kestrel's default transport uses a fixed list.</summary>
internal sealed class ApiSockets : IConnectionListenerFactory, IConnectionListener
{
    private readonly Lock _gate = new();
    private readonly Dictionary<IPEndPoint, Address> _addresses = [];
    private readonly Channel<ConnectionContext> _accepted = Channel.CreateUnbounded<ConnectionContext>();
    private readonly SocketConnectionContextFactory _contexts = new(new SocketConnectionFactoryOptions(), NullLogger.Instance);

    public EndPoint EndPoint { get; private set; } = new IPEndPoint(IPAddress.Loopback, 0);

    /// <summary>Returns false if the firewall of the named server drops a new connection from the address.</summary>
    public Func<string, IPAddress, bool> Admits { get; init; } = (_, _) => true;

    /// <summary>Listens at these addresses and no others. Cuts the connections of an address whose server changes.</summary>
    /// <param name="servers">The name of the server behind each address; null accepts connections and cuts them at once.</param>
    /// <exception cref="SocketException">An address is in use.</exception>
    public void Listen(IReadOnlyDictionary<IPEndPoint, string?> servers)
    {
        lock (_gate)
        {
            foreach (var (endPoint, gone) in _addresses.Where(pair => !servers.ContainsKey(pair.Key)).ToList())
            {
                _addresses.Remove(endPoint);
                gone.Socket.Dispose();
                gone.Serve(null);
            }

            foreach (var (endPoint, server) in servers)
            {
                (_addresses.GetValueOrDefault(endPoint) ?? Open(endPoint)).Serve(server);
            }
        }
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken)
    {
        EndPoint = endpoint;
        return ValueTask.FromResult<IConnectionListener>(this);
    }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
        await _accepted.Reader.WaitToReadAsync(cancellationToken) ? await _accepted.Reader.ReadAsync(cancellationToken) : null;

    public ValueTask UnbindAsync(CancellationToken cancellationToken)
    {
        Listen(new Dictionary<IPEndPoint, string?>());
        _accepted.Writer.TryComplete();
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await UnbindAsync(CancellationToken.None);
        _contexts.Dispose();
    }

    private Address Open(IPEndPoint endPoint)
    {
        var address = new Address(SocketTransportOptions.CreateDefaultBoundListenSocket(endPoint));
        address.Socket.Listen();
        _addresses[endPoint] = address;
        _ = Task.Run(() => AcceptAllAsync(address));
        return address;
    }

    private async Task AcceptAllAsync(Address address)
    {
        while (!address.Socket.SafeHandle.IsClosed)
        {
            try
            {
                Admit(address, await address.Socket.AcceptAsync());
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // The address was removed, or a client aborted its connection.
            }
        }
    }

    private void Admit(Address address, Socket client)
    {
        lock (_gate)
        {
            if (address.Server is null || !Admits(address.Server, ((IPEndPoint)client.RemoteEndPoint!).Address))
            {
                client.Dispose();
                return;
            }

            client.NoDelay = true;
            var connection = _contexts.Create(client);
            address.Clients.RemoveAll(other => other.Socket.SafeHandle.IsClosed);
            address.Clients.Add((client, connection));
            _accepted.Writer.TryWrite(connection);
        }
    }

    private sealed class Address(Socket socket)
    {
        public Socket Socket => socket;

        public string? Server { get; private set; }

        public List<(Socket Socket, ConnectionContext Connection)> Clients { get; } = [];

        public void Serve(string? server)
        {
            if (server != Server)
            {
                Server = server;
                Clients.ForEach(client => client.Connection.Abort());
                Clients.Clear();
            }
        }
    }
}
