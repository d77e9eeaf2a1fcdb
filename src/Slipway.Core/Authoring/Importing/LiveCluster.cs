using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Importing;

/// <summary>A running cluster, as far as it tells.</summary>
/// <param name="Nodes">Those that answered, control planes first.</param>
/// <param name="Secrets">From the config of a control plane.</param>
/// <param name="Cluster">Facts from Kubernetes and helm; nothing when the API does not answer.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LiveCluster(IReadOnlyList<LiveNode> Nodes, SecretsBundle Secrets, ClusterObservation Cluster)
{
    /// <summary>Nodes and APIs that did not answer, one sentence each.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>The networks from which this computer reaches the nodes, for policies that are yet to be made.</summary>
    internal IReadOnlyList<string> OperatorCidrs { get; init; } = [];

    /// <summary>True when Kubernetes shows that no network plugin runs. No pod then depends on a routing or NAT.</summary>
    internal bool HasNoPodNetwork =>
        Cluster is { ApiReady: true, Release: null, HasReadyAgents: false }
        && Cluster.OtherNetworking.All(other => other.Name == OtherNetworking.KubeProxy);
}

/// <summary>A node that has its config.</summary>
/// <param name="Address">Where its Talos API answered.</param>
/// <param name="Registered">Its name in Kubernetes; null when Kubernetes did not tell.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LiveNode(NodeObservation Seen, string Address, string? Registered)
{
    internal ReleaseVersion Talos { get; } = Seen.Talos ?? throw new ArgumentException("a node without a version", nameof(Seen));

    internal Sensitive Config { get; } = Seen.Config ?? throw new ArgumentException("a node without a config", nameof(Seen));

    internal BaseConfig Read => field ??= new BaseConfig(Talos, Documents);

    internal NodeNetwork Network => field ??= NodeNetworkReader.Read(Documents, Address);

    private IReadOnlyList<ConfigDocument> Documents => field ??= MachineConfigText.Parse("config", Config.Reveal(), new List<Diagnostic>());

    internal RunningSettings Settings => field ??= RunningSettings.Read(Config.Reveal(), Talos);

    /// <summary>Endpoint of the Kubernetes API; null when the config names none.</summary>
    public string? Endpoint => Settings.Trust.Endpoint;

    public NodeRole Role => Seen.MachineType == "worker" ? NodeRole.Worker : NodeRole.ControlPlane;

    /// <summary>Its hostname without the domain, whether the config, DHCP or Talos chose it.</summary>
    public string Name => Hostnames.NodeName(Settings.Hostname ?? Seen.Hostname ?? Registered ?? $"talos-{Address.Replace('.', '-')}");
}
