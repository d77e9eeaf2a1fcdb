using System.ComponentModel;
using Slipway.Core.Doctor;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Input from which <see cref="SpecWriter"/> writes a cluster.yaml: the operator's choices and the nodes' facts.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SpecDraft
{
    /// <summary>Name of the cluster.</summary>
    public required string Name { get; init; }

    /// <summary><c>https://host:port</c>, or null for the first control plane on port 6443.</summary>
    public string? Endpoint { get; init; }

    /// <summary>True when a machine, such as a load balancer, answers at the endpoint's address already.</summary>
    internal bool IsEndpointTaken { get; init; }

    public required ReleaseVersion Talos { get; init; }

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>Null for the newest known one that was tested with <see cref="Kubernetes"/>.</summary>
    internal ReleaseVersion? Cilium { get; init; }

    /// <summary>Networks of the operators; empty leaves the key for them to fill in.</summary>
    public IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    public required IReadOnlyList<DraftNode> Nodes { get; init; }

    internal FilterMode Filter { get; init; }

    /// <summary>The spec's own default, none, works only behind a router that was set up for the pods' range.</summary>
    internal MasqueradeProfile Masquerade { get; init; } = MasqueradeProfile.Ebpf;

    /// <summary>Null for a draft in which data disks are only proposals.</summary>
    internal DraftValidator? Validator { get; init; }
}

/// <summary>One node of a drafted spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DraftNode
{
    /// <summary>Where its Talos API answered: IP address or DNS name.</summary>
    public required string Address { get; init; }

    public int Port { get; init; } = 50000;

    public required NodeRole Role { get; init; }

    /// <summary>CPUs of each NUMA node; empty when the machine does not tell, as in maintenance mode before Talos 1.13.</summary>
    public IReadOnlyList<CpuSet> NumaNodes { get; init; } = [];

    /// <summary>Queues that each NIC can have, by its name; empty when the machine does not tell.</summary>
    public IReadOnlyDictionary<string, int> Queues { get; init; } = new Dictionary<string, int>();

    /// <summary>Has the machine's routes, and says which of its addresses are static.</summary>
    public NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    /// <summary>The node's own version; null for that of the cluster.</summary>
    internal ReleaseVersion? Talos { get; init; }

    /// <summary>The client that the node gets a profile for; null when a profile is only proposed.</summary>
    internal ValidatorClient? Client { get; init; }

    /// <summary>The MTU that was asked for between the nodes; null keeps that of the links.</summary>
    internal int? WantedMtu { get; init; }

    /// <summary>False for a machine that told nothing about itself: it was silent, or belongs to a cluster already.</summary>
    internal bool WasSeen => Observation.Mode != NodeMode.Unreachable;

    /// <summary>The flags that a validator needs and that the CPU is known to lack.</summary>
    internal IReadOnlyList<string> MissingCpuFlags => Detail.Processor is { } cpu ? [.. ValidatorHardware.CpuFlags.Except(cpu.Flags)] : [];

    /// <summary>The machine's facts from maintenance mode; its name is used when it can be a node name and nobody else has it.</summary>
    public required NodeObservation Observation { get; init; }
}
