using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Tls;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Kestrel connection middleware for one node. Rejects the connection, or performs the TLS handshake with the current certificate.
/// </summary>
internal sealed class NodeTls(RehearsedNode node, NodeCertificates certificates)
{
    /// <summary>
    /// Limits how long an idle peer can hold a connection before the handshake. Measured in real time, because the sockets are real.
    /// </summary>
    private static readonly TimeSpan s_handshakeTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<SocketStream, bool> _open = new();

    /// <summary>Ends all connections when the node's API stops.</summary>
    public void EndAll()
    {
        foreach (var socket in _open.Keys)
        {
            socket.End();
        }
    }

    public async Task HandleAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var remote = (IPEndPoint)connection.RemoteEndPoint!;
        var client = new IPEndPoint(node.Simulation.NatAddress ?? remote.Address, remote.Port);

        // Talos drops the packets instead. A reset spares the client a timeout in real time.
        if (!node.Admits(client.Address, LoopbackBlock.TalosPort) || certificates.Now() is not var (options, generation, api))
        {
            connection.Abort();
            return;
        }

        var socket = new SocketStream(connection);
        _open[socket] = true;
        node.Clients[client] = true;
        var transport = connection.Transport;
        try
        {
            if (await ShakeHandsAsync(socket, options, connection.ConnectionClosed) is not { } stream)
            {
                connection.Abort();
                return;
            }

            await using (stream)
            {
                // The node may have gone down since its certificate was selected.
                if (node.ApiGeneration != generation)
                {
                    connection.Abort();
                    return;
                }

                var answers = new ResponseTrackingStream(stream);
                connection.Features.Set(
                    new NodeConnection(node, client.Address, generation, api, stream.PeerRoles, connection, socket, answers)
                );
                connection.Transport = new TlsPipe(answers);
                await next(connection);
                await connection.Transport.Input.CompleteAsync();
                await connection.Transport.Output.CompleteAsync();
            }
        }
        catch (IOException)
        {
            // The peer or the node disconnected, so the error cannot be reported.
        }
        finally
        {
            _open.TryRemove(socket, out _);
            node.Clients.TryRemove(client, out _);
            connection.Transport = transport;
        }
    }

    private async Task<BcTlsStream?> ShakeHandsAsync(SocketStream socket, BcTlsServerOptions options, CancellationToken cancellationToken)
    {
        using var busy = node.Simulation.Clock.Busy();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(s_handshakeTimeout);
        try
        {
            return await BcTlsStream.AuthenticateAsServerAsync(socket, options, limit.Token);
        }
        catch (Exception error)
            when (error is IOException or OperationCanceledException or ConnectionAbortedException or ConnectionResetException)
        {
            return null;
        }
    }

    private sealed class TlsPipe(Stream stream) : IDuplexPipe
    {
        // Zero-byte reads keep an idle connection free of a pinned buffer.
        public PipeReader Input { get; } = PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true, useZeroByteReads: true));

        public PipeWriter Output { get; } = PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));
    }
}

/// <summary>Exposes a Kestrel connection as the stream below TLS. Writes bypass Kestrel's buffer and go straight to the socket.</summary>
internal sealed class SocketStream(ConnectionContext connection) : ConnectionStream
{
    private readonly Stream _input = connection.Transport.Input.AsStream(leaveOpen: true);
    private readonly Socket _socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;

    /// <summary>
    /// Shuts down the sending side and lets the client close the connection. A reset would fail the client's next write and discard the
    /// responses that it has not read yet.
    /// </summary>
    public void End()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The client has already closed the connection.
        }
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _input.ReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await _socket.SendAsync(buffer, cancellationToken);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // Ignore the error, or Kestrel would reset the connection. Kestrel detects the closed connection on its next read.
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush() { }
}
