using System.Buffers;
using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Tls;
using Slipway.Talos.Pki;

namespace Slipway.Talos.Tls;

/// <summary>
/// TLS stream with BouncyCastle's engine, which supports Ed25519 private keys, unlike .NET. Fully asynchronous. Supports one reader and one
/// writer at the same time, as HTTP/2 needs.
/// </summary>
public sealed partial class BcTlsStream : ConnectionStream
{
    // A TLS record holds 16 KiB of plaintext plus a header and an authentication tag.
    private const int RecordSize = 17 * 1024;

    // The engine is not thread-safe: hold this lock for every call, and never await inside it.
    private readonly Lock _gate = new();

    // Held while sending output of the engine, so that records keep their order.
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly Stream _inner;
    private readonly TlsProtocol _engine;
    private readonly IBcPeer _peer;
    private bool _ended;
    private TlsFailedException? _failure;

    private BcTlsStream(Stream inner, TlsProtocol engine, IBcPeer peer)
    {
        _inner = inner;
        _engine = engine;
        _peer = peer;
    }

    /// <summary>The peer's certificate, or null.</summary>
    public X509Certificate2? PeerCertificate => _peer.PeerChain is [var leaf, ..] ? leaf : null;

    /// <summary>Talos roles such as <c>os:admin</c>: the organizations of the peer's certificate.</summary>
    public IReadOnlyList<string> PeerRoles =>
        PeerCertificate is { } certificate ? DistinguishedNames.OrganizationsOf(certificate.SubjectName) : [];

    /// <summary><c>h2</c>, or null when the peer does not speak ALPN.</summary>
    public string? ApplicationProtocol => _peer.Protocol;

    /// <summary>
    /// Returns 0 at the end of the stream. With an empty <paramref name="buffer"/> it waits until data is available, which
    /// SocketsHttpHandler relies on.
    /// </summary>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            lock (_gate)
            {
                if (_failure is not null)
                {
                    throw _failure;
                }

                if (_engine.GetAvailableInputBytes() > 0)
                {
                    return buffer.Length == 0 ? 0 : ReadBuffered(buffer.Span);
                }
            }

            if (_ended || !await FeedEngineAsync(cancellationToken))
            {
                return 0;
            }
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (!buffer.IsEmpty)
        {
            var piece = buffer[..Math.Min(buffer.Length, 4 * RecordSize)];
            try
            {
                lock (_gate)
                {
                    _engine.WriteApplicationData(piece.Span);
                }
            }
            catch (Exception error) when (error is IOException or InvalidOperationException)
            {
                throw _failure ?? BcAlerts.Translate(error);
            }

            await FlushEngineAsync(cancellationToken);
            buffer = buffer[piece.Length..];
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => _inner.FlushAsync(cancellationToken);

    public override void Flush() { }

    /// <summary>Sends close_notify and closes the inner stream.</summary>
    public override async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            _engine.Close();
        }

        // Ignore errors: close_notify is optional, and the inner stream is disposed below.
        await FlushAlertAsync(CancellationToken.None);
        await _inner.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override void Dispose(bool disposing)
    {
        // Do not send close_notify, because that would block. HTTP/2 has already sent GOAWAY.
        if (disposing)
        {
            _inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private int ReadBuffered(Span<byte> target)
    {
        // One copy is needed, because the engine only supports arrays.
        var size = Math.Min(target.Length, _engine.GetAvailableInputBytes());
        var rented = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            var taken = _engine.ReadInput(rented, 0, size);
            rented.AsSpan(0, taken).CopyTo(target);
            return taken;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented, clearArray: true);
        }
    }

    /// <summary>Passes received bytes to the engine; returns false at the end of the stream.</summary>
    private async ValueTask<bool> FeedEngineAsync(CancellationToken cancellationToken)
    {
        // Wait with a zero-byte read, so that an idle connection does not hold a 17 KiB buffer.
        _ = await _inner.ReadAsync(Memory<byte>.Empty, cancellationToken);
        var rented = ArrayPool<byte>.Shared.Rent(RecordSize);
        try
        {
            var count = await _inner.ReadAsync(rented.AsMemory(0, RecordSize), cancellationToken);
            if (count == 0)
            {
                _ended = true;
                return false;
            }

            lock (_gate)
            {
                _engine.OfferInput(rented, 0, count);
                _ended = _engine.IsClosed;
            }
        }
        catch (TlsException error)
        {
            _failure = BcAlerts.Translate(error);
            await FlushAlertAsync(cancellationToken);
            throw _failure;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(rented);
        }

        // Reading can produce output: handshake messages, TLS 1.3 key updates, alerts.
        await FlushEngineAsync(cancellationToken);
        return true;
    }

    /// <summary>Tries to send the engine's alert; errors here must not hide the original failure.</summary>
    private async ValueTask FlushAlertAsync(CancellationToken cancellationToken)
    {
        try
        {
            await FlushEngineAsync(cancellationToken);
        }
        catch (Exception error) when (error is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // The peer has already closed the connection.
        }
    }

    private async ValueTask FlushEngineAsync(CancellationToken cancellationToken)
    {
        await _writing.WaitAsync(cancellationToken);
        try
        {
            while (true)
            {
                byte[] rented;
                int count;
                lock (_gate)
                {
                    var available = _engine.GetAvailableOutputBytes();
                    if (available == 0)
                    {
                        return;
                    }

                    rented = ArrayPool<byte>.Shared.Rent(available);
                    count = _engine.ReadOutput(rented, 0, available);
                }

                try
                {
                    await _inner.WriteAsync(rented.AsMemory(0, count), cancellationToken);
                }
                finally
                {
                    ArrayPool<byte>.Shared.Return(rented);
                }
            }
        }
        finally
        {
            _writing.Release();
        }
    }
}
