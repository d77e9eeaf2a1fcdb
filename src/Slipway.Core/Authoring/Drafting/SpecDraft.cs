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

    /// <summary>True if a machine, such as a load balancer, already responds at the endpoint's address.</summary>
    internal bool IsEndpointTaken { get; init; }

    public required ReleaseVersion Talos { get; init; }

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>The Cilium version; null for the newest known version that was tested with <see cref="Kubernetes"/>.</summary>
    internal ReleaseVersion? Cilium { get; init; }

    /// <summary>Networks of the operators; empty leaves the key for them to fill in.</summary>
    public IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    public required IReadOnlyList<DraftNode> Nodes { get; init; }

    internal FilterMode Filter { get; init; }

    /// <summary>
    /// The masquerading mode. Drafts default to eBPF because the spec's default, none, requires a router that routes the pod CIDR.
    /// </summary>
    internal MasqueradeProfile Masquerade { get; init; } = MasqueradeProfile.Ebpf;

    /// <summary>The validator to write; null if the draft has none and only proposes data disks.</summary>
    internal DraftValidator? Validator { get; init; }

    /// <summary>Returns a copy in which the simulated machines that run the XDP filter get its stub extension.</summary>
    internal SpecDraft WithStubFilter() =>
        Filter == FilterMode.Off
            ? this
            : this with
            {
                Nodes =
                [
                    .. Nodes.Select(node => node with { HasStubFilter = node is { Client: not null, Observation.IsRehearsed: true } }),
                ],
            };
}

/// <summary>One node of a drafted spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DraftNode
{
    /// <summary>The IP address or DNS name at which the node's Talos API responded.</summary>
    public required string Address { get; init; }

    public int Port { get; init; } = 50000;

    public required NodeRole Role { get; init; }

    /// <summary>The CPUs of each NUMA node; empty if the machine does not report them, as in maintenance mode before Talos 1.13.</summary>
    public IReadOnlyList<CpuSet> NumaNodes { get; init; } = [];

    /// <summary>The maximum queue count of each NIC, by name; empty if the machine does not report it.</summary>
    public IReadOnlyDictionary<string, int> Queues { get; init; } = new Dictionary<string, int>();

    /// <summary>Further facts about the machine, such as its routes and static addresses.</summary>
    public NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    /// <summary>The node's own Talos version; null to use the cluster's version.</summary>
    internal ReleaseVersion? Talos { get; init; }

    /// <summary>The client that the node gets a profile for; null when a profile is only proposed.</summary>
    internal ValidatorClient? Client { get; init; }

    /// <summary>True if a simulated machine gets the XDP filter from the simulated image factory, so that no installer is built.</summary>
    internal bool HasStubFilter { get; init; }

    /// <summary>The requested MTU between the nodes; null to keep the links' current MTU.</summary>
    internal int? WantedMtu { get; init; }

    /// <summary>False if no facts could be read, because the machine was unreachable or already belongs to a cluster.</summary>
    internal bool WasSeen => Observation.Mode != NodeMode.Unreachable;

    /// <summary>The flags that a validator needs and that the CPU is known to lack.</summary>
    internal IReadOnlyList<string> MissingCpuFlags => Detail.Processor is { } cpu ? [.. ValidatorHardware.CpuFlags.Except(cpu.Flags)] : [];

    /// <summary>The machine's facts from maintenance mode. Its name becomes the node name if it is valid and unique.</summary>
    public required NodeObservation Observation { get; init; }
}
