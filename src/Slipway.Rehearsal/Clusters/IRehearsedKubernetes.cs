using System.Net;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Kubernetes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// The Kubernetes side of a rehearsal, as the Talos side uses it. It starts when the first control plane's static pods run, receives
/// kubelet events and reports node readiness. Callers may hold a lock, so methods return immediately and do their work in the background,
/// in order.
/// </summary>
internal interface IRehearsedKubernetes
{
    /// <summary>Raised when a node becomes Ready or stops being Ready. No lock is held.</summary>
    event Action<string, bool>? NodeReadyChanged;

    /// <summary>The pods that simulated kubelets run. A Kubernetes with real kubelets lists none.</summary>
    IEnumerable<JsonObject> Pods => [];

    void Start(KubernetesBootstrap birth);

    /// <summary>Sets the version of the oldest running API server.</summary>
    void SetVersion(ReleaseVersion version);

    /// <summary>Registers a kubelet's node, or updates its version.</summary>
    void Register(RehearsedKubelet kubelet);

    /// <summary>Reports that the kubelet of a registered node has stopped or started again.</summary>
    void SetUp(string node, bool up);

    /// <summary>Sets whether the API is available, which requires static pods on a running node and etcd quorum.</summary>
    void SetAvailable(bool available);

    /// <summary>Sets the addresses at which the control planes serve the API. A Kubernetes with its own network ignores this.</summary>
    /// <param name="servers">
    /// The machine whose API server responds at each address; null if the API server of the address's owner is down.
    /// </param>
    void SetAddresses(IReadOnlyDictionary<IPEndPoint, string?> servers) { }

    /// <summary>Returns all data that Kubernetes stores in etcd.</summary>
    byte[] Snapshot();

    /// <summary>Replaces the data in etcd. Objects that differ appear as ordinary changes.</summary>
    /// <param name="content">
    /// An earlier <see cref="Snapshot"/>; null for an empty etcd, in which the API server creates a new cluster.
    /// </param>
    void Restore(byte[]? content);
}
