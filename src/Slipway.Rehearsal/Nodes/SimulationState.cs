using System.Collections.Concurrent;
using System.Net;
using Slipway.Core.Installers;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.Rehearsal.Nodes;

/// <summary>
/// State shared by all nodes of a rehearsal. A single lock guards all nodes and clusters, so they can call each other freely. This is cheap
/// because every step takes microseconds and nothing waits while holding the lock.
/// </summary>
internal sealed class SimulationState(
    VirtualClock clock,
    LedgerState ledger,
    FaultsState faults,
    Func<IRehearsedKubernetes> kubernetes,
    Func<string, Schematic?>? factory = null,
    Func<string, IReadOnlyList<string>?>? installers = null
)
{
    private readonly Dictionary<string, string> _rotatedKeys = [];
    private readonly Dictionary<string, RehearsedCluster> _clusters = [];

    /// <summary>Caches schematics, because an Image Factory keeps them even after the spec stops using them.</summary>
    private readonly ConcurrentDictionary<string, Schematic> _schematics = [];

    public Lock Gate { get; } = new();

    /// <summary>The source address that the nodes see for every client, as behind NAT; null for the client's own address.</summary>
    public IPAddress? NatAddress { get; set; }

    /// <summary>The real agent processes of the packet filter; null if their output is simulated.</summary>
    public NodeAgents? Agents { get; init; }

    /// <summary>The simulated validator containers; null until the simulated Kubernetes runs.</summary>
    public ValidatorContainers? Validators { get; set; }

    /// <summary>The ledger disks of voting validators. Lock this object itself to access it.</summary>
    public SimulatedIdentities? Identities { get; init; }

    /// <summary>All machines on the network, including unconfigured ones.</summary>
    public List<RehearsedNode> Machines { get; } = [];

    public VirtualClock Clock => clock;

    /// <inheritdoc cref="RehearsalHost.ServeClientsOn"/>
    public TimeProvider? ClientsClock { get; set; }

    public LedgerState Ledger => ledger;

    /// <summary>The faults that are currently armed.</summary>
    public IReadOnlyList<Fault> Faults => faults.Armed;

    /// <summary>The schematic registered with the image factory under an id; null for an unknown id.</summary>
    public Schematic? SchematicOf(string id) =>
        id == Schematic.Empty.Id ? Schematic.Empty
        : _schematics.TryGetValue(id, out var known) ? known
        : factory?.Invoke(id) is { } found ? _schematics[id] = found
        : null;

    /// <summary>Returns the extensions in an installer that is not from an Image Factory, or null if they are unknown.</summary>
    public IReadOnlyList<string>? ExtensionsOf(string image) => installers?.Invoke(image);

    public Func<string, IReadOnlyList<string>?>? InstallerArguments { get; init; }

    /// <inheritdoc cref="RehearsalOptions.InstallerFilter"/>
    public Func<string, ReleaseVersion?>? InstallerFilter { get; init; }

    /// <inheritdoc cref="RehearsalOptions.OnSpec"/>
    public Action<string>? OnSpec { get; init; }

    /// <summary>Reads a file from a node's data disks. Null unless real pods write to those disks.</summary>
    public Func<RehearsedNode, string, string?>? ReadVolumeFile { get; init; }

    /// <inheritdoc cref="RehearsalOptions.AssumesServices"/>
    public bool AssumesServices { get; init; }

    /// <inheritdoc cref="RehearsalOptions.Manifests"/>
    public IReadOnlyList<Manifest> Manifests { get; init; } = [];

    public Fault? FaultOn(FaultKind kind, string node) => faults.On(kind, node);

    public bool Has(Misconfiguration misconfiguration, string node) =>
        Faults.Any(fault => fault.Misconfiguration == misconfiguration && fault.Strikes(FaultKind.Misconfiguration, node));

    public RehearsedCluster ClusterOf(string key)
    {
        key = _rotatedKeys.GetValueOrDefault(key, key);
        if (!_clusters.TryGetValue(key, out var cluster))
        {
            _clusters[key] = cluster = new RehearsedCluster(this, key);
        }

        return cluster;
    }

    /// <summary>
    /// Associates the cluster key of a rotated CA with the existing cluster, so that nodes that boot with the new CA rejoin it.
    /// </summary>
    public void AddRotatedKey(string key, RehearsedCluster cluster) => _rotatedKeys[key] = cluster.Key;

    /// <summary>
    /// Returns the Kubernetes API for the first cluster to start, and null for any other, because the API has only one address.
    /// </summary>
    public IRehearsedKubernetes? KubernetesFor(RehearsedCluster cluster) =>
        _clusters.Values.All(other => other == cluster || !other.KubernetesBorn) ? kubernetes() : null;

    /// <summary>Triggers the faults that are scheduled for this phase of the run. The caller must hold the simulation lock.</summary>
    public void BeginPhase(string phase, IReadOnlyList<RehearsedNode> nodes)
    {
        foreach (var fault in faults.Begin(phase))
        {
            if (fault.Kind == FaultKind.ApiAway)
            {
                foreach (var cluster in _clusters.Values.Where(cluster => cluster.KubernetesBorn))
                {
                    Order(cluster, fault);
                }
            }

            foreach (var node in nodes.Where(node => fault.Strikes(fault.Kind, node.Info.Name)))
            {
                node.InjectFault(fault.Kind);
            }
        }
    }

    /// <summary>
    /// Schedules the armed API outages once the Kubernetes API is up. Faults of a later phase are scheduled when that phase begins.
    /// </summary>
    public void OrderApiAway(RehearsedCluster cluster)
    {
        foreach (var fault in faults.Armed.Where(fault => fault.Kind == FaultKind.ApiAway))
        {
            Order(cluster, fault);
        }
    }

    private void Order(RehearsedCluster cluster, Fault fault)
    {
        if (fault.After == TimeSpan.Zero)
        {
            // Take the API down synchronously. A timer fires on the clock's thread, and until then the API would still respond.
            Hold(cluster, away: true);
        }
        else
        {
            clock.CreateTimer(_ => Hold(cluster, away: true), null, fault.After, Timeout.InfiniteTimeSpan);
        }

        clock.CreateTimer(_ => Hold(cluster, away: false), null, fault.After + fault.Away, Timeout.InfiniteTimeSpan);
    }

    private void Hold(RehearsedCluster cluster, bool away)
    {
        lock (Gate)
        {
            ledger.Write(cluster.Key, LedgerKind.Fault, away ? "Kubernetes API goes away" : "Kubernetes API comes back");
            cluster.HoldAway(away);
        }
    }
}
