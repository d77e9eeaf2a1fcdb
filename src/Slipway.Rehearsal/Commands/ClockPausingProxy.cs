using System.Reflection;
using Slipway.Core.Ports;

namespace Slipway.Rehearsal.Commands;

/// <summary>
/// A proxy around one of the run's clients that pauses the virtual clock during each call. Handshakes, responses and helm take real time,
/// which grows with the number of simulated nodes. If the clock advanced meanwhile, the run's timeouts would expire.
/// </summary>
#pragma warning disable CA1852 // DispatchProxy derives the proxy class from this class.
internal class ClockPausingProxy : DispatchProxy
#pragma warning restore CA1852
{
    private object _port = new();
    private VirtualClock? _clock;

    public static T Create<T>(T port, VirtualClock clock)
        where T : class
    {
        var proxy = Create<T, ClockPausingProxy>();
        ((ClockPausingProxy)(object)proxy)._port = port;
        ((ClockPausingProxy)(object)proxy)._clock = clock;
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
    /// True if the clock pauses during this call. Image pulls and calls that report progress take virtual time on the node, so the clock
    /// must keep running.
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

    /// <summary>Pauses the clock until the first item, which is the current state. Later items depend on virtual time passing.</summary>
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
