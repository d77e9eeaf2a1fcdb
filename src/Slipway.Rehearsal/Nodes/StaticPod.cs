namespace Slipway.Rehearsal.Nodes;

/// <summary>One of Kubernetes' control plane pods: as Talos defines it, and what became of it in the kubelet.</summary>
/// <param name="Settings">Text that changes with whatever Talos renders into the pod.</param>
/// <param name="Defined">When Talos last changed the definition.</param>
internal sealed record StaticPod(string Name, string Settings, int Revision, DateTimeOffset Defined)
{
    /// <summary>As of this definition: the node's config may be ahead of it for a moment.</summary>
    public string? Image { get; init; }

    /// <summary>When its container started; null while none runs.</summary>
    public DateTimeOffset? Started { get; init; }

    /// <summary>Why its container does not stay up; null when it does, or has not started yet.</summary>
    public string? Problem { get; init; }
}
