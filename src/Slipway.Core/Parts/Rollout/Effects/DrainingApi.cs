using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

namespace Slipway.Core.Draining.Effects;

/// <summary>The Kubernetes API, as far as nodes are drained through it.</summary>
internal sealed class DrainingApi(KubernetesFacts facts, IFacts latest)
{
    public static DrainingApi For(RunContext run) => new(KubernetesFacts.For(run), run.Facts);

    /// <summary>Waits for the API where it is away, and tells an operator who upgrades for that very reason how to do it without.</summary>
    public async Task AwaitAsync(Func<CancellationToken, Task> ask, CancellationToken cancellationToken)
    {
        try
        {
            await facts.AwaitAsync(ask, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && !latest.Cluster.ApiReady)
        {
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Expected = error.Expected,
                Found = error.Found,
                Hint =
                    $"Slipway needs it to drain nodes before a reboot; --no-drain reboots them without evicting pods; " + $"{error.Hint}",
            };
        }
    }
}
