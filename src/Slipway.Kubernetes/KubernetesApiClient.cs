using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;

namespace Slipway.Kubernetes;

/// <summary>A response of the API server with its complete body.</summary>
internal sealed record ApiAnswer(HttpStatusCode Status, string Body)
{
    /// <summary>Rejects duplicate keys during parsing. JsonObject would otherwise throw for them much later.</summary>
    public static JsonDocumentOptions Options { get; } = new() { AllowDuplicateProperties = false };

    public bool IsSuccess => (int)Status is >= 200 and < 300;

    /// <summary>The body as a JSON object; null for other content.</summary>
    public JsonObject? Json() => Parse(Body);

    public static JsonObject? Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text, documentOptions: Options) as JsonObject;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}

/// <summary>
/// HTTP client for one Kubernetes API. Trusts only the cluster's CA. Uses raw requests, because objects of any kind are applied.
/// </summary>
internal sealed class KubernetesApiClient : IDisposable
{
    public const string Json = "application/json";

    /// <summary>
    /// The name that only API server certificates have, among those signed by the cluster's CA (Talos' kubernetes_cert_sans.go).
    /// </summary>
    public const string ServiceName = "kubernetes.default.svc";

    private readonly HttpClient _http;
    private readonly HttpMessageInvoker _sockets;
    private readonly X509Certificate2? _client;
    private readonly TimeProvider _time;
    private readonly TimeSpan _requestTimeout;
    private readonly TimeSpan _connectTimeout;

