using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Slipway.Core.Cilium;
using Slipway.Core.Etcd;

namespace Slipway.Core.Observing;

/// <summary>Cluster-wide facts. Facts that could not be queried yet are null, not empty.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterObservation
{
    public static ClusterObservation Nothing { get; } = new();

    /// <summary>The etcd members; null while no control plane serves etcd.</summary>
    public IReadOnlyList<EtcdMember>? Etcd { get; init; }

    /// <summary>True if a control plane has listed the members of etcd.</summary>
    internal bool HasEtcdMembers => Etcd is { Count: > 0 };

    /// <summary>True if <see cref="Etcd"/> is null because a control plane timed out. etcd may still be healthy.</summary>
    internal bool IsEtcdLate { get; init; }

    /// <summary>True if the control planes run two etcd clusters. <see cref="Etcd"/> is the current one, if that is known.</summary>
    internal bool IsEtcdSplit { get; init; }

    /// <summary>The names of running control planes that were members of etcd, and that the current cluster does not list.</summary>
    internal IReadOnlyList<string> StaleMembers { get; init; } = [];

    /// <summary>The etcd status that each control plane reports; null until they are queried.</summary>
    public IReadOnlyList<EtcdNode>? EtcdNodes { get; init; }

    /// <summary>True if the Kubernetes API's /readyz check passes.</summary>
    public bool ApiReady { get; init; }

    /// <summary>
    /// Why the endpoint is unreachable; null if it responded or was not queried. The API may still be ready at a control plane's own
    /// address.
    /// </summary>
    internal EndpointOutage? EndpointSilence { get; init; }

    /// <summary>
    /// The error from another server that responds at the planned virtual IP; null if there is none. Checked only before the cluster
    /// exists.
    /// </summary>
    internal string? StrangerAtVirtualIp { get; init; }

    /// <summary>The Kubernetes Nodes; null while the Kubernetes API is unreachable.</summary>
    public IReadOnlyList<KubernetesNode>? Nodes { get; init; }

    public ReleaseObservation? Release { get; init; }

    /// <summary>The last revision of Cilium that was deployed, also after a failed upgrade; null when there is none.</summary>
    public ReleaseObservation? DeployedRelease =>
        (Release?.LastDeployed ?? Release) is { Status: "deployed" or "superseded" } last ? last : null;

    /// <summary>
    /// The Cilium revision that provides the pod network. This can be a failed revision: a first install that timed out stays failed,
    /// although its agents may run.
    /// </summary>
    internal ReleaseObservation? RunningRelease => DeployedRelease ?? (HasReadyAgents ? Release : null);

    /// <summary>True if Cilium agents are ready. Queried only while no revision of Cilium is deployed.</summary>
    public bool HasReadyAgents { get; init; }

    /// <summary>True while the release is pending, and the Helm process that started it may still be running.</summary>
    internal bool IsHelmRunning { get; init; }

    /// <summary>Running nodes that keep an outdated Cilium pod, because dead nodes block the rollout.</summary>
    internal IReadOnlyList<string> StalledNodes { get; init; } = [];

    public ReleaseDrift ReleaseDrift { get; init; } = ReleaseDrift.None;

    /// <summary>The certificates in the Secrets of Cilium's release.</summary>
    internal IReadOnlyList<CertificateLife> Certificates { get; init; } = [];

    /// <summary>The DaemonSets of kube-proxy and other CNIs. A run reads them only until Cilium is deployed.</summary>
    public IReadOnlyList<ManifestId> OtherNetworking { get; init; } = [];

    /// <summary>The live objects by <see cref="ManifestId"/>. Objects that do not exist have no entry.</summary>
    public IReadOnlyDictionary<ManifestId, JsonObject> Objects { get; init; } = new Dictionary<ManifestId, JsonObject>();

    /// <summary>
    /// The policies that Slipway applied and that still have its label, whether or not the spec wants them. Also includes probe namespaces
    /// left by a killed run.
    /// </summary>
    public IReadOnlyDictionary<ManifestId, JsonObject> OwnedPolicies { get; init; } = new Dictionary<ManifestId, JsonObject>();

    /// <summary>Cilium policies that are neither Slipway's nor in the spec. They affect traffic just like Slipway's own.</summary>
    public IReadOnlyList<Manifest> OtherPolicies { get; init; } = [];

    /// <summary>The Kubernetes NetworkPolicies of all namespaces. Slipway creates none.</summary>
    internal IReadOnlyList<Manifest> NetworkPolicies { get; init; } = [];

    /// <summary>Nodes whose Cilium agent is in audit mode although the release enforces policies, as after 'policy audit'.</summary>
    internal IReadOnlyList<string> SwitchedToAudit { get; init; } = [];

    /// <summary>Addresses that a node's firewall admits, and at which no machine of this cluster responds.</summary>
    internal IReadOnlyList<string> VacantAddresses { get; init; } = [];

    /// <summary>Unreachable control planes that are not in the spec, but that Talos' cluster discovery still lists.</summary>
    internal IReadOnlyList<string> GoneControlPlanes { get; init; } = [];

    /// <summary>The StatefulSets of all namespaces.</summary>
    internal IReadOnlyList<Manifest> StatefulSets { get; init; } = [];

    /// <summary>False if <see cref="StatefulSets"/> is empty only because it has not been queried.</summary>
    internal bool AreStatefulSetsRead { get; init; }

    /// <summary>The observed pods of each validator in the spec; null until they are read.</summary>
    internal IReadOnlyList<PairObservation>? Pairs { get; init; }

    /// <summary>The public keys in the identity Secrets, by validator name. They are read only for --identity.</summary>
    internal IReadOnlyDictionary<string, string> StoredIdentities { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>For each node whose running validator the spec would restart, why the validator could not start again.</summary>
    internal IReadOnlyList<(string Node, Advice Obstacle)> StartObstacles { get; init; } = [];

    /// <summary>Where deployed validators listen, now and after their next start.</summary>
    internal IReadOnlyList<ValidatorPorts> ValidatorPorts { get; init; } = [];

    /// <summary>The queries that got no response.</summary>
    public ClusterGaps Gaps { get; init; } = new();

    internal IReadOnlyList<string> LostNodes => [.. (Nodes ?? []).Where(node => node.IsLost).Select(node => node.Name)];

    /// <summary>
    /// Finds the Kubernetes Node for a node of the spec; null if there is none or the Nodes were not queried. It matches by address first,
    /// because a machine may have registered under another name. A node with several networks is found by its name.
    /// </summary>
    public KubernetesNode? NodeFor(NodeSpec node)
    {
        var there = (Nodes ?? []).Where(seen => seen.InternalAddresses.Contains(node.Address)).ToList();
        // Prefer the matching name, because a machine that was reinstalled under another name leaves its old Node behind.
        return there.Find(seen => seen.Name == node.Name)
            ?? there.FirstOrDefault()
            ?? Nodes?.FirstOrDefault(seen => seen.Name == node.Name);
    }
}

/// <summary>Why parts of a cluster could not be observed. A reason is null if the part was observed or does not exist yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterGaps
{
    internal const string ReleaseTarget = "release/cilium";
    internal const string PoliciesTarget = "policies";

    public string? Etcd { get; init; }

    public string? Kubernetes { get; init; }

    /// <summary>The objects that a phase could not read, although the API was ready.</summary>
    [JsonIgnore]
    public IReadOnlyList<UnknownPart> Objects { get; init; } = [];

    public string? Release => ReasonFor(ReleaseTarget);

    public string? Policies => ReasonFor(PoliciesTarget);

    private string? ReasonFor(string objects) => Kubernetes ?? Objects.FirstOrDefault(part => part.Target == objects)?.Reason;
}

/// <param name="Id">Hexadecimal, as etcdctl prints it.</param>
public sealed record EtcdMember(string Id, string Hostname, IReadOnlyList<string> PeerUrls, bool IsLearner)
{
    /// <summary>Whether the member runs on a node of the spec, by its name or one of its addresses.</summary>
    public bool IsOn(NodeSpec node) => Hostname == node.Name || NodeAddresses.List(node).Any(IsAt);

    internal IEnumerable<string> PeerAddresses =>
        PeerUrls.Select(url => Uri.TryCreate(url, UriKind.Absolute, out var peer) ? peer.Host.Trim('[', ']') : null).OfType<string>();

    internal bool IsAt(string address) => PeerAddresses.Contains(address);
}

/// <param name="InternalAddresses">InternalIP entries of the node's status.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KubernetesNode(
    string Name,
    bool Ready,
    string? NotReadyReason,
    string KubeletVersion,
    IReadOnlyList<string> InternalAddresses
)
{
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyList<NodeTaint> Taints { get; init; } = [];

    /// <summary>
    /// The keys of the taints that Talos set from the machine config. Talos removes such a taint when it is deleted from the config.
    /// </summary>
    public IReadOnlyList<string> TaintKeysOfTalos { get; init; } = [];

    /// <summary>The SMBIOS UUID that its kubelet has reported; null when it has not.</summary>
    public string? SystemUuid { get; init; }

    /// <summary>The operating system that its kubelet reports, such as <c>Talos (v1.13.9)</c>; empty if it has reported none.</summary>
    internal string OsImage { get; init; } = "";

    /// <summary>True for a node that runs another operating system than Talos. A spec cannot list such a node.</summary>
    internal bool RunsOtherSystem => OsImage.Length > 0 && !OsImage.Contains("Talos", StringComparison.Ordinal);

    /// <summary>The boot ID that the kubelet reports; null if it has reported none.</summary>
    internal string? BootId { get; init; }

    /// <summary>True if the node is cordoned, regardless of who cordoned it.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>
    /// True if the node has Slipway's annotation (see <see cref="Draining.CordonMark"/>), even if it is no longer cordoned.
    /// </summary>
    public bool IsCordonedByUs { get; init; }

    /// <summary>
    /// True if Talos cordoned the node. Talos does so at shutdown, upgrade and reset, and uncordons the node at the next boot.
    /// </summary>
    public bool IsCordonedByTalos { get; init; }

    /// <summary>The machine's total memory from the Node's capacity; null until its kubelet has reported it.</summary>
    internal long? MemoryMib { get; init; }

    internal UpgradeMark? Upgrade { get; init; }

    /// <summary>The annotation that holds <see cref="OldNetworkBoot"/>.</summary>
    internal const string OldNetworkAnnotation = "slipway.dev/old-network-boot";

    /// <summary>The ID of the boot in which the node ran the networking that Cilium has replaced; null if it never did.</summary>
    internal string? OldNetworkBoot { get; init; }

    /// <summary>True if the node has not rebooted since Cilium replaced its previous networking.</summary>
    internal bool HasOldNetwork => OldNetworkBoot is not null && OldNetworkBoot == BootId;

    internal bool IsControlPlane => Labels.ContainsKey("node-role.kubernetes.io/control-plane");

    /// <summary>
    /// True if the kubelet sends no heartbeat, according to the node controller's message (Kubernetes: pkg/controller/nodelifecycle).
    /// </summary>
    internal bool IsKubeletSilent => NotReadyReason?.Contains("stopped posting node status", StringComparison.Ordinal) == true;

    /// <summary>
    /// True if Kubernetes cannot rely on the node to start or stop pods. A node that only lacks a CNI is NotReady too, but is not lost
    /// (Kubernetes: pkg/kubelet/kubelet.go, updateRuntimeUp).
    /// </summary>
    internal bool IsLost => !Ready && NotReadyReason?.StartsWith("container runtime network not ready", StringComparison.Ordinal) != true;

    /// <summary>True if the node was cordoned by neither Slipway nor Talos, and so must stay cordoned.</summary>
    internal bool HasForeignCordon => IsCordoned && !IsCordonedByUs && !IsCordonedByTalos;
}

