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

    /// <summary>Null while no control-plane node serves etcd.</summary>
    public IReadOnlyList<EtcdMember>? Etcd { get; init; }

    /// <summary>True if a control plane has listed the members of etcd.</summary>
    internal bool HasEtcdMembers => Etcd is { Count: > 0 };

    /// <summary>True when <see cref="Etcd"/> is null and a control plane gave no answer in time: etcd may be well.</summary>
    internal bool IsEtcdLate { get; init; }

    /// <summary>True if the control planes run two etcd clusters. <see cref="Etcd"/> is the current one, if that is known.</summary>
    internal bool IsEtcdSplit { get; init; }

    /// <summary>The names of running control planes that were members of etcd, and that the current cluster does not list.</summary>
    internal IReadOnlyList<string> StaleMembers { get; init; } = [];

    /// <summary>The etcd status that each control plane reports; null while none was asked.</summary>
    public IReadOnlyList<EtcdNode>? EtcdNodes { get; init; }

    /// <summary>True when the Kubernetes API says /readyz.</summary>
    public bool ApiReady { get; init; }

    /// <summary>Null when the endpoint answered, or was not asked. The API may be ready at a control plane's own address.</summary>
    internal EndpointSilence? EndpointSilence { get; init; }

    /// <summary>Before there is a cluster: the answer of another server at the endpoint, if that is to be the virtual IP.</summary>
    internal string? StrangerAtVirtualIp { get; init; }

    /// <summary>Null while the Kubernetes API does not answer.</summary>
    public IReadOnlyList<KubernetesNode>? Nodes { get; init; }

    public ReleaseObservation? Release { get; init; }

    /// <summary>The last revision of Cilium that was deployed, also after a failed upgrade; null when there is none.</summary>
    public ReleaseObservation? DeployedRelease =>
        (Release?.LastDeployed ?? Release) is { Status: "deployed" or "superseded" } last ? last : null;

    /// <summary>The revision that pods depend on. A first install that timed out stays failed, although its agents may run.</summary>
    internal ReleaseObservation? RunningRelease => DeployedRelease ?? (HasReadyAgents ? Release : null);

    /// <summary>Read only while no revision of Cilium is deployed.</summary>
    public bool HasReadyAgents { get; init; }

    /// <summary>True while the release is pending, and the helm that began it may still run.</summary>
    internal bool IsHelmRunning { get; init; }

    /// <summary>Living nodes that keep an outdated pod of Cilium, because dead nodes stop the rollout.</summary>
    internal IReadOnlyList<string> StalledNodes { get; init; } = [];

    public ReleaseDrift ReleaseDrift { get; init; } = ReleaseDrift.None;

    /// <summary>Of the Secrets of Cilium's release.</summary>
    internal IReadOnlyList<CertificateLife> Certificates { get; init; } = [];

    /// <summary>DaemonSets of kube-proxy and other network plugins. A run reads them only until Cilium is deployed.</summary>
    public IReadOnlyList<ManifestId> OtherNetworking { get; init; } = [];

    /// <summary>Live objects by <see cref="ManifestId"/>; absent ones are missing.</summary>
    public IReadOnlyDictionary<ManifestId, JsonObject> Objects { get; init; } = new Dictionary<ManifestId, JsonObject>();

    /// <summary>
    /// Policies that Slipway applied and that still carry its label, whether the spec wants them or not; and namespaces of probes whose run
    /// was killed.
    /// </summary>
    public IReadOnlyDictionary<ManifestId, JsonObject> OwnedPolicies { get; init; } = new Dictionary<ManifestId, JsonObject>();

    /// <summary>Cilium policies that are neither Slipway's nor in the spec; they count as much as its own.</summary>
    public IReadOnlyList<Manifest> OtherPolicies { get; init; } = [];

    /// <summary>Nodes whose Cilium agent only counts packets although the release enforces policies, as after 'policy audit'.</summary>
    internal IReadOnlyList<string> SwitchedToAudit { get; init; } = [];

    /// <summary>Control planes that the spec lacks and that do not respond, but that Talos' discovery still lists.</summary>
    internal IReadOnlyList<string> GoneControlPlanes { get; init; } = [];

    /// <summary>Of all namespaces.</summary>
    internal IReadOnlyList<Manifest> StatefulSets { get; init; } = [];

    /// <summary>False while <see cref="StatefulSets"/> is empty because nobody has asked.</summary>
    internal bool AreStatefulSetsRead { get; init; }

    /// <summary>One for each validator of the spec; null until they are read.</summary>
    internal IReadOnlyList<PairObservation>? Pairs { get; init; }

    /// <summary>The Secrets hold these public keys, by the names of their validators. They are read only for --identity.</summary>
    internal IReadOnlyDictionary<string, string> StoredIdentities { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Why running validators that the spec would restart could not start again, by their nodes.</summary>
    internal IReadOnlyList<(string Node, Advice Obstacle)> StartObstacles { get; init; } = [];

    /// <summary>Where deployed validators listen, now and after their next start.</summary>
    internal IReadOnlyList<ValidatorPorts> ValidatorPorts { get; init; } = [];

    /// <summary>Queries that got no answer.</summary>
    public ClusterGaps Gaps { get; init; } = new();

    internal IReadOnlyList<string> LostNodes => [.. (Nodes ?? []).Where(node => node.IsLost).Select(node => node.Name)];

    /// <summary>
    /// Finds the Kubernetes Node for a node of the spec; null when it knows none, or was not asked. The address goes first, since a machine
    /// may have registered by another name than the spec's; a node with several networks is found by its name.
    /// </summary>
    public KubernetesNode? NodeFor(NodeSpec node)
    {
        var there = (Nodes ?? []).Where(seen => seen.InternalAddresses.Contains(node.Address)).ToList();
        // A machine that was installed anew by another name has left its old Node behind.
        return there.Find(seen => seen.Name == node.Name)
            ?? there.FirstOrDefault()
            ?? Nodes?.FirstOrDefault(seen => seen.Name == node.Name);
    }
}

