namespace Slipway.Core.ControlPlane;

/// <summary>API server, controller manager or scheduler of one node: as Talos defines it, and as kubelet reports it.</summary>
/// <param name="Name"><c>kube-apiserver</c>, <c>kube-controller-manager</c> or <c>kube-scheduler</c>.</param>
/// <param name="Revision">Changes with every change of the definition, and begins anew with every boot.</param>
/// <param name="Defined">When the definition last changed, by the node's clock.</param>
/// <param name="Started">When the container that runs now was started, by the same clock; null while none runs.</param>
/// <param name="Ready">Kubernetes' condition of that name.</param>
/// <param name="Waiting">Why no container runs, in kubelet's words.</param>
public sealed record ControlPlanePod(
    string Name,
    string Revision,
    DateTimeOffset Defined,
    DateTimeOffset? Started,
    bool Ready,
    string? Waiting
)
{
    /// <summary>Its container ended or cannot be made; one that is only on its way is not meant.</summary>
    public bool Fails =>
        Started is null
        && Waiting is not null
        && !Waiting.StartsWith("ContainerCreating", StringComparison.Ordinal)
        && !Waiting.StartsWith("PodInitializing", StringComparison.Ordinal);

    /// <summary>Why the pod does not serve with its present settings; null when it does.</summary>
    /// <param name="redefined">Whether its settings were just changed, so that a container which started before has the former
    /// ones.</param>
    public string? Problem(bool redefined) =>
        Started is not { } started ? $"{Name} does not run{(Waiting is null ? "" : $": {Waiting}")}"
        // Kubelet tells whole seconds.
        : redefined && started.ToUnixTimeSeconds() < Defined.ToUnixTimeSeconds() ? $"{Name} still runs with its old settings"
        : Ready ? null
        : $"{Name} is not ready";
}
