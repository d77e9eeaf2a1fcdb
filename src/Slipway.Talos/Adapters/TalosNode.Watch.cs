using System.Runtime.CompilerServices;
using Slipway.Core.Ports;
using Slipway.Talos.Cosi;

namespace Slipway.Talos.Adapters;

/// <content>Watches the resources that can affect the result of a check.</content>
internal sealed partial class TalosNode
{
    public async IAsyncEnumerable<string> WatchChangesAsync(bool maintenance, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Controllers write these only when their content changes; none holds a time or a counter.
        CosiKind[] kinds = maintenance ? [CosiKinds.MachineStatus] : [CosiKinds.MachineStatus, CosiKinds.Service, CosiKinds.MachineConfig];
        var state = new ResourceState(await connections.GetAsync(maintenance, cancellationToken));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watches = kinds.Select(kind => state.WatchAsync(kind, id: null, end.Token).GetAsyncEnumerator(end.Token)).ToList();
        var next = watches.Select(watch => watch.MoveNextAsync().AsTask()).ToArray();
        var checksum = new WatchChecksum();
        var starting = kinds.Length;
        try
        {
            while (true)
            {
                var index = Array.IndexOf(next, await Task.WhenAny(next));
                if (!await next[index])
                {
                    break;
                }

                var (kind, resource) = watches[index].Current;
                if (resource is not null)
                {
                    checksum.Set($"{kinds[index].Type}/{resource.Id}", kind == CosiEventKind.Destroyed ? null : resource.Yaml);
                }

                starting -= kind == CosiEventKind.Bootstrapped ? 1 : 0;
                next[index] = watches[index].MoveNextAsync().AsTask();
                if (starting <= 0)
                {
                    yield return $"{checksum}";
                }
            }
        }
        finally
        {
            await end.CancelAsync();
            await ((Task)Task.WhenAll(next)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var watch in watches)
            {
                await watch.DisposeAsync();
            }
        }
    }
}
