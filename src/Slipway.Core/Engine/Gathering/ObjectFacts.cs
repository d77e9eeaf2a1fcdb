namespace Slipway.Core.Observing.Effects;

/// <summary>Reads the Kubernetes objects of one phase into the run's state. Changes nothing.</summary>
/// <param name="name">Shown in a plan when the objects cannot be read.</param>
internal abstract class ObjectFacts(string name, KubernetesFacts api, FactStore latest)
{
    protected FactStore Latest => latest;

    /// <summary>Reads the objects once, if the API was ready at the last check.</summary>
    /// <exception cref="SlipwayException">The API denies access or does not respond.</exception>
    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (latest.Cluster.ApiReady)
        {
            await ReadAsync(cancellationToken);
            SetGap(null);
        }
    }

    /// <summary>
    /// Reads the objects for a plan. A failure marks them as unknown instead of throwing, so the objects of other phases are still read.
    /// </summary>
    public async Task TryObserveAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ObserveAsync(cancellationToken);
        }
        catch (SlipwayException error)
        {
            SetGap(error.Message);
        }
    }

    /// <summary>Waits until the API responds and then reads the objects. Used during a run.</summary>
    public Task AwaitAsync(CancellationToken cancellationToken) => api.AwaitAsync(ObserveAsync, cancellationToken);

    protected abstract Task ReadAsync(CancellationToken cancellationToken);

    private void SetGap(string? reason)
    {
        var others = latest.Cluster.Gaps.Objects.Where(part => part.Target != name);
        latest.Cluster = latest.Cluster with
        {
            Gaps = latest.Cluster.Gaps with { Objects = reason is null ? [.. others] : [.. others, UnknownPart.OfCluster(name, reason)] },
        };
    }
}
