using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// State shared by a cluster's nodes: trustd, etcd and the Kubernetes API. Nodes belong to one cluster when their configs have the same
/// Talos CA and token. Guarded by the simulation's lock.
/// </summary>
internal sealed class RehearsedCluster(SimulationState world, string key)
{
    private const int ApiPort = 6443;

    private readonly Dictionary<RehearsedNode, ReleaseVersion?> _apiServers = [];
    private readonly Dictionary<string, RehearsedNode> _kubelets = [];
    private readonly HashSet<RehearsedNode> _runningKubelets = [];
    private readonly Dictionary<string, (ReleaseVersion? Version, string Marks, IPAddress Address)> _registered = [];
    private readonly Dictionary<RehearsedNode, DateTimeOffset> _stoppedApiServers = [];
    private EtcdState? _etcd;
    private IRehearsedKubernetes? _kubernetes;
    private PemPair? _kubernetesCa;
    private bool _available;
    private bool _heldAway;

    /// <summary>The content of the snapshot that etcd recovered from, kept until an API server starts and loads it.</summary>
    private byte[]? _unread;

    public string Key => key;

    /// <summary>Control planes and workers whose config names this cluster, for discovery.</summary>
    public SortedDictionary<string, RehearsedNode> Discovered { get; } = new(StringComparer.Ordinal);

    public EtcdState? Etcd => _etcd;

    public VirtualIps VirtualIps { get; } = new();

    public bool KubernetesBorn => _kubernetesCa is not null;

    public IEnumerable<JsonObject> Pods => _kubernetes?.Pods ?? [];

    public Trustd Trustd => field ??= new(world, VirtualIps);

    private EtcdJoins Joins => field ??= new(world, UpdateAvailability);

    /// <summary>Returns a snapshot of all data in etcd.</summary>
    public byte[] TakeSnapshot(EtcdState? etcd) =>
        EtcdSnapshot.Write(
            etcd?.Content ?? _kubernetes?.Snapshot() ?? [],
            _kubernetesCa?.Certificate,
            world.Clock.GetUtcNow(),
            etcd?.Members
        );

    /// <summary>Creates a new etcd cluster with this node as its first member.</summary>
    /// <param name="content">The content of the snapshot to recover from; null for an empty cluster.</param>
    public EtcdState BootstrapEtcd(RehearsedNode node, byte[]? content)
    {
        var etcd = new EtcdState();
        etcd.Members.Add(EtcdMembership.Create(node, content is null ? "etcd-cluster" : ""));
        etcd.Running.Add(node);
        // Switch to the new etcd cluster only if no powered-on machine still has data of the existing cluster. Otherwise, waiting nodes
        // keep joining the existing cluster.
        if (_etcd is null || !_etcd.Members.Exists(member => member.Node is { Disk.EtcdData: true, Api: not NodeApiMode.Away }))
        {
            Serve(etcd, content);
        }

        world.Ledger.Write(node.Info.Name, content is null ? LedgerKind.EtcdBootstrapped : LedgerKind.EtcdRecovered, Key);
        foreach (var waiting in Discovered.Values.Where(other => other != node && other.WaitsForEtcd).ToList())
        {
            Join(waiting);
        }

        return etcd;
    }

    /// <summary>Queues a control plane without etcd data to join etcd. Does nothing if there is no etcd cluster yet.</summary>
    public void Join(RehearsedNode node)
    {
        if (_etcd is { } etcd && !etcd.Joining.Contains(node))
        {
            etcd.Joining.Enqueue(node);
            Joins.JoinNext(etcd);
        }
    }

    public void EtcdUp(EtcdState etcd, RehearsedNode node)
    {
        // A removed member exits as soon as its peers report the removal.
        if (etcd.Members.Exists(member => member.Node == node))
        {
            etcd.Running.Add(node);
            etcd.AwaitingQuorum.Add(node);
        }

        if (etcd.HasQuorum)
        {
            etcd.AwaitingQuorum.Clear();
        }

        OverwriteRestoredMember(etcd);
        Joins.JoinNext(etcd);
        UpdateAvailability();
    }

    public void Down(RehearsedNode node)
    {
        Trustd.Stop(node);
        _apiServers.Remove(node);
        node.Etcd?.Running.Remove(node);
        KubeletDown(node);
        UpdateAvailability();
    }

