using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Draining;
using Slipway.Core.Evidence;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades.Effects;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Containers.Cilium;
using Slipway.Rehearsal.Kubernetes.Patching;
using Slipway.Testing.Clusters;

namespace Slipway.Testing.Simulation.Fakes;

/// <summary>Nodes, a Kubernetes API and a helm that live in this object, and runs against them.</summary>
internal sealed class FakeCluster : ITalosFleet, IClusterConnector, ICluster, IHelm, IDisposable
{
    private readonly Dictionary<ManifestId, JsonObject> _objects = [];

    public FakeCluster(int controlPlanes = 3, int workers = 2)
    {
        Folder = new StateFolder(Path.Combine(Path.GetTempPath(), "slipway-world-" + Guid.NewGuid().ToString("N")));
        Desired = Sample.Desired(controlPlanes, workers) with { SecretsPath = Path.Combine(Folder.Path, "secrets.yaml") };
        Nodes = Desired.Spec.Nodes.ToDictionary(node => node.Name, node => new FakeNode(node, this));
    }

    public VirtualClock Time { get; } = VirtualClock.InMemory();

    public StateFolder Folder { get; }

    public DesiredState Desired { get; set; }

    public Dictionary<string, FakeNode> Nodes { get; }

    /// <summary>Before that etcd has members and no quorum.</summary>
    public DateTimeOffset EtcdLeaderFrom { get; set; }

    public FakeNodeWork Work { get; } = new();

    /// <summary>What Kubernetes calls nodes that it does not call as the spec does; null for one that it does not know.</summary>
    public Dictionary<string, string?> RegisteredAs { get; } = [];

    public RunOptions Options { get; set; } = new();

    /// <summary>The plan to which runs are held; null for none.</summary>
    public Plan? Approved { get; set; }

    public RecordingReporter Reporter { get; } = new();

    public ReleaseObservation? Release { get; set; }

    public int Upgrades { get; private set; }

    public int PendingCleared { get; private set; }

    public Action<FakeNode>? OnApply { get; set; }

    public Action? OnUpgrade { get; set; }

    /// <summary>May refuse to take an object.</summary>
    public Action<Manifest>? OnManifest { get; set; }

    public Action<FakeNode>? OnNodeUpgrade { get; set; }

    public Action<FakeNode>? OnReboot { get; set; }

    /// <summary>What the agent of a node answers beside what every agent knows.</summary>
    public Func<string, IReadOnlyList<string>, CommandAnswer?>? OnExec { get; set; }

    /// <summary>What a node that was installed by an image boots with.</summary>
    public Func<string, string> CmdlineOf { get; set; } = _ => "pti=on slab_nomerge";

    /// <summary>What the release brings beside its agents.</summary>
    public List<Workload> Beside { get; } = [];

    /// <summary>The pods of <see cref="Beside"/>.</summary>
    public List<ClusterPod> PodsBeside { get; } = [];

    /// <summary>Why the API is not ready although etcd runs.</summary>
    public string? ApiProblem { get; set; }

    public bool CiliumRuns => Release?.Status == "deployed";

    public async Task<RunReport> UpAsync(CancellationToken cancellationToken)
    {
        using var journal = FileJournal.Start(Folder, Time);
        return await new Runner(Context(journal)).RunAsync(cancellationToken);
    }

    /// <param name="approver">Null for one that approves everything.</param>
    public OperationRunner Operations(IApprover? approver = null) =>
        new(Desired, Context(new ReadOnlyJournal(Folder.Path)).Ports, Options, Folder, approver ?? new YesApprover());

    public RunContext Context(IJournal journal) =>
        new()
        {
            Approved = Approved,
            Desired = Desired,
            Ports = new RunPorts
            {
                Fleet = this,
                Clusters = this,
                Helm = Helm ?? this,
                Factory = Factory,
                Reporter = Reporter,
                Time = Time,
            },
            Options = Options,
            Folder = Folder,
            Journal = journal,
        };

    public void EtcdStarted(FakeNode first)
    {
        first.EtcdMember = true;
        foreach (var other in Nodes.Values.Where(node => node.Spec.Role == NodeRole.ControlPlane))
        {
            other.EtcdMember = !other.IsDead;
        }
    }