/// <summary>Why parts of a cluster could not be looked at; null for those that could, and for those that are not there yet.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterGaps
{
    internal const string ReleaseTarget = "release/cilium";
    internal const string PoliciesTarget = "policies";

    public string? Etcd { get; init; }

    public string? Kubernetes { get; init; }

    /// <summary>Objects of phases that could not be read, although the API was ready.</summary>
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

    /// <summary>Keys of the taints that came from the machine config, and go with it.</summary>
    public IReadOnlyList<string> TaintKeysOfTalos { get; init; } = [];

    /// <summary>The SMBIOS UUID that its kubelet has reported; null when it has not.</summary>
    public string? SystemUuid { get; init; }

    /// <summary>The operating system that its kubelet reports, such as <c>Talos (v1.13.9)</c>; empty if it has reported none.</summary>
    internal string OsImage { get; init; } = "";

    /// <summary>True for a node that runs another operating system than Talos. A spec cannot list such a node.</summary>
    internal bool RunsOtherSystem => OsImage.Length > 0 && !OsImage.Contains("Talos", StringComparison.Ordinal);

    /// <summary>The boot in which its kubelet runs; null if it has not reported one.</summary>
    internal string? BootId { get; init; }

    /// <summary>Takes no new pods; also under somebody else's hand.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>Carries our mark (see <see cref="Draining.CordonMark"/>), whether it is still cordoned or not.</summary>
    public bool IsCordonedByUs { get; init; }

    /// <summary>Talos cordons a node at shutdown, upgrade and reset, and lifts that cordon at the next boot.</summary>
    public bool IsCordonedByTalos { get; init; }

    /// <summary>All memory of the machine, by the Node's capacity; null until its kubelet has reported it.</summary>
    internal long? MemoryMib { get; init; }

    internal UpgradeMark? Upgrade { get; init; }

    /// <summary>The annotation that holds <see cref="OldNetworkBoot"/>.</summary>
    internal const string OldNetworkAnnotation = "slipway.dev/old-network-boot";

    /// <summary>The ID of the boot in which the node ran the networking that Cilium has replaced; null if it never did.</summary>
    internal string? OldNetworkBoot { get; init; }

    /// <summary>True if its kubelet still runs in that boot.</summary>
    internal bool HasOldNetwork => OldNetworkBoot is not null && OldNetworkBoot == BootId;

    internal bool IsControlPlane => Labels.ContainsKey("node-role.kubernetes.io/control-plane");

    /// <summary>By the node controller's message for a node without a heartbeat (Kubernetes: pkg/controller/nodelifecycle).</summary>
    internal bool IsKubeletSilent => NotReadyReason?.Contains("stopped posting node status", StringComparison.Ordinal) == true;

    /// <summary>
    /// Kubernetes cannot count on the node to start or to end a pod. One that only lacks the network plugin is NotReady too, and works
    /// (Kubernetes: pkg/kubelet/kubelet.go, updateRuntimeUp).
    /// </summary>
    internal bool IsLost => !Ready && NotReadyReason?.StartsWith("container runtime network not ready", StringComparison.Ordinal) != true;

    /// <summary>Somebody wants the node to stay cordoned.</summary>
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

    /// <summary>When helm began this revision, by the clock of its machine; null when the record does not say.</summary>
    internal DateTimeOffset? Began { get; init; }

    /// <summary>True when Slipway's helm made this very revision.</summary>
    internal bool IsOfSlipway { get; init; }

    /// <summary>Set when another tool manages Cilium. Version and values are then those of the live objects.</summary>
    internal ReleaseOwner? Owner { get; init; }

    /// <summary>True when its <see cref="Owner"/> has deleted the DaemonSet of the agents.</summary>
    internal bool LacksAgents { get; init; }

    /// <summary>The version of its chart; null when that is no version.</summary>
    internal ReleaseVersion? Version => ReleaseVersion.TryParse(Chart.Split('-', 2)[^1], out var version) ? version : null;
}

/// <summary>Something that could not be looked at, so that a plan says nothing about it.</summary>
/// <param name="Target">A node's name, <c>etcd</c>, <c>the Kubernetes API</c> …</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UnknownPart(string Target, string Reason)
{
    /// <summary>The node that did not answer; null when the part is no node.</summary>
    [JsonIgnore]
    public string? Node => IsNode ? Target : null;

    /// <summary>The <see cref="Reason"/> as a cause and a step; null if no step is known.</summary>
    internal Advice? Advice { get; init; }

    /// <summary>True if the part is the live objects of Cilium's release, which are read only to detect manual edits.</summary>
    internal bool IsCiliumObjects { get; init; }

    private bool IsNode { get; init; } = true;

    /// <summary>For a part that is no node, whatever its name.</summary>
    internal static UnknownPart OfCluster(string target, string reason) => new(target, reason) { IsNode = false };

    public override string ToString() => Reason.StartsWith(Target, StringComparison.Ordinal) ? Reason : $"{Target}: {Reason}";
}