    public void KubeletDown(RehearsedNode node)
    {
        _runningKubelets.Remove(node);
        if (!_kubelets.ContainsValue(node))
        {
            return;
        }

        _kubernetes?.SetUp(node.NodeName, up: false);

        // If a second machine has the same name, its kubelet keeps reporting and takes over the Node.
        if (_runningKubelets.FirstOrDefault(other => other.NodeName == node.NodeName) is { Active: { } config } second)
        {
            KubeletUp(second, config);
        }
    }

    /// <summary>Handles a wiped machine. Its Kubernetes Node and its now dead etcd member remain until they are removed.</summary>
    public void Forget(RehearsedNode node)
    {
        Discovered.Remove(node.Info.Name);
        Down(node);
        foreach (var (name, _) in _kubelets.Where(pair => pair.Value == node).ToList())
        {
            _kubelets.Remove(name);
        }
    }

    /// <summary>Records that kube-apiserver and the other static pods are running on this control plane.</summary>
    public void StaticPodsUp(RehearsedNode node, NodeConfig config)
    {
        _apiServers[node] = StaticPodSettings.VersionOf(StaticPodSettings.Image("kube-apiserver", config));
        if (!KubernetesBorn && config.KubernetesCa is { Key: not null } ca && config.Endpoint is { } endpoint)
        {
            _kubernetes = world.KubernetesFor(this);
            _kubernetesCa = ca;
            _kubernetes?.NodeReadyChanged += OnNodeReady;
            string[] names =
            [
                .. config.ApiServerNames,
                .. Discovered.Values.Where(other => other.IsControlPlane).Select(other => other.Info.Address.ToString()),
            ];
            _kubernetes?.Start(
                new KubernetesBootstrap(new Uri(endpoint), names, ca, config.PodCidr, config.ServiceCidr, config.PodSecurity)
                {
                    NetworkDaemonSets = [.. config.NetworkDaemonSets],
                    Manifests = [.. config.InlineManifests.SelectMany(manifest => manifest.Objects ?? []), .. world.Manifests],
                }
            );
            if (_unread is { } content)
            {
                _kubernetes?.Restore(content);
            }

            world.Ledger.Write(endpoint, LedgerKind.KubernetesUp);
            world.OrderApiAway(this);
        }

        if (_apiServers.Values.Min() is { } oldest)
        {
            _kubernetes?.SetVersion(oldest);
        }

        UpdateAvailability();
        foreach (var other in Discovered.Values)
        {
            other.KubernetesAppeared();
        }
    }

    /// <summary>Records that this control plane's API server has stopped. Its virtual IPs can move to another node after a delay.</summary>
    public void ApiServerDown(RehearsedNode node)
    {
        _apiServers.Remove(node);
        _stoppedApiServers[node] = world.Clock.GetUtcNow();
        world.Clock.CreateTimer(_ => Resign(), null, VirtualIps.Lingering, Timeout.InfiniteTimeSpan);
        UpdateAvailability();

        void Resign()
        {
            lock (world.Gate)
            {
                UpdateAddresses();
            }
        }
    }

    /// <summary>Serves each API server at its machine's address and at the virtual IPs that the machine holds.</summary>
    public void UpdateAddresses()
    {
        VirtualIps.Elect(_etcd is { HasQuorum: true } ? _etcd.Running : [], HasResigned);
        Trustd.RetryRequests();
        var servers = _apiServers.Keys.ToDictionary(node => new IPEndPoint(node.Info.Address, ApiPort), string? (node) => node.Info.Name);
        foreach (var (address, (holder, _)) in VirtualIps.Holders)
        {
            servers[new IPEndPoint(address, ApiPort)] = _apiServers.ContainsKey(holder) ? holder.Info.Name : null;
        }

        _kubernetes?.SetAddresses(servers);

        bool HasResigned(RehearsedNode node) =>
            !_apiServers.ContainsKey(node) && world.Clock.GetUtcNow() - _stoppedApiServers.GetValueOrDefault(node) >= VirtualIps.Lingering;
    }

