using System.Net;

namespace Slipway.Kubernetes;

/// <summary>
/// Repeats a request that the API server rejected with 429 and Retry-After, as client-go does. The server has not processed such a request,
/// so writes are repeated too. The waits count toward the deadline of the call.
/// </summary>
internal sealed class RetryAfterHandler(HttpMessageHandler inner, TimeProvider time) : DelegatingHandler(inner)
{
    private const int MaxAttempts = 4;

    private static readonly TimeSpan s_maxWait = TimeSpan.FromSeconds(8);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (attempt == MaxAttempts || FindWait(request, response) is not { } wait)
            {
                return response;
            }

            response.Dispose();
            await Task.Delay(wait, time, cancellationToken);
        }
    }

    private static TimeSpan? FindWait(HttpRequestMessage request, HttpResponseMessage response)
    {
        // For an eviction, 429 means that a disruption budget forbids it. The drain reports that, and tries again by itself.
        var isEviction = request.RequestUri!.AbsolutePath.EndsWith("/eviction", StringComparison.Ordinal);
        var wait = response.Headers.RetryAfter?.Delta;
        return response.StatusCode == HttpStatusCode.TooManyRequests && !isEviction && wait <= s_maxWait ? wait : null;
    }
}
