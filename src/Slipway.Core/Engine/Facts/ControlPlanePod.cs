namespace Slipway.Core.ControlPlane;

/// <summary>The API server, controller manager or scheduler of one node, as Talos defines it and as the kubelet reports it.</summary>
/// <param name="Name"><c>kube-apiserver</c>, <c>kube-controller-manager</c> or <c>kube-scheduler</c>.</param>
/// <param name="Revision">
/// The revision of the pod's definition. It changes whenever the definition changes, and is reset at every boot.
/// </param>
/// <param name="Defined">When the definition last changed, by the node's clock.</param>
/// <param name="Started">When the container that runs now was started, by the same clock; null while none runs.</param>
/// <param name="Ready">The pod's Ready condition.</param>
/// <param name="Waiting">The kubelet's reason why no container is running.</param>
public sealed record ControlPlanePod(
    string Name,
    string Revision,
    DateTimeOffset Defined,
    DateTimeOffset? Started,
    bool Ready,
    string? Waiting
)
{
    /// <summary>When the previous container exited, by the node's clock; null if kubelet does not report that.</summary>
    internal DateTimeOffset? Exited { get; init; }

    /// <summary>True if the container has exited or cannot be created; false while it is starting.</summary>
    public bool Fails =>
        Started is null
        && Waiting is not null
        && !Waiting.StartsWith("ContainerCreating", StringComparison.Ordinal)
        && !Waiting.StartsWith("PodInitializing", StringComparison.Ordinal);

    /// <summary>Returns why the pod is not serving with its current settings, or null if it is.</summary>
    /// <param name="redefined">True if the settings were just changed, so that an older container still has the previous ones.</param>
    public string? Problem(bool redefined)
    {
        if (Started is not { } started)
        {
            return Waiting is null ? $"{Name} does not run" : $"{Name} does not run: {Waiting}";
        }

        // Kubelet reports whole seconds.
        if (redefined && started.ToUnixTimeSeconds() < Defined.ToUnixTimeSeconds())
        {
            return $"{Name} still runs with its old settings";
        }

        return Ready ? null : $"{Name} is not ready";
    }
}
