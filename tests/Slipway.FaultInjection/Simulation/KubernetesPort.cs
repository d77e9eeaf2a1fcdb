using System.Net.Sockets;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Draining;
using Slipway.Core.Evidence;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Secrets;
using Slipway.Core.Upgrades.Effects;
using Slipway.Rehearsal.Kubernetes.Patching;

namespace Slipway.FaultInjection.Simulation;

/// <summary>The Kubernetes API and helm. Both answer only while etcd has a quorum.</summary>
/// <param name="killed">A process that was killed sends nothing.</param>
internal sealed partial class KubernetesPort(Site site, InvariantChecker checker, CancellationToken killed)
    : IClusterConnector,
        ICluster,
        IUrgentPods
{
    private static readonly Workload[] s_deployments =
    [
        new("Deployment", "cilium-operator", 1, 1, true),
        new("Deployment", "hubble-relay", 1, 1, true),
        new("Deployment", "hubble-ui", 1, 1, true),
    ];

    private string LeaseName { get; init; } = "";

    /// <summary>Null for helm, and before a connection is made.</summary>
    private KubernetesAccess? Access { get; init; }

    private SharedLease Lease => Data.Leases.GetValueOrDefault(LeaseName) ?? new(null, null);

    private bool IsAway => !site.ServesApi(Site.LoadBalancer) || site.Clock.Elapsed < site.ApiReturns;

    private KubernetesData Data
    {
        get => site.Serving!.Data;
        set
        {
            site.Serving!.Data = value;
            site.Settle();
        }
    }

    public SlipwayException? EndpointFailure
    {
        get
        {
            var host = new Uri(Access!.Server).Host;
            if (site.ServesApi(host))
            {
                return null;
            }

            var isVacant = host != Site.LoadBalancer && site.At(host) is null;
            var error = new SocketException((int)(isVacant ? SocketError.HostUnreachable : SocketError.ConnectionRefused));
            return new(FailureReason.Unreachable, $"Kubernetes: {error.Message}", error);
        }
    }

    public ICluster Connect(KubernetesAccess access) => new KubernetesPort(site, checker, killed) { Access = access };

    public Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken) => Task.FromResult(EndpointFailure);

    public void Dispose() { }

    public Task<string?> NotReadyReasonAsync(CancellationToken cancellationToken) =>
        site.Reply.WithAsync(FindNotReadyReason, killed, cancellationToken);

    public Task<IReadOnlyList<KubernetesNode>> NodesAsync(CancellationToken cancellationToken) =>
        ListAsync(
            () =>
                Data.Nodes.Select(node => new KubernetesNode(
                    node.Key,
                    IsReady(node.Key),
                    FindComplaint(node.Key),
                    node.Value.Kubelet,
                    [node.Value.Address]
                )
                {
                    SystemUuid = node.Value.Uuid,
                    BootId = site.Behind(node.Key)?.BootId,
                    IsCordoned = node.Value.IsCordoned,
                    IsCordonedByUs = node.Value.IsCordonedBySlipway,
                    Upgrade = node.Value.Upgrade,
                }),
            cancellationToken
        );

    public Task<CordonOutcome> CordonAsync(string node, CancellationToken cancellationToken) =>
        AskAsync(() => Cordon(node, true) ? CordonOutcome.Ours : CordonOutcome.NoNode, cancellationToken);

    public Task UncordonAsync(string node, CancellationToken cancellationToken) => AskAsync(() => Cordon(node, false), cancellationToken);

    public Task AnnotateAsync(string node, string key, string value, CancellationToken cancellationToken) =>
        AskAsync(
            () =>
                Data = Data.Nodes.TryGetValue(node, out var known)
                    ? Data with
                    {
                        Nodes = Data.Nodes.SetItem(node, known with { Upgrade = UpgradeMarkJson.Read(value) }),
                    }
                    : Data,
            cancellationToken
        );

    public Task<IReadOnlyList<NodePod>> PodsAsync(string node, CancellationToken cancellationToken) =>
        ListAsync<NodePod>(
            () =>
                site.Behind(node)?.ValidatorStarted is null
                    ? []
                    :
                    [
                        new()
                        {
                            Namespace = "solana",
                            Name = $"validator-{node}-0",
                            Uid = node,
                            Owner = "StatefulSet",
                        },
                    ],
            cancellationToken
        );

    public Task<string?> EvictAsync(NodePod pod, CancellationToken cancellationToken) =>
        AskAsync<string?>(
            () =>
            {
                if (site.Behind(pod.Uid) is { } machine)
                {
                    checker.Judge(Hit.Evict, machine, () =>
                    {
                        site.Pair?.Delete($"{pod.Uid}-0");
                        machine.ValidatorStarted = null;
                    });
                    site.Settle();
                }

                return null;
            },
            cancellationToken
        );

    public ILeases SelectLease(string name) => new KubernetesPort(site, checker, killed) { LeaseName = name };

    public Task<SharedLease> LeaseAsync(CancellationToken cancellationToken) => AskAsync(() => Lease, cancellationToken);

    public Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken) =>
        AskAsync(
            () =>
            {
                var isSame = seen == Lease;
                site.Serving!.Data = isSame
                    ? Data with
                    {
                        Leases = Data.Leases.SetItem(LeaseName, new(holder, $"{holder} {site.Clock.Elapsed}")),
                    }
                    : Data;
                return isSame;
            },
            cancellationToken
        );

    public Task<JsonObject?> GetAsync(ManifestId id, CancellationToken cancellationToken) =>
        AskAsync(
            () => id.Kind == "Node" ? FindNode(id.Name) : Data.Objects.Find(manifest => manifest.Id == id)?.Content,
            cancellationToken
        );

    public Task<IReadOnlyList<(ManifestId Id, JsonObject Live)>> OwnedAsync(
        string apiVersion,
        string kind,
        CancellationToken cancellationToken
    ) => ListAsync(() => OfKind(kind).Select(manifest => (manifest.Id, manifest.Content)), cancellationToken);

    public Task<IReadOnlyList<Manifest>> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken) =>
        ListAsync(() => kind == "Lease" ? Heartbeats() : OfKind(kind), cancellationToken);

    public Task<bool> DeleteAsync(ManifestId id, CancellationToken cancellationToken) =>
        AskAsync(
            () =>
            {
                if (id.Kind == "Pod" && site.Pair is not null)
                {
                    return DeletePod(id, null);
                }

                var before = Data;
                if (id.Kind == "Node" && before.Nodes.ContainsKey(id.Name) && site.Behind(id.Name) is { } machine)
                {
                    // Kubernetes deletes the pods of a Node that is gone.
                    checker.Judge(Hit.Evict, machine, () => machine.ValidatorStarted = null);
                }

                Data =
                    id.Kind == "Node"
                        ? before with
                        {
                            Nodes = before.Nodes.Remove(id.Name),
                        }
                        : before with
                        {
                            Objects = before.Objects.RemoveAll(manifest => manifest.Id == id),
                        };
                return Data != before;
            },
            cancellationToken
        );

    public Task<JsonObject> ApplyAsync(Manifest manifest, CancellationToken cancellationToken) =>
        AskAsync(
            () =>
            {
                ThrowIfRefused(manifest.Id);
                if (manifest.Id.IsPolicy)
                {
                    checker.JudgeDaemon($"{manifest.Id}", null);
                }

                var live = manifest.Content.DeepClone().AsObject();
                live["status"] = JsonNode.Parse("""{"conditions":[{"type":"Valid","status":"True"}]}""");
                if (manifest.Id.Kind == "Pod")
                {
                    site.Pair?.Work(live);
                }

                Data = Data with { Objects = Data.Objects.RemoveAll(other => other.Id == manifest.Id).Add(new(manifest.Id, live)) };
                return live;
            },
            cancellationToken
        );

    /// <summary>The daemon's record is patched only if nobody wrote since the version that the patch names.</summary>
    public Task<JsonObject> PatchAsync(ManifestId id, JsonObject patch, bool dryRun, CancellationToken cancellationToken) =>
        AskAsync(
            () =>
            {
                var before = Data.Objects.Single(manifest => manifest.Id == id);
                var live = before.Content.DeepClone().AsObject();
                if (id.Kind != "ConfigMap")
                {
                    site.Pair?.NotePatch(before, patch);
                    Data = Data with { Objects = Data.Objects.Replace(before, new(id, MergePatch.Apply(live, patch)!.AsObject())) };
                    return live;
                }

                ThrowIfRefused(id);
                if (dryRun)
                {
                    return live;
                }

                var version = (string?)live["metadata"]!["resourceVersion"];
                if (version != (string?)patch["metadata"]!["resourceVersion"])
                {
                    throw new SlipwayException(FailureReason.Kubernetes, "409 Conflict");
                }

                (live["data"], live["metadata"]!["resourceVersion"]) = (patch["data"]!.DeepClone(), $"{version}+");
                Data = Data with { Objects = Data.Objects.Replace(before, new(id, live)) };
                return live;
            },
            cancellationToken
        );

    public Task<IReadOnlyList<Workload>> WorkloadsAsync(string ns, CancellationToken cancellationToken) =>
        ListAsync<Workload>(
            () =>
                Data.Releases.IsEmpty
                    ? []
                    : [new("DaemonSet", "cilium", Data.Nodes.Count, Data.Nodes.Keys.Count(IsReady), true), .. s_deployments],
            cancellationToken
        );

    public Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken) =>
        ListAsync(
            () =>
                from node in Data.Nodes.Keys
                where labels == AgentQuestions.Labels && !Data.Releases.IsEmpty
                select new ClusterPod(ns, $"cilium-{node}", node, "", IsReady(node)) { IsRunning = IsReady(node) },
            cancellationToken
        );

    public Task EndAsync(ManifestId pod, CancellationToken cancellationToken) =>
        AskAsync(() => DeletePod(pod, TimeSpan.FromSeconds(1)), cancellationToken);

    public Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken) =>
        Task.FromException<string>(new SlipwayException(FailureReason.NotFound, "no such port"));

    public Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken) => Task.FromResult("");

    private string? FindNotReadyReason()
    {
        if (IsAway)
        {
            return "connection refused";
        }

        var config = site.Serving!.Running.First().Machine.Active!.Text.Reveal();
        // From Talos 1.14 on, a config has the CA as PEM text instead of base64.
        string[] forms = [SecretsYaml.Encode(Access!.Ca), Access.Ca.Split('\n')[1]];
        return forms.Any(form => config.Contains(form, StringComparison.Ordinal))
            ? null
            : throw new SlipwayException(FailureReason.UntrustedPeer, "Kubernetes: its certificate is not from the cluster's CA");
    }

    private bool DeletePod(ManifestId pod, TimeSpan? grace)
    {
        checker.JudgeDisplacement("deletes the pod of", pod.Name.Split('-')[0]);
        return site.Pair!.Delete(pod.Name, grace);
    }

    private IEnumerable<Manifest> Heartbeats() =>
        from node in Data.Nodes.Keys
        where site.Behind(node) is { Kubelet: not KubeletTrouble.LacksApi }
        select new Manifest(
            new("coordination.k8s.io/v1", "Lease", "kube-node-lease", node),
            new JsonObject { ["spec"] = new JsonObject { ["renewTime"] = $"{site.Clock.Elapsed}" } }
        );

    private JsonObject? FindNode(string name)
    {
        var room = $$"""{"cpu": "{{PairPods.NodeCpus}}", "memory": "1024Gi", "pods": "110"}""";
        return Data.Nodes.ContainsKey(name)
            ? JsonNode.Parse($$"""{"status": {"capacity": {{room}}, "allocatable": {{room}} } }""")!.AsObject()
            : null;
    }

    private string? FindComplaint(string node) =>
        site.Behind(node)?.Kubelet == KubeletTrouble.NotReady ? "CSINode is not yet initialized" : null;

    private void ThrowIfRefused(ManifestId id)
    {
        if (id.Name == "main-holder" && site.Pair is { RefusesTerm: true })
        {
            throw new SlipwayException(FailureReason.Rejected, "data: Forbidden: field is immutable") { Kind = ApiFault.Refused };
        }
    }

    private bool IsReady(string node) =>
        !Data.Releases.IsEmpty
        && FindComplaint(node) is null
        && (
            site.Behind(node) is not null
            || site.Machines.Exists(one => one.Saved?.Hostname == node && site.Clock.Elapsed < one.LooksReadyUntil)
        );

    private IEnumerable<Manifest> OfKind(string kind) => Data.Objects.Where(manifest => manifest.Id.Kind == kind);

    private bool Cordon(string name, bool isCordoned)
    {
        if (Data.Nodes.GetValueOrDefault(name) is not { } node)
        {
            return false;
        }

        Data = Data with { Nodes = Data.Nodes.SetItem(name, node with { IsCordoned = isCordoned, IsCordonedBySlipway = isCordoned }) };
        return true;
    }

    private Task<IReadOnlyList<T>> ListAsync<T>(Func<IEnumerable<T>> list, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<T>>(() => [.. list()], cancellationToken);

    private Task<T> AskAsync<T>(Func<T> ask, CancellationToken cancellationToken, TimeSpan? timeout = null) =>
        site.Reply.WithAsync(
            () => IsAway ? throw new SlipwayException(FailureReason.Unreachable, "Kubernetes: connection refused") : ask(),
            killed,
            cancellationToken,
            timeout
        );
}
