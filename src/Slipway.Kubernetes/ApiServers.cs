using Slipway.Core.Access;
using Slipway.Core.Failures;

namespace Slipway.Kubernetes;

/// <summary>
/// Chooses the address for each call: the cluster's endpoint, and once that is silent, a control plane that is ready. A virtual IP stays
/// with its holder while that one's API server restarts. The choice lasts until it fails, because a silent address costs seconds.
/// </summary>
/// <param name="askReady">Sends GET /readyz to one address.</param>
internal sealed class ApiServers(KubernetesAccess access, Func<Uri, CancellationToken, Task<ApiAnswer>> askReady)
{
    private readonly Uri _endpoint = new(access.Server);
    private volatile Uri? _fallback;
    private volatile SlipwayException? _silence;

    public Uri Current => _fallback ?? _endpoint;

    /// <summary>Of the last call to the endpoint; null when it answered.</summary>
    public SlipwayException? Silence => _silence;

    /// <summary>Makes a call, and once more at another address if the first one is silent.</summary>
    /// <param name="isRepeatable">False for a write. It is repeated only if it was never sent.</param>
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

    /// <summary>Asks all other addresses at once, and takes the first that is ready.</summary>
    /// <returns>False when there is none; the next call then begins at the endpoint.</returns>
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

    /// <summary>The handler reports its timeout of connecting as a cancellation with a TimeoutException in it.</summary>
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
