using Slipway.Talos.Tls;

namespace Slipway.Talos.Connections;

/// <summary>
/// Restores the reason when a server rejects the client certificate. In TLS 1.3 this alert arrives with the first read, and <see
/// cref="System.Net.Security.SslStream"/> reports only a general I/O error.
/// </summary>
/// <param name="report">
/// Called with the TLS error, because HTTP/2 does not always report it, or with null once the server has responded.
/// </param>
internal sealed class TlsAlertStream(Stream inner, TimeProvider time, Action<TlsFailedException?> report) : ConnectionStream
{
    /// <summary>How long a failed write waits for the reading thread to report the TLS alert.</summary>
    private static readonly TimeSpan s_readerDelay = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<TlsFailedException> _alert = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Finds the TLS alert in OpenSSL's message, because .NET does not expose its number.</summary>
    internal static TlsFailedException Translate(Exception error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (cause.Message.Contains("alert", StringComparison.OrdinalIgnoreCase))
            {
                var alert = cause.Message[(cause.Message.LastIndexOf(':') + 1)..];
                return alert.Contains("certificate expired", StringComparison.OrdinalIgnoreCase)
                        ? TlsFailedException.OutsidePeersTime(error)
                    : IsRefusal(alert)
                        ? new TlsFailedException(TlsFailure.RefusedByPeer, $"the peer rejected the client certificate ({alert})", error)
                    : new TlsFailedException(TlsFailure.Protocol, $"the peer closed the TLS connection ({alert})", error);
            }
        }

        return new TlsFailedException(TlsFailure.Protocol, $"TLS failed: {(error.InnerException ?? error).Message}", error);
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            var read = await inner.ReadAsync(buffer, cancellationToken);
            if (read > 0)
            {
                report(null);
            }

            return read;
        }
        catch (TlsFailedException error)
        {
            report(error);
            throw;
        }
        catch (IOException error) when (IsFromTls(error))
        {
            var failure = Translate(error.InnerException!);
            report(failure);
            _alert.TrySetResult(failure);
            throw failure;
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await inner.WriteAsync(buffer, cancellationToken);
        }
        catch (IOException error) when (error is not TlsFailedException && IsFromTls(error))
        {
            // After a read has consumed the TLS alert, writes fail without a reason, possibly before that read returns. Wait for the alert.
            await Task.WhenAny(_alert.Task, Task.Delay(s_readerDelay, time, cancellationToken));
            if (_alert.Task.IsCompleted)
            {
                throw await _alert.Task;
            }

            throw;
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => inner.Write(buffer, offset, count);

    public override void Flush() => inner.Flush();

    public override async ValueTask DisposeAsync()
    {
        await inner.DisposeAsync();
        await base.DisposeAsync();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private static bool IsFromTls(IOException error) =>
        error.InnerException is not (null or System.Net.Sockets.SocketException or ObjectDisposedException);

    private static bool IsRefusal(string alert) =>
        alert.Contains("certificate", StringComparison.OrdinalIgnoreCase)
        || alert.Contains("unknown ca", StringComparison.OrdinalIgnoreCase)
        || alert.Contains("access denied", StringComparison.OrdinalIgnoreCase);
}
