namespace Slipway.Core.Probes;

/// <summary>A short-lived pod that runs slipway-probe.</summary>
/// <param name="Name">The caller's name for the pod, such as "client".</param>
/// <param name="Node">Kubernetes' name of the node. Taints and cordons do not keep the pod away.</param>
public sealed record ProbePod(string Name, string Node)
{
    /// <summary>
    /// A namespace that exists, for policies that select by it; there the pod has no rights at all, and no Service sends anybody to it.
    /// Null for a namespace of its own, where it may measure at real-time priority.
    /// </summary>
    public string? Namespace { get; init; }

    /// <summary>For policies that select by label, such as Jupiter's.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Stands in the node's own network, as validators do. Only without <see cref="Namespace"/>.</summary>
    public bool HostNetwork { get; init; }

    /// <summary>May look at all BPF programs of the node, which takes root's rights there. Only without <see cref="Namespace"/>.</summary>
    public bool SeesBpf { get; init; }

    /// <summary>Runs 'slipway-probe serve' on this port, UDP and TCP, behind a Service of the same port.</summary>
    public int? Serve { get; init; }
}
