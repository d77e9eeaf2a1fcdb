using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.Core.Refusals;
using Slipway.Core.Secrets;

namespace Slipway.Core.Importing;

/// <summary>The facts that could be read from a running cluster.</summary>
/// <param name="Nodes">The nodes that responded, control planes first.</param>
/// <param name="Secrets">The cluster secrets, read from the config of a control plane.</param>
/// <param name="Cluster">Facts from Kubernetes and Helm; empty if the API is unreachable.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LiveCluster(IReadOnlyList<LiveNode> Nodes, SecretsBundle Secrets, ClusterObservation Cluster)
{
    /// <summary>One sentence for each node or API that did not respond.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>The unreachable nodes, with what Kubernetes, etcd or the talosconfig knows about them.</summary>
    internal IReadOnlyList<NodeSpec> Unreachable { get; init; } = [];

    /// <summary>The networks from which this computer reaches the nodes, for network policies that do not exist yet.</summary>
    internal IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    /// <summary>The Kubernetes NetworkPolicies and Cilium policies that Slipway does not own.</summary>
    internal IReadOnlyList<ManifestId> ForeignPolicies { get; init; } = [];

    /// <summary>
    /// True if a new Cilium must enforce from the start, because audit mode would suspend <see cref="ForeignPolicies"/>. Slipway's own
    /// policies then stay disabled, because they have not been tested with the cluster's traffic.
    /// </summary>
    internal bool DefersOwnPolicies => NeedsNewCilium && ForeignPolicies.Count > 0;

    /// <summary>True if Kubernetes shows that no Cilium runs, so there are no routing or NAT settings to keep.</summary>
    internal bool NeedsNewCilium =>
        Cluster is { ApiReady: true, Release: null, HasReadyAgents: false }
        && Cluster.OtherNetworking.All(other => other.Name != CiliumPlanner.Release);

    internal ReleaseVersion Kubernetes
    {
        get
        {
            var images = Nodes[0].Settings.Kubernetes;
            if ((images.GetValueOrDefault("kube-apiserver") ?? images.GetValueOrDefault("kubelet")) is { } configured)
            {
                return configured;
            }

            if (Cluster.Nodes is [var first, ..] && ReleaseVersion.TryParse(first.KubeletVersion, out var reported))
            {
                return reported;
            }

            return new ReleaseVersion(1, TalosRelease.ForVersion(Nodes[0].Talos)?.KubernetesLast ?? 34, 0);
        }
    }

    internal string DescribeForeignPolicies() =>
        "Cilium enforces the cluster's own network policies from the start: "
        + ShortList.Names([.. ForeignPolicies.Select(id => $"{id}")], 10);

    /// <summary>Returns the node's address in Kubernetes, or that of its Talos API if Kubernetes reports none.</summary>
    internal string FindKubeletAddress(LiveNode node)
    {
        var registered = Cluster.Nodes?.FirstOrDefault(other => other.Name == node.Registered);
        return registered?.InternalAddresses is [var address, ..] ? address : node.Address;
    }
}

/// <summary>A configured node of a running cluster.</summary>
/// <param name="Address">The address at which the node's Talos API responded.</param>
/// <param name="Registered">The node's name in Kubernetes; null if Kubernetes did not report it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LiveNode(NodeObservation Seen, string Address, string? Registered)
{
    internal ReleaseVersion Talos { get; } = Seen.Talos ?? throw new ArgumentException("a node without a version", nameof(Seen));

    internal Sensitive ConfigWithoutFirewall => FirewallConfig.Read(Config).WithoutRules;

    internal Sensitive Config { get; } = Seen.Config ?? throw new ArgumentException("a node without a config", nameof(Seen));

    internal NodeDetail Detail { get; init; } = NodeDetail.Nothing;

    /// <summary>The CPUs of each NUMA node; empty when unknown.</summary>
    internal IReadOnlyList<CpuSet> NumaNodes { get; init; } = [];

    /// <summary>The maximum number of queues of each NIC, by name.</summary>
    internal IReadOnlyDictionary<string, int> Queues { get; init; } = new Dictionary<string, int>();

    internal BaseConfig Read => field ??= new BaseConfig(Talos, Documents);

    internal NodeNetwork Network => field ??= NodeNetworkReader.Read(Documents, Address);

    private IReadOnlyList<ConfigDocument> Documents => field ??= MachineConfigText.ReadShared(Config.Reveal());

    internal RunningSettings Settings => field ??= RunningSettings.Read(Config.Reveal(), Talos);

    /// <summary>Endpoint of the Kubernetes API; null when the config names none.</summary>
    public string? Endpoint => Settings.Trust.Endpoint;

    public NodeRole Role => Seen.MachineType == "worker" ? NodeRole.Worker : NodeRole.ControlPlane;

    /// <summary>The node's hostname without the domain, whether the config, DHCP or Talos chose the hostname.</summary>
    public string Name => Hostnames.NodeName(Settings.Hostname ?? Seen.Hostname ?? Registered ?? $"talos-{Address.Replace('.', '-')}");

    /// <summary>Returns a copy that parses the config again. A 'with' expression would keep the cached config.</summary>
    internal LiveNode WithObservation(NodeObservation seen) =>
        new(seen, Address, Registered)
        {
            Detail = Detail,
            NumaNodes = NumaNodes,
            Queues = Queues,
        };
}
