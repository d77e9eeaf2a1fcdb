using Slipway.Core.Access;
using Slipway.Core.Failures;

namespace Slipway.Kubernetes;

/// <summary>
/// Chooses the address for each call: the cluster's endpoint or, once that is unreachable, a ready control plane. The fallback is needed
/// because a virtual IP stays on its node while that node's API server restarts. An address is used until it fails, because trying an
/// unreachable address costs seconds.
/// </summary>
/// <param name="askReady">Sends GET /readyz to one address.</param>
internal sealed class ApiServers(KubernetesAccess access, Func<Uri, CancellationToken, Task<ApiAnswer>> askReady)
{
    private readonly Uri _endpoint = new(access.Server);
    private volatile Uri? _fallback;
    private volatile SlipwayException? _silence;

    public Uri Current => _fallback ?? _endpoint;

    /// <summary>The failure of the last call to the endpoint; null if the endpoint responded.</summary>
    public SlipwayException? Silence => _silence;

    /// <summary>Makes a call, and retries it once at another address if the first address is unreachable.</summary>
    /// <param name="isRepeatable">False for a write, which is retried only if it was never sent.</param>
    public async Task<T> CallAsync<T>(Func<Uri, Task<T>> call, bool isRepeatable, CancellationToken cancellationToken)
    {
        var server = Current;
        try
        {
            return await CallAtAsync(server, call);
        }
        catch (SlipwayException error) when (IsSilence(error))
        {
            if (await SwitchAsync(server, cancellationToken) && (isRepeatable || WasNeverSent(error)))
            {
                return await CallAtAsync(Current, call);
            }

            throw;
        }
    }

    /// <summary>Probes all other addresses in parallel, and switches to the first that is ready.</summary>
    /// <returns>False if no address is ready. The next call then starts at the endpoint.</returns>
    public async Task<bool> SwitchAsync(Uri from, CancellationToken cancellationToken)
    {
        using var race = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var others = access.Fallbacks.Prepend(_endpoint).Distinct().Where(server => server != from);
        Uri? found = null;
        await foreach (var asked in Task.WhenEach(others.Select(server => FindReadyAsync(server, race.Token))))
        {
            if (await asked is { } ready && found is null)
            {
                found = ready;
                await race.CancelAsync();
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        _fallback = found == _endpoint ? null : found;
        return found is not null;
    }

    /// <inheritdoc cref="Core.Ports.ICluster.ProbeEndpointAsync"/>
    public async Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken)
    {
        try
        {
            if ((await CallAtAsync(_endpoint, server => askReady(server, cancellationToken))).IsSuccess)
            {
                _fallback = null;
            }

            return null;
        }
        catch (SlipwayException error) when (IsSilence(error))
        {
            return error;
        }
    }

    private static bool IsSilence(SlipwayException error) => error.Reason is FailureReason.Unreachable or FailureReason.TimedOut;

    /// <summary>
    /// True if the call failed before the request was sent. The HTTP handler reports a connect timeout as a cancellation with an inner
    /// TimeoutException.
    /// </summary>
    private static bool WasNeverSent(SlipwayException error) =>
        error.InnerException
            is HttpRequestException
                {
                    HttpRequestError: HttpRequestError.ConnectionError
                        or HttpRequestError.SecureConnectionError
                        or HttpRequestError.NameResolutionError
                }
                or OperationCanceledException { InnerException: TimeoutException };

    private async Task<Uri?> FindReadyAsync(Uri server, CancellationToken cancellationToken)
    {
        try
        {
            return (await CallAtAsync(server, at => askReady(at, cancellationToken))).IsSuccess ? server : null;
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<T> CallAtAsync<T>(Uri server, Func<Uri, Task<T>> call)
    {
        try
        {
            var answer = await call(server);
            if (server == _endpoint)
            {
                _silence = null;
            }

            return answer;
        }
        catch (SlipwayException error) when (server == _endpoint && IsSilence(error))
        {
            _silence = error;
            throw;
        }
    }
}
