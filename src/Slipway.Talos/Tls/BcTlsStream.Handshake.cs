using Org.BouncyCastle.Tls;

namespace Slipway.Talos.Tls;

public sealed partial class BcTlsStream
{
    /// <summary>Performs the handshake as client. On failure the caller must dispose <paramref name="inner"/>.</summary>
    /// <exception cref="TlsFailedException">The handshake failed; the peer got a matching alert.</exception>
    public static async Task<BcTlsStream> AuthenticateAsClientAsync(
        Stream inner,
        BcTlsClientOptions options,
        CancellationToken cancellationToken
    )
    {
        var engine = new TlsClientProtocol();
        var client = new BcClient(new TalosTlsCrypto(), options);
        var stream = new BcTlsStream(inner, engine, client);
        await stream.HandshakeAsync(() => engine.Connect(client), cancellationToken);
        return stream;
    }

    /// <summary>Performs the handshake as server. On failure the caller must dispose <paramref name="inner"/>.</summary>
    /// <exception cref="TlsFailedException">The handshake failed; the peer got a matching alert.</exception>
    public static async Task<BcTlsStream> AuthenticateAsServerAsync(
        Stream inner,
        BcTlsServerOptions options,
        CancellationToken cancellationToken
    )
    {
        var engine = new TlsServerProtocol();
        var server = new BcServer(new TalosTlsCrypto(), options);
        var stream = new BcTlsStream(inner, engine, server);
        await stream.HandshakeAsync(() => engine.Accept(server), cancellationToken);
        return stream;
    }

    private async Task HandshakeAsync(Action begin, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            begin();
        }

        await FlushEngineAsync(cancellationToken);
        while (IsHandshaking())
        {
            if (!await FeedEngineAsync(cancellationToken))
            {
                throw new TlsFailedException(TlsFailure.Cut, "the peer closed the connection during the TLS handshake");
            }
        }
    }

    private bool IsHandshaking()
    {
        lock (_gate)
        {
            return _engine.IsHandshaking;
        }
    }
}
