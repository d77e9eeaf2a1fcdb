using Slipway.Core.Policies.Effects;
using Slipway.Core.Timing;

namespace Slipway.Core.Evidence;

/// <summary>Deletes the namespaces that Cilium's connectivity tests create. Their privileged pods would otherwise keep running.</summary>
internal sealed class SuiteNamespaces(ICluster kubernetes, TimeProvider time, Action<string> warn)
{
    private const string Prefix = "cilium-test";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for the namespaces of an earlier run to go. No pod can be created in a terminating namespace.</summary>
    private static readonly TimeSpan s_terminationTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Runs the tests, and deletes their new namespaces even after a failure or an interruption.</summary>
    public async Task<T> RunAsync<T>(Func<Task<T>> test, CancellationToken cancellationToken)
    {
        List<ManifestId> before;
        try
        {
            before = await ListLastingAsync(cancellationToken);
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

    /// <summary>Waits for the terminating namespaces, and lists the others.</summary>
    private async Task<List<ManifestId>> ListLastingAsync(CancellationToken cancellationToken)
    {
        List<Manifest> found = [];
        await foreach (var _ in time.AttemptsAsync(s_terminationTimeout, TimeSpan.FromSeconds(1), cancellationToken))
        {
            found = await ListAsync(cancellationToken);
            if (found.RemoveAll(one => ManifestApplier.IsBeingDeleted(one.Content)) == 0)
            {
                break;
            }
        }

        return found.ConvertAll(one => one.Id);
    }

    private async Task DeleteAllExceptAsync(List<ManifestId> kept)
    {
        using var timeout = new CancellationTokenSource(s_timeout, time);
        try
        {
            foreach (var created in (await ListAsync(timeout.Token)).Select(found => found.Id).Except(kept))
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

    private async Task<List<Manifest>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. from found in await kubernetes.ObjectsAsync("v1", "Namespace", cancellationToken)
            where found.Id.Name.StartsWith(Prefix, StringComparison.Ordinal)
            select found,
        ];
}
