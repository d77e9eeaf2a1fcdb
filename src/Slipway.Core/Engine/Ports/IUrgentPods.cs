namespace Slipway.Core.Ports;

/// <summary>Faster variants of two <see cref="ICluster"/> calls, for operations during which a validator misses votes.</summary>
internal interface IUrgentPods
{
    /// <summary>Like <see cref="IPods.ExecAsync"/>, but connects and starts the command before its input is known.</summary>
    Task<IStartedCommand> StartAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        TimeSpan deadline,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Deletes a pod with the shortest grace period. The Pod object remains until the kubelet has stopped its containers.
    /// </summary>
    Task EndAsync(ManifestId pod, CancellationToken cancellationToken);

    /// <summary>Returns the cluster's own implementation, or a fallback that uses the ordinary calls.</summary>
    static IUrgentPods For(ICluster cluster) => cluster as IUrgentPods ?? new OrdinaryPods(cluster);

    private sealed class OrdinaryPods(ICluster cluster) : IUrgentPods
    {
        public Task<IStartedCommand> StartAsync(
            ClusterPod pod,
            string container,
            IReadOnlyList<string> command,
            TimeSpan deadline,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult<IStartedCommand>(
                new Deferred((input, token) => cluster.ExecAsync(pod, container, command, input, deadline, token))
            );

        public Task EndAsync(ManifestId pod, CancellationToken cancellationToken) => cluster.DeleteAsync(pod, cancellationToken);
    }

    private sealed class Deferred(Func<ReadOnlyMemory<byte>, CancellationToken, Task<CommandResult>> run) : IStartedCommand
    {
        public Task<CommandResult> FinishAsync(ReadOnlyMemory<byte> input, CancellationToken cancellationToken) =>
            run(input, cancellationToken);

        public void Dispose() { }
    }
}

/// <summary>
/// A command that is running in a container and waiting for its input. If it is disposed first, the command receives no input.
/// </summary>
internal interface IStartedCommand : IDisposable
{
    Task<CommandResult> FinishAsync(ReadOnlyMemory<byte> input, CancellationToken cancellationToken);
}