    public ITalosNode Node(NodeSpec node) => Nodes[node.Name];

    public ICluster Connect(KubernetesAccess access) => this;

    /// <summary>As every API server, it is not ready without etcd.</summary>
    public Task<string?> NotReadyReasonAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Nodes.Values.Any(node => node.EtcdMember) ? ApiProblem : "connection refused");

    /// <summary>Who is asked at the endpoint itself; null for an endpoint that answers.</summary>
    public ICluster? Endpoint { get; set; }

    public Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken) =>
        Endpoint?.ProbeEndpointAsync(cancellationToken) ?? Task.FromResult<SlipwayException?>(null);

    public Task<IReadOnlyList<KubernetesNode>> NodesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<KubernetesNode>>([
            .. Nodes
                .Values.Select(node =>
                    (
                        node.Spec.Address,
                        node.IsDead,
                        node.Labels,
                        Kubelet: node.KubeletVersion,
                        Name: RegisteredAs.GetValueOrDefault(node.Spec.Name, node.Spec.Name)
                    )
                )
                .Where(node => node.Name is not null)
                .Select(node => new KubernetesNode(
                    node.Name!,
                    CiliumRuns && !node.IsDead,
                    "cni plugin not initialized",
                    node.Kubelet,
                    [node.Address]
                )
                {
                    Labels = node.Labels,
                    IsCordoned = Work.Cordons.ContainsKey(node.Name!),
                    IsCordonedByUs = Work.IsOurs(node.Name!),
                    Taints = Taints,
                    Upgrade = UpgradeMarkJson.Read(UpgradeMarks.GetValueOrDefault(node.Name!)),
                }),
        ]);

    /// <summary>Of every Node.</summary>
    public IReadOnlyList<NodeTaint> Taints { get; set; } = [];

    /// <summary>The annotation of each Node that has one.</summary>
    public ConcurrentDictionary<string, string> UpgradeMarks { get; } = [];

    public Task AnnotateAsync(string node, string key, string value, CancellationToken cancellationToken)
    {
        Assert.Equal(UpgradeMark.Annotation, key);
        UpgradeMarks[node] = value;
        return Task.CompletedTask;
    }

    public Task<CordonOutcome> CordonAsync(string node, CancellationToken cancellationToken) => Task.FromResult(Work.Cordon(node));

    public Task UncordonAsync(string node, CancellationToken cancellationToken)
    {
        Work.Uncordon(node);
        return Task.CompletedTask;
    }

    /// <summary>Who holds the lease of runs.</summary>
    public SharedLease Lease { get; set; } = new(null, null);

    public Action? OnLeaseRead { get; set; }

    /// <summary>So many of the next reads of the lease get no answer.</summary>
    public int HangingLeaseReads { get; set; }

    public async Task<SharedLease> LeaseAsync(CancellationToken cancellationToken)
    {
        OnLeaseRead?.Invoke();
        if (HangingLeaseReads > 0)
        {
            HangingLeaseReads--;
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        return Lease;
    }

    public Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken)
    {
        var isSame = seen == Lease;
        Lease = isSame ? new SharedLease(holder, Guid.NewGuid().ToString()) : Lease;
        return Task.FromResult(isSame);
    }

    private readonly ConcurrentDictionary<string, FakeLease> _leases = [];

    public ILeases SelectLease(string name) => _leases.GetOrAdd(name, _ => new());

    public Task<IReadOnlyList<NodePod>> PodsAsync(string node, CancellationToken cancellationToken) => Task.FromResult(Work.PodsOn(node));

    public Task<string?> EvictAsync(NodePod pod, CancellationToken cancellationToken) => Task.FromResult(Work.Evict(pod));

    /// <summary>Changes the status of an agent's pod, which otherwise follows its Node.</summary>
    public Func<ClusterPod, ClusterPod> Agent { get; set; } = pod => pod;

    /// <summary>An agent on each node, as soon as Cilium is installed.</summary>
    public async Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken) =>
        CiliumRuns && labels == AgentQuestions.Labels
            ? [.. (await NodesAsync(cancellationToken)).Select(node => Agent(new(ns, $"cilium-{node.Name}", node.Name, "", node.Ready)))]
        : labels is "" or "name=cilium-operator" or "k8s-app=kube-dns" ? [.. PodsBeside]
        : [];

    public Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken) =>
        throw new SlipwayException(FailureReason.NotFound, "pods of this world have no ports");

    public Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken) =>
        throw new NotSupportedException("this world has no pods");

    /// <summary>Prints something else than an agent would, by its node and the command; null leaves the answer as it is.</summary>
    public Func<string, IReadOnlyList<string>, string?>? OnAgent { get; set; }

    /// <summary>Returns the answer of an agent that has loaded the present policies.</summary>
    public string ListPolicies()
    {
        lock (_objects)
        {
            var policies = _objects.Where(one => one.Key.IsPolicy).Select(one => new Manifest(one.Key, one.Value));
            return AgentPolicyJson.Write(policies, revision: 2, minor: 20).ToJsonString();
        }
    }

    /// <summary>Agents follow the release at once.</summary>
    private string Enforcement => (bool?)Release?.Values["policyAuditMode"] == true ? "audit-ingress" : "ingress";

    /// <summary>Agents only tell how their node is guarded, and that no validator runs on it.</summary>
    public Task<CommandResult> ExecAsync(
        ClusterPod pod,
        string container,
        IReadOnlyList<string> command,
        ReadOnlyMemory<byte> input,
        TimeSpan deadline,
        CancellationToken cancellationToken
    ) =>
        CheckedCommands.FindRefusal(command) is { } refusal ? throw new InvalidOperationException(refusal.Error)
        : OnAgent?.Invoke(pod.Node, command) is { } said ? Task.FromResult(new CommandResult(0, said, ""))
        : command.SequenceEqual(AgentQuestions.Endpoints) ? Task.FromResult(new CommandResult(0, EndpointText.Host("none", 2, 2), ""))
        : command.SequenceEqual(AgentQuestions.Policies) ? Task.FromResult(new CommandResult(0, ListPolicies(), ""))
        : command.SequenceEqual(AgentQuestions.Host) ? Task.FromResult(new CommandResult(0, EndpointText.Host(Enforcement, 2, 2), ""))
        : command.SequenceEqual(EnforcementSwitch.EndAll) ? Task.FromResult(new CommandResult(0, "", ""))
        : Task.FromResult(CompoundCommands.Run(command, one => RunOne(pod.Node, one)));

    private CommandResult RunOne(string node, IReadOnlyList<string> command) =>
        OnExec?.Invoke(node, command) switch
        {
            { } answer => new(answer.ExitCode, answer.Output, answer.Error),
            _ when command is ["cat", "/proc/net/udp", ..] => new(0, "no sockets", ""),
            _ => new(127, "", $"agents of this world do not know '{string.Join(' ', command)}'"),
        };

    public Task<JsonObject?> GetAsync(ManifestId id, CancellationToken cancellationToken)
    {
        // The daemon reads its record beside a run.
        lock (_objects)
        {
            return Task.FromResult(_objects.GetValueOrDefault(id));
        }
    }

    public Task<IReadOnlyList<(ManifestId Id, JsonObject Live)>> OwnedAsync(
        string apiVersion,
        string kind,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyList<(ManifestId, JsonObject)>>([
            .. _objects.Where(pair => pair.Key.ApiVersion == apiVersion && pair.Key.Kind == kind).Select(pair => (pair.Key, pair.Value)),
        ]);

    public Task<IReadOnlyList<Manifest>> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Manifest>>([
            .. _objects
                .Where(pair => pair.Key.ApiVersion == apiVersion && pair.Key.Kind == kind)
                .Select(pair => new Manifest(pair.Key, pair.Value)),
            .. kind == "Lease" ? Nodes.Values.Select(node => node.Lease) : [],
        ]);

    public Task<bool> DeleteAsync(ManifestId id, CancellationToken cancellationToken)
    {
        var wasThere = _objects.Remove(id);
        OnDeleted?.Invoke(id);
        return Task.FromResult(wasThere);
    }

    public Action<ManifestId>? OnDeleted { get; set; }

    public Task<JsonObject> ApplyAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        OnManifest?.Invoke(manifest);
        var live = (JsonObject)manifest.Content.DeepClone();
        live["status"] = JsonNode.Parse("""{"conditions":[{"type":"Valid","status":"True"}]}""");
        lock (_objects)
        {
            return Task.FromResult(_objects[manifest.Id] = live);
        }
    }

    /// <summary>How often a change of the annotations in the agents' pod template has restarted them.</summary>
    public int AgentRestarts { get; private set; }

    public Task<JsonObject> PatchAsync(ManifestId id, JsonObject patch, bool dryRun, CancellationToken cancellationToken)
    {
        var patched = MergePatch.Apply(_objects[id].DeepClone(), patch)!.AsObject();
        return Task.FromResult(dryRun ? patched : _objects[id] = patched);
    }

    public Task<IReadOnlyList<Workload>> WorkloadsAsync(string ns, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Workload>>(
            CiliumRuns
                ?
                [
                    new Workload("DaemonSet", "cilium", Nodes.Count, Nodes.Count, true),
                    new Workload("Deployment", "cilium-operator", 1, 1, true),
                    .. from part in (string[])["relay", "ui"]
                    where
                        (bool?)Release!.Values["hubble"]?[part]?["enabled"] == true
                        && Beside.TrueForAll(other => other.Name != $"hubble-{part}")
                    select new Workload("Deployment", $"hubble-{part}", 1, 1, true),
                    .. Beside,
                ]
                : []
        );

    public Task<string> VersionAsync(CancellationToken cancellationToken) => Task.FromResult("v4.1.4");

    public IImageFactory? Factory { get; set; }

    public IHelm? Helm { get; set; }

    public SlipwayException? ChartProblem { get; set; }

    public Task CheckChartAsync(ChartSource chart, string version, CancellationToken cancellationToken) =>
        ChartProblem is null ? Task.CompletedTask : Task.FromException(ChartProblem);

    /// <summary>Each look at the whole cluster reads the release once.</summary>
    public int ReleaseReads { get; set; }

    public Task<ReleaseObservation?> FindReleaseAsync(string ns, string name, CancellationToken cancellationToken)
    {
        ReleaseReads++;
        return Task.FromResult(Release);
    }

    public Task UpgradeAsync(HelmTarget target, HelmUpgrade upgrade, CancellationToken cancellationToken)
    {
        Upgrades++;
        OnUpgrade?.Invoke();
        var values = YamlValues.Read("values", upgrade.Values.Reveal(), 0, new List<Diagnostic>()).Values;
        Deploy(new ReleaseObservation("cilium", "kube-system", Upgrades, "deployed", $"cilium-{upgrade.ChartVersion}", values));
        AfterUpgrade?.Invoke();
        return Task.CompletedTask;
    }

    public Action? AfterUpgrade { get; set; }

    private void Deploy(ReleaseObservation revision)
    {
        if (Release is not null && !JsonNode.DeepEquals(Release.Values["podAnnotations"], revision.Values["podAnnotations"]))
        {
            AgentRestarts++;
        }

        Release = revision;
        Revisions.Add(revision);
    }

    /// <summary>Every revision that the release had.</summary>
    public List<ReleaseObservation> Revisions { get; } = [];

    public Task RollbackAsync(HelmTarget target, int revision, CancellationToken cancellationToken)
    {
        Deploy(Revisions.First(former => former.Revision == revision) with { Revision = ++Upgrades });
        return Task.CompletedTask;
    }

    public Task<string> RenderAsync(HelmRendering rendering, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task ClearPendingAsync(HelmTarget target, ReleaseObservation pending, CancellationToken cancellationToken)
    {
        PendingCleared++;
        Release = null;
        return Task.CompletedTask;
    }

    public void Dispose()
    {
        Time.Dispose();
        if (Directory.Exists(Folder.Path))
        {
            Directory.Delete(Folder.Path, recursive: true);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
