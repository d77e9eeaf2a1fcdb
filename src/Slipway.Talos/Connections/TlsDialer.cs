using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;

namespace Slipway.Talos.Connections;

/// <summary>
/// Opens the TCP and TLS connections of a gRPC channel. Uses .NET's TLS for ECDSA identities, and BouncyCastle for Ed25519 ones and for
/// maintenance mode, where only BouncyCastle reports whether the server requests a client certificate. Outside Linux it always uses
/// BouncyCastle, because the system's TLS cannot talk to a node with an Ed25519 certificate.
/// </summary>
internal sealed class TlsDialer(TalosTarget target, TalosCredentials credentials, ProxySettings proxy)
{
    private Stream? _tcp;
    private string? _fingerprint;
    private string? _firstKey;
    private TlsFailedException? _lateFailure;

    /// <summary>Fingerprint of the node's last certificate, trusted or not.</summary>
    public string? Fingerprint => Volatile.Read(ref _fingerprint);

    /// <summary>The error that closed a connection after its handshake; null once the node has responded on a later connection.</summary>
    public TlsFailedException? LateFailure => Volatile.Read(ref _lateFailure);

    /// <summary>False before the first connection, and when the last one has ended.</summary>
    public bool IsOpen => Volatile.Read(ref _tcp)?.CanRead == true;

    public static TimeoutException TimedOut(TalosTarget target, TimeSpan timeout, ProxySettings proxy) =>
        new(
            string.Create(CultureInfo.InvariantCulture, $"no response within {timeout.TotalSeconds:0.#} s")
                + TcpDialer.DescribeRoute(target.Host, target.Port, proxy)
        );

    /// <param name="timeout">The timeout for the TCP connection and the TLS handshake together.</param>
    /// <exception cref="TimeoutException">
    /// The timeout expired. Unlike the HTTP handler's own exception, this one has a readable message.
    /// </exception>
    public async ValueTask<Stream> DialAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            return await DialAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw TimedOut(target, timeout, proxy);
        }
    }

    private async Task<Stream> DialAsync(CancellationToken cancellationToken)
    {
        var tcp = await TcpDialer.ConnectAsync(target.Host, target.Port, proxy, cancellationToken);
        try
        {
            Stream tls =
                credentials.Identity is null or { IsEd25519: true } || !OperatingSystem.IsLinux()
                    ? await WithBouncyCastleAsync(tcp, cancellationToken)
                    : await WithSslStreamAsync(tcp, credentials.Identity, cancellationToken);
            Volatile.Write(ref _tcp, tcp);
            return new TlsAlertStream(tls, TimeProvider.System, failure => Volatile.Write(ref _lateFailure, failure));
        }
        catch
        {
            await tcp.DisposeAsync();
            throw;
        }
    }

    private Task<BcTlsStream> WithBouncyCastleAsync(Stream tcp, CancellationToken cancellationToken) =>
        BcTlsStream.AuthenticateAsClientAsync(
            tcp,
            new BcTlsClientOptions
            {
                Host = target.Host,
                Trust = new FingerprintRecordingTrust(this),
                Identity = credentials.Identity,
            },
            cancellationToken
        );

    private async Task<SslStream> WithSslStreamAsync(Stream tcp, TlsIdentity identity, CancellationToken cancellationToken)
    {
        TlsFailedException? failure = null;
        var ssl = new SslStream(tcp);
        try
        {
            await ssl.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = target.Host.Trim('[', ']'),
                    EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
                    ApplicationProtocols = [SslApplicationProtocol.Http2],
                    ClientCertificateContext = identity.ForSslStream,
                    CertificateChainPolicy = (credentials.Trust as ClusterCaTrust)?.Policy(),
                    RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                    {
                        failure = certificate is X509Certificate2 leaf
                            ? new FingerprintRecordingTrust(this).FindProblem([leaf, .. chain?.ChainPolicy.ExtraStore ?? []], target.Host)
                            : new TlsFailedException(TlsFailure.Protocol, "the server sent no certificate");
                        return failure is null;
                    },
                },
                cancellationToken
            );
            return ssl;
        }
        catch (AuthenticationException error)
        {
            throw failure ?? TlsAlertStream.Translate(error);
        }
        catch (IOException error) when (error is not TlsFailedException && error.InnerException is null)
        {
            throw new TlsFailedException(TlsFailure.Cut, "the peer closed the connection during the TLS handshake", error);
        }
    }

    /// <summary>Checks the server's certificate and records its fingerprint, whether or not the certificate is trusted.</summary>
    private sealed class FingerprintRecordingTrust(TlsDialer dialer) : IPeerTrust
    {
        public TlsFailedException? FindProblem(IReadOnlyList<X509Certificate2> chain, string host)
        {
            var found = SpkiFingerprint.Compute(chain[0]);
            Volatile.Write(ref dialer._fingerprint, found);
            return dialer.Trust.FindProblem(chain, host) ?? dialer.JudgeKey(found);
        }
    }

    private TlsFailedException? JudgeKey(string found) =>
        credentials.OnlyFirstKey && Interlocked.CompareExchange(ref _firstKey, found, null) is { } first && first != found
            ? new TlsFailedException(TlsFailure.WrongFingerprint, $"another machine responded: its fingerprint is {found}, not {first}")
            : null;

    private IPeerTrust Trust => credentials.Trust;
}
