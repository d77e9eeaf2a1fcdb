namespace Slipway.Core.Ports;

/// <summary>Offers faster forms of two calls of <see cref="ICluster"/>, for work in which each second costs votes.</summary>
internal interface IUrgentPods
{
    /// <summary>As <see cref="IPods.ExecAsync"/>, but it connects and starts the command before the input is known.</summary>
    Task<IStartedCommand> StartAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        TimeSpan deadline,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes a pod with the shortest grace period. The object stays until its kubelet has ended the containers.</summary>
    Task EndAsync(ManifestId pod, CancellationToken cancellationToken);

    /// <summary>A cluster that lacks the faster forms gets the ordinary calls.</summary>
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

/// <summary>A command in a container waits for its input. When it is disposed before, it gets none.</summary>
internal interface IStartedCommand : IDisposable
{
    Task<CommandResult> FinishAsync(ReadOnlyMemory<byte> input, CancellationToken cancellationToken);
}
