namespace Slipway.Core.Observing.Effects;

/// <summary>Reads the Kubernetes objects of one phase into the run's state. Changes nothing.</summary>
/// <param name="name">Shown in a plan when the objects cannot be read.</param>
internal abstract class ObjectFacts(string name, KubernetesFacts api, FactStore latest)
{
    protected FactStore Latest => latest;

    /// <summary>Reads once, if the API was ready when it was last asked.</summary>
    /// <exception cref="SlipwayException">The API refuses or does not answer.</exception>
    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (latest.Cluster.ApiReady)
        {
            await ReadAsync(cancellationToken);
            SetGap(null);
        }
    }

    /// <summary>For a plan: a failure makes the objects unknown, and does not hide those of other phases.</summary>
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

    /// <summary>For a run: waits until the API answers.</summary>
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
