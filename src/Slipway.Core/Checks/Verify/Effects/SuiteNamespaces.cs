namespace Slipway.Core.Evidence;

/// <summary>Deletes the namespaces that Cilium's connectivity tests create. Their privileged pods would otherwise keep running.</summary>
internal sealed class SuiteNamespaces(ICluster kubernetes, TimeProvider time, Action<string> warn)
{
    private const string Prefix = "cilium-test";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    /// <summary>Runs the tests, and deletes their new namespaces even after a failure or an interruption.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> test, CancellationToken cancellationToken)
    {
        List<ManifestId> before;
        try
        {
            before = await ListAsync(cancellationToken);
        }
        catch (SlipwayException error)
        {
            Warn(error);
            return await test();
        }
        try
        {
            return await test();
        }
        finally
        {
            await DeleteAllExceptAsync(before);
        }
    }

    private async Task DeleteAllExceptAsync(List<ManifestId> kept)
    {
        using var timeout = new CancellationTokenSource(s_timeout, time);
        try
        {
            foreach (var created in (await ListAsync(timeout.Token)).Except(kept))
            {
                await kubernetes.DeleteAsync(created, timeout.Token);
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            Warn(error);
        }
    }

    private void Warn(Exception error) =>
        warn($"cannot delete new {Prefix}-* namespaces; 'kubectl get namespaces' lists them: {error.Message}");

    private async Task<List<ManifestId>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. from found in await kubernetes.ObjectsAsync("v1", "Namespace", cancellationToken)
            where found.Id.Name.StartsWith(Prefix, StringComparison.Ordinal)
            select found.Id,
        ];
}
