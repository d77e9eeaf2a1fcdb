using System.Net;
using System.Text;

namespace Slipway.Kubernetes;

/// <summary>
/// Captures the response to a rejected WebSocket handshake, because ClientWebSocket discards the body with the reason. A second, plain
/// request would not return the reason, because the API server rejects it before contacting the kubelet.
/// </summary>
internal sealed class WebSocketRejectionHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private const int MaxBytes = 16 * 1024;

    /// <exception cref="UpgradeRefusedException">The response has any status other than 101.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (response.StatusCode == HttpStatusCode.SwitchingProtocols)
        {
            return response;
        }

        using (response)
        {
            var body = await response.Content.ReadAsStreamAsync(cancellationToken);
            var bytes = new byte[MaxBytes];
            var length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken);
            throw new UpgradeRefusedException(new ApiAnswer(response.StatusCode, Encoding.UTF8.GetString(bytes, 0, length)));
        }
    }
}

internal sealed class UpgradeRefusedException(ApiAnswer answer) : Exception($"the server returned {(int)answer.Status}")
{
    public ApiAnswer Answer => answer;
}
