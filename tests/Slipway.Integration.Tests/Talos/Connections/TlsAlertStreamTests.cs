using System.Security.Authentication;
using Microsoft.Extensions.Time.Testing;
using Slipway.Talos.Connections;
using Slipway.Talos.Tls;

namespace Slipway.Integration.Tests.Talos.Connections;

public sealed class TlsAlertStreamTests
{
    [Fact]
    public async Task A_write_that_fails_before_the_read_has_the_reason_of_the_read()
    {
        await using var stream = new TlsAlertStream(new RefusedStream(), new FakeTimeProvider(), _ => { });

        var write = stream.WriteAsync(new byte[1], TestContext.Current.CancellationToken).AsTask();
        var read = stream.ReadAsync(new byte[1], TestContext.Current.CancellationToken).AsTask();

        Assert.Equal(TlsFailure.RefusedByPeer, (await Assert.ThrowsAsync<TlsFailedException>(() => read)).Failure);
        Assert.Equal(TlsFailure.RefusedByPeer, (await Assert.ThrowsAsync<TlsFailedException>(() => write)).Failure);
    }

    /// <summary>Fails as SslStream on OpenSSL does after the server's alert.</summary>
    private sealed class RefusedStream : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            throw new IOException("decryption failed", new AuthenticationException("SSL routines::tlsv1 alert unknown ca"));

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            throw new IOException("encryption failed", new AuthenticationException("Operation failed with error - 5."));
    }
}
