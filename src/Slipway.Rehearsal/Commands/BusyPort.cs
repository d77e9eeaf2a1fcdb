using System.Reflection;
using Slipway.Core.Ports;

namespace Slipway.Rehearsal.Commands;

/// <summary>
/// Stands before a port of the run and holds the rehearsal's clock still while a call is under way. Handshakes, answers and helm take real
/// time, more of it the more nodes one process plays: a clock that leaps meanwhile runs into the run's own timeouts.
/// </summary>
#pragma warning disable CA1852 // The runtime derives the port's class from this one.
internal class BusyPort : DispatchProxy
#pragma warning restore CA1852
{
    private object _port = new();
    private VirtualClock? _clock;

    public static T Create<T>(T port, VirtualClock clock)
        where T : class
    {
        var proxy = Create<T, BusyPort>();
        ((BusyPort)(object)proxy)._port = port;
        ((BusyPort)(object)proxy)._clock = clock;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        var busy = IsHeld(targetMethod!) ? _clock!.Busy() : null;
        object? answer;
        try
        {
            answer = targetMethod!.Invoke(_port, BindingFlags.DoNotWrapExceptions, null, args, null);
        }
        catch
        {
            busy?.Dispose();
            throw;
        }

        if (busy is not null)
        {
            _ = ReleaseAsync((Task)answer!, busy);
        }

        return answer switch
        {
            ITalosNode node => Create(node, _clock!),
            ICluster cluster => Create(cluster, _clock!),
            IAsyncEnumerable<StageObservation> stages => UntilFirstAsync(stages, _clock!),
            IAsyncEnumerable<NodeEvent> events => UntilFirstAsync(events, _clock!),
            _ => answer,
        };
    }

    /// <summary>
    /// A pull, and a call that tells its progress, take their time in the node, which is virtual: time must be free to go on.
    /// </summary>
    private static bool IsHeld(MethodInfo method) =>
        method.ReturnType.IsAssignableTo(typeof(Task))
        && method.Name != nameof(ITalosNode.PrefetchAsync)
        && method.GetParameters().All(parameter => parameter.ParameterType != typeof(Action<string>));

    private static Task ReleaseAsync(Task call, IDisposable busy) =>
        call.ContinueWith(
            (_, token) => ((IDisposable)token!).Dispose(),
            busy,
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );

    /// <summary>Once the present state has come, what comes next is the node's own doing, in virtual time.</summary>
    private static async IAsyncEnumerable<T> UntilFirstAsync<T>(IAsyncEnumerable<T> items, VirtualClock clock)
    {
        using var busy = clock.Busy();
        await foreach (var item in items)
        {
            busy.Dispose();
            yield return item;
        }
    }
}