/// <summary>One revision of a helm release, as helm recorded it.</summary>
/// <param name="Status"><c>deployed</c>, <c>failed</c>, <c>pending-install</c> …</param>
/// <param name="Chart">Name and version, such as <c>cilium-1.16.19</c>.</param>
/// <param name="Values">The values that a user supplied at the last upgrade.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReleaseObservation(string Name, string Namespace, int Revision, string Status, string Chart, JsonObject Values)
{
    /// <summary>The rendered objects as YAML documents, Secrets included.</summary>
    public Sensitive Manifest { get; init; } = new("");

    /// <summary>After a failed or interrupted upgrade: the last revision that was deployed. Otherwise null.</summary>
    public ReleaseObservation? LastDeployed { get; init; }

    /// <summary>When Helm started this revision, by the clock of the machine that ran Helm; null if it was not recorded.</summary>
    internal DateTimeOffset? Began { get; init; }

    /// <summary>True if Slipway created this revision.</summary>
    internal bool IsOfSlipway { get; init; }

    /// <summary>Set when another tool manages Cilium. Version and values are then those of the live objects.</summary>
    internal ReleaseOwner? Owner { get; init; }

    /// <summary>True if the tool that manages Cilium (<see cref="Owner"/>) has deleted the agents' DaemonSet.</summary>
    internal bool LacksAgents { get; init; }

    /// <summary>The chart's version; null if the chart name has no valid version.</summary>
    internal ReleaseVersion? Version => ReleaseVersion.TryParse(Chart.Split('-', 2)[^1], out var version) ? version : null;
}

/// <summary>A part of the cluster that could not be observed, so that the plan says nothing about it.</summary>
/// <param name="Target">A node's name, <c>etcd</c>, <c>the Kubernetes API</c> …</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnknownPart(string Target, string Reason)
{
    /// <summary>The node that did not respond; null if the part is not a node.</summary>
    [JsonIgnore]
    public string? Node => IsNode ? Target : null;

    /// <summary>The <see cref="Reason"/> together with a suggested next step; null if no step is known.</summary>
    internal Advice? Advice { get; init; }

    /// <summary>True if the part is the live objects of Cilium's release, which are read only to detect manual edits.</summary>
    internal bool IsCiliumObjects { get; init; }

    private bool IsNode { get; init; } = true;

    /// <summary>Creates a part that is not a node, even if a node has the same name.</summary>
    internal static UnknownPart OfCluster(string target, string reason) => new(target, reason) { IsNode = false };

    public override string ToString() => Reason.StartsWith(Target, StringComparison.Ordinal) ? Reason : $"{Target}: {Reason}";
}