    /// <summary>Records a running kubelet. It registers only if the API exists and uses the same Kubernetes CA.</summary>
    public void KubeletUp(RehearsedNode node, NodeConfig config)
    {
        if (config.KubernetesCa is null || config.KubernetesCa.Certificate.Trim() != _kubernetesCa?.Certificate.Trim())
        {
            return;
        }

        _runningKubelets.Add(node);
        var version = StaticPodSettings.VersionOf(config.KubeletImage);
        var address = KubeletAddress.Choose(node);
        if (_kubelets.GetValueOrDefault(node.NodeName) != node || !_registered[node.NodeName].Equals((version, ListMarks(config), address)))
        {
            var isNew = _kubelets.GetValueOrDefault(node.NodeName) != node;
            _kubelets[node.NodeName] = node;
            _registered[node.NodeName] = (version, ListMarks(config), address);
            _kubernetes?.Register(
                new RehearsedKubelet
                {
                    Name = node.NodeName,
                    Address = address,
                    ControlPlane = node.IsControlPlane,
                    AllowScheduling = config.AllowsSchedulingOnControlPlanes,
                    Labels = config.NodeLabels,
                    Taints = config.NodeTaints,
                    RegistersWithTaints = node.Traits.Version.IsAtLeast(1, 14),
                    SystemUuid = node.Info.Hardware.Uuid,
                    BootId = () => node.BootId,
                    Traces = node.NetworkTraces,
                    LosesCniConfigAtBoot = () => node.Traits.Version.IsAtLeast(1, 14),
                    OsImage = $"Talos ({node.Traits.Version})",
                    KernelVersion = "6.12.0-talos",
                    Version = version,
                    IsNewMachine = isNew,
                    ContainerProblem = () => node.Active is { } active ? ContainerLimits.Problem(active) : null,
                    PodProblem = pod =>
                        node.Active is { } active
                            ? PodRequirements.Problem(active, node.Info.Hardware, pod) ?? node.StartPrograms(pod)
                            : null,
                    Cpus = node.Info.Hardware.Threads,
                    ReservedCpus = config.ReservedCpus.Count,
                    MemoryMiB = node.Info.Hardware.MemoryMiB,
                    HugePages = () => Files.SysFiles.HugePagesOf(node),
                }
            );
        }

        _kubernetes?.SetUp(node.NodeName, up: true);
    }

    /// <summary>
    /// Applies changed labels and taints, which need no reboot. The kubelet restart that new taints cause from Talos 1.14 is not simulated.
    /// </summary>
    public void MarksMayChange(RehearsedNode node, NodeConfig config)
    {
        if (_kubelets.GetValueOrDefault(node.NodeName) == node && _registered[node.NodeName].Marks != ListMarks(config))
        {
            node.KubernetesAppeared();
        }
    }

    /// <summary>Makes the API unavailable or restores it, for the injected fault that causes a temporary API outage.</summary>
    public void HoldAway(bool away)
    {
        _heldAway = away;
        UpdateAvailability();
    }

    /// <summary>Switches the rehearsal's single Kubernetes API to the data of this etcd cluster.</summary>
    private void Serve(EtcdState etcd, byte[]? content)
    {
        _etcd?.Content = _kubernetes?.Snapshot();
        _etcd = etcd;
        etcd.Content = null;
        _unread = content;
        _kubernetes?.Restore(content);
    }

    /// <summary>
    /// Simulates the effect of restoring twice at the same address, which produces the same member ID and cluster ID again. The previous
    /// cluster's leader then takes over the restored member and overwrites its data, as observed on Talos 1.13.9.
    /// </summary>
    private void OverwriteRestoredMember(EtcdState previous)
    {
        if (_etcd is not { } restored || restored == previous || !previous.HasQuorum)
        {
            return;
        }

        if (restored.Members.Find(previous.Members.Contains) is { } member && restored.Running.Remove(member.Node))
        {
            previous.Running.Add(member.Node);
            member.Node.MoveToEtcd(previous);
            if (!restored.HasQuorum)
            {
                Serve(previous, previous.Content);
            }
        }
    }

    private static string ListMarks(NodeConfig config) => string.Join(' ', config.NodeLabels.Concat(config.NodeTaints));

    private void OnNodeReady(string name, bool ready)
    {
        lock (world.Gate)
        {
            if (_kubelets.TryGetValue(name, out var node))
            {
                node.SetKubernetesReady(ready);
            }
        }
    }

    private void UpdateAvailability()
    {
        UpdateAddresses();
        var available = !_heldAway && _apiServers.Count > 0 && _etcd is { HasQuorum: true };
        if (available != _available)
        {
            _available = available;
            _kubernetes?.SetAvailable(available);
            if (!available)
            {
                world.Ledger.Write(Key, LedgerKind.KubernetesDown, _heldAway ? "fault" : "no control plane serves it");
            }
        }
    }
}