    /// <param name="requestTimeout">The minimum timeout of every request. Half of it is the minimum timeout for connecting.</param>
    public KubernetesApiClient(KubernetesAccess access, TimeProvider time, TimeSpan requestTimeout = default, ProxySettings? proxy = null)
    {
        Servers = new ApiServers(access, (server, token) =>
            SendToAsync(server, HttpMethod.Get, "/readyz", Json, null, KubernetesDeadlines.Ready, token)
        );
        _client = access.Token is null ? X509Certificate2.CreateFromPem(access.Client.Certificate, access.Client.Key!.Reveal()) : null;
        _time = time;
        _requestTimeout = requestTimeout;
        _connectTimeout = requestTimeout / 2 > KubernetesDeadlines.Connect ? requestTimeout / 2 : KubernetesDeadlines.Connect;
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = _connectTimeout,
            PooledConnectionLifetime = TimeSpan.FromMinutes(10),
            // Only watches use HTTP/2. Pings detect a dead server behind a load balancer, which responds to TCP keepalives itself.
            KeepAlivePingDelay = KubernetesDeadlines.Silence,
            KeepAlivePingTimeout = KubernetesDeadlines.Ping,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            EnableMultipleHttp2Connections = true,
            AllowAutoRedirect = false,
            // Unlike kubectl and helm, .NET does not support CIDRs in NO_PROXY, so the callback below handles the proxy.
            UseProxy = false,
            ConnectCallback = async (call, token) =>
                await TcpDialer.ConnectAsync(call.DnsEndPoint.Host, call.DnsEndPoint.Port, proxy ?? ProxySettings.None, token),
            SslOptions = Tls(access.Ca, _client),
        };
        _sockets = new HttpMessageInvoker(new WebSocketRejectionHandler(handler), disposeHandler: false);
        _http = new HttpClient(SimulationWatch.Wrap(new RetryAfterHandler(handler, time)))
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = 64 * 1024 * 1024,
            // Distinguishes Slipway's requests from a person's in the audit log.
            DefaultRequestHeaders = { { "User-Agent", "slipway" } },
        };
        _http.DefaultRequestHeaders.Authorization = access.Token is { } bearer ? new("Bearer", bearer.Reveal()) : null;
    }

    public ApiServers Servers { get; }

    /// <summary>The address that calls currently use.</summary>
    public Uri Server => Servers.Current;

    public DateTimeOffset Now => _time.GetUtcNow();

    /// <summary>Returns the longer of a call's own deadline and the request timeout.</summary>
    public TimeSpan Extend(TimeSpan deadline) => _requestTimeout > deadline ? _requestTimeout : deadline;

    /// <summary>Starts a timeout that uses this client's clock.</summary>
    public CancellationTokenSource StartDeadline(TimeSpan deadline) => new(deadline, _time);

    public Task ConnectAsync(ClientWebSocket socket, string path, CancellationToken cancellationToken) =>
        socket.ConnectAsync(new UriBuilder(new Uri(Server, path)) { Scheme = Uri.UriSchemeWss }.Uri, _sockets, cancellationToken);

    public Task<ApiAnswer> GetAsync(string path, TimeSpan deadline, CancellationToken cancellationToken) =>
        GetAsync(path, Json, deadline, cancellationToken);

    /// <param name="accept">The requested media type of the response.</param>
    public Task<ApiAnswer> GetAsync(string path, string accept, TimeSpan deadline, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, path, accept, null, deadline, cancellationToken);

    public Task<ApiAnswer> WriteAsync(
        HttpMethod method,
        string path,
        (string Type, JsonNode Body)? content,
        CancellationToken cancellationToken
    ) => SendAsync(method, path, Json, content, KubernetesDeadlines.Write, cancellationToken);

    /// <summary>Streams a response with one JSON object per line, until the server ends it. All streams share one connection.</summary>
    /// <exception cref="SlipwayException">
    /// The server rejects the request, does not respond, or sends a line that is not a JSON object.
    /// </exception>
    public IAsyncEnumerable<JsonObject> StreamAsync(string path, string accept, CancellationToken cancellationToken) =>
        StreamLinesAsync(path, accept, keepsRest: false, cancellationToken)
            .Select(line =>
                ApiAnswer.Parse(line)
                ?? throw new SlipwayException(
                    FailureReason.Kubernetes,
                    $"GET {path}: the Kubernetes API sent a line that is not a JSON object"
                )
            );

    /// <summary>Streams a response as lines of text, until the server ends it.</summary>
    /// <param name="keepsRest">True to also return a final line that has no line break.</param>
    public async IAsyncEnumerable<string> StreamLinesAsync(
        string path,
        string accept,
        bool keepsRest,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var call = $"GET {path}";
        var deadline = Extend(KubernetesDeadlines.Read);
        using var response = await Servers.CallAsync(
            at => MapErrorsAsync(at, call, deadline, () => OpenAsync(at), cancellationToken),
            isRepeatable: true,
            cancellationToken
        );
        var server = Server;
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        var lines = new LineReader(body, call, keepsRest);
        while (await MapErrorsAsync(server, call, deadline, () => lines.ReadAsync(cancellationToken), cancellationToken) is { } line)
        {
            yield return line;
        }

        async Task<HttpResponseMessage> OpenAsync(Uri at)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(at, path)) { Version = HttpVersion.Version20 };
            request.Headers.Accept.ParseAdd(accept);
            using var timeout = StartDeadline(deadline);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
            var opened = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, either.Token);
            if (opened.IsSuccessStatusCode)
            {
                return opened;
            }

            using (opened)
            {
                await opened.Content.LoadIntoBufferAsync(_http.MaxResponseContentBufferSize, either.Token);
                throw ApiErrors.From(new ApiAnswer(opened.StatusCode, await opened.Content.ReadAsStringAsync(either.Token)), call);
            }
        }
    }

    /// <exception cref="SlipwayException">Unreachable, UntrustedPeer or TimedOut. An HTTP error status is returned, not thrown.</exception>
    private Task<ApiAnswer> SendAsync(
        HttpMethod method,
        string path,
        string accept,
        (string Type, JsonNode Body)? content,
        TimeSpan deadline,
        CancellationToken cancellationToken
    ) =>
        Servers.CallAsync(
            server => SendToAsync(server, method, path, accept, content, deadline, cancellationToken),
            isRepeatable: method == HttpMethod.Get,
            cancellationToken
        );

    private async Task<ApiAnswer> SendToAsync(
        Uri server,
        HttpMethod method,
        string path,
        string accept,
        (string Type, JsonNode Body)? content,
        TimeSpan deadline,
        CancellationToken cancellationToken
    )
    {
        deadline = Extend(deadline);
        using var timeout = StartDeadline(deadline);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var request = new HttpRequestMessage(method, new Uri(server, path));
        request.Headers.Accept.ParseAdd(accept);
        if (content is { } sent)
        {
            request.Content = new StringContent(sent.Body.ToJsonString(), Encoding.UTF8, new MediaTypeHeaderValue(sent.Type));
        }

        return await MapErrorsAsync(server, $"{method} {path}", deadline, ExchangeAsync, cancellationToken);

        async Task<ApiAnswer> ExchangeAsync()
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseContentRead, either.Token);
            return new ApiAnswer(response.StatusCode, await response.Content.ReadAsStringAsync(either.Token));
        }
    }

    private async Task<T> MapErrorsAsync<T>(
        Uri server,
        string call,
        TimeSpan deadline,
        Func<Task<T>> exchange,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await exchange();
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiErrors.TimedOut(server, call, error.InnerException is TimeoutException ? _connectTimeout : deadline, error);
        }
        // A reset while connecting can surface as a plain socket error.
        catch (Exception error) when (error is HttpRequestException or IOException or System.Net.Sockets.SocketException)
        {
            throw ApiErrors.NoAnswer(server, call, error);
        }
    }

    public void Dispose()
    {
        _sockets.Dispose();
        _http.Dispose();
        _client?.Dispose();
    }

    private static SslClientAuthenticationOptions Tls(string ca, X509Certificate2? client)
    {
        var policy = new X509ChainPolicy
        {
            // Trust only the cluster's CA, not those of the system.
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.ImportFromPem(ca);
        return new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = policy,
            // Also accept the service name, because certificates lack the endpoint's new name while the endpoint is being changed.
            RemoteCertificateValidationCallback = (_, server, _, errors) =>
                errors == SslPolicyErrors.None
                || (
                    errors == SslPolicyErrors.RemoteCertificateNameMismatch
                    && server is X509Certificate2 certificate
                    && certificate.MatchesHostname(ServiceName)
                ),
            ClientCertificateContext = client is null
                ? null
                : SslStreamCertificateContext.Create(client, additionalCertificates: null, offline: true),
        };
    }
}
