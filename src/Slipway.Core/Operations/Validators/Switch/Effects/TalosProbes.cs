namespace Slipway.Core.Operating;

/// <summary>Checks whether the machines that an operator says are powered off respond on the Talos API. Each is queried once.</summary>
internal sealed class TalosProbes(ClusterSpec spec, ITalosFleet fleet, TimeProvider time)
{
    /// <summary>A short timeout, because the validator does not vote while the probe waits.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Task<bool>> _probes = [];

    public Task<bool> RespondsAsync(string node, CancellationToken cancellationToken)
    {
        if (!_probes.TryGetValue(node, out var probe))
        {
            probe = ProbeAsync(node, cancellationToken);
            _probes.Add(node, probe);
        }

        return probe;
    }

    private async Task<bool> ProbeAsync(string name, CancellationToken cancellationToken)
    {
        if (spec.Nodes.FirstOrDefault(known => known.Name == name) is not { } node)
        {
            return false;
        }

        using var deadline = new CancellationTokenSource(s_timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return await fleet.Node(node).ObserveAsync(ObservationDepth.Stage, linked.Token) is { Mode: NodeMode.Configured };
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException && deadline.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
