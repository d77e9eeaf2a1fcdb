using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Access;

namespace Slipway.Core.Ports;

/// <summary>The Kubernetes API of one cluster. Calls fail with a <see cref="SlipwayException"/>.</summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ICluster : INodeWork, ILeases, IPods, IDisposable
{
    /// <summary>
    /// Calls GET /readyz. Returns null if the API is ready; otherwise the server's response or the connection error. Waiting does not
    /// resolve a PermissionDenied error.
    /// </summary>
    Task<string?> NotReadyReasonAsync(CancellationToken cancellationToken);

    /// <summary>
    /// The error of the cluster endpoint while it is unreachable; null while it responds. Meanwhile, calls go to a control plane's own
    /// address or fail.
    /// </summary>
    SlipwayException? EndpointFailure => null;

    /// <summary>Probes the cluster endpoint, and sends later calls to it again if it responds.</summary>
    /// <returns>Why the endpoint is unreachable; null if it responds.</returns>
    Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken) => Task.FromResult<SlipwayException?>(null);

    Task<IReadOnlyList<KubernetesNode>> NodesAsync(CancellationToken cancellationToken);

    /// <summary>Returns the live object, or null if the object or its kind does not exist.</summary>
    Task<JsonObject?> GetAsync(ManifestId id, CancellationToken cancellationToken);

    /// <summary>True if the object exists. The adapter requests only the metadata, so that a Secret's data is not read.</summary>
    async Task<bool> ExistsAsync(ManifestId id, CancellationToken cancellationToken) => await GetAsync(id, cancellationToken) is not null;

    /// <summary>Objects of a kind that Slipway applied and that still carry its label; none while the kind is not served.</summary>
    Task<IReadOnlyList<(ManifestId Id, JsonObject Live)>> OwnedAsync(string apiVersion, string kind, CancellationToken cancellationToken);

    /// <summary>All objects of a kind, whoever applied them; none while the kind is not served.</summary>
    Task<IReadOnlyList<Manifest>> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken);

    /// <summary>Deletes the object. Returns true if it existed.</summary>
    Task<bool> DeleteAsync(ManifestId id, CancellationToken cancellationToken);

    /// <summary>Server-side apply as field manager <c>slipway</c> with strict field validation; returns the live object.</summary>
    Task<JsonObject> ApplyAsync(Manifest manifest, CancellationToken cancellationToken);

    /// <summary>Sends a JSON merge patch (RFC 7386) and returns the patched object. A dry run stores nothing.</summary>
    Task<JsonObject> PatchAsync(ManifestId id, JsonObject patch, bool dryRun, CancellationToken cancellationToken);

    /// <summary>Returns the object as the API server would create it, after validation and admission. Nothing is stored.</summary>
    /// <exception cref="SlipwayException">
    /// Rejected: the API server would not create the object. <see cref="SlipwayException.Found"/> has the reason.
    /// </exception>
    Task<JsonObject> CreateInDryRunAsync(Manifest manifest, CancellationToken cancellationToken) => Task.FromResult(manifest.Content);

    /// <summary>Returns access to the named Lease in kube-system, instead of the Lease that runs use as their lock.</summary>
    ILeases SelectLease(string name) => throw new NotSupportedException("this cluster has only the lease of runs");

    /// <summary>The newest revision of a helm release, in any state; null when there is none.</summary>
    Task<ReleaseObservation?> FindReleaseAsync(string ns, string name, CancellationToken cancellationToken);

    /// <summary>DaemonSets and Deployments of a namespace.</summary>
    Task<IReadOnlyList<Workload>> WorkloadsAsync(string ns, CancellationToken cancellationToken);

    /// <summary>
    /// Yields a checksum of the selected objects: first the current one, then one after each event. Status is ignored, except a Node's
    /// readiness. Ends when the server ends the watch, or after the first checksum if the kind is not served.
    /// </summary>
    IAsyncEnumerable<string> WatchChangesAsync(ObjectQuery objects, CancellationToken cancellationToken) => AsyncEnumerable.Empty<string>();
}

/// <summary>The objects of one kind, in all namespaces unless one is named.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ObjectQuery(string ApiVersion, string Kind)
{
    /// <summary>Ignored for a kind without namespaces.</summary>
    public string Namespace { get; init; } = "";

    /// <summary>Empty for any name.</summary>
    public string Name { get; init; } = "";

    /// <summary>A label selector; empty for any labels.</summary>
    public string Labels { get; init; } = "";

    public static ObjectQuery For(ManifestId id) => new(id.ApiVersion, id.Kind) { Namespace = id.Namespace, Name = id.Name };

    public override string ToString() => string.Join('/', new[] { Kind, Namespace, Name, Labels }.Where(part => part.Length > 0));
}

/// <param name="Ready">The number of ready pods at the current generation, out of <paramref name="Desired"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Workload(string Kind, string Name, int Desired, int Ready, bool Current)
{
    /// <summary>The generation of a DaemonSet's pod template; null until its controller has observed it.</summary>
    internal string? TemplateGeneration { get; init; }

    /// <summary>
    /// The maximum number of nodes that a DaemonSet's rollout may leave without a ready pod; null if it has no rolling update.
    /// </summary>
    internal int? MaxUnavailable { get; init; }

    /// <summary>The number of a DaemonSet's pods that its controller reports as up to date.</summary>
    internal int Updated { get; init; }

    /// <summary>
    /// Finds the pods of this DaemonSet that Kubernetes will replace. After a change is reverted, a pod of an older generation can match
    /// the current template, so template hashes are compared. The current hash is taken from a pod of the current generation, or inferred
    /// from the controller's count of updated pods.
    /// </summary>
    internal List<ClusterPod> FindOutdated(IEnumerable<ClusterPod> pods)
    {
        List<ClusterPod> own = Current ? [] : [.. pods];
        var counted = own.GroupBy(pod => pod.TemplateHash).Where(same => same.Count() == Updated).ToList();
        var hash = own.Find(IsNew)?.TemplateHash;
        if (hash is null && TemplateGeneration is not null && counted is [var only])
        {
            hash = only.Key;
        }

        return own.FindAll(pod => !IsNew(pod) && (hash is null || pod.TemplateHash != hash));

        bool IsNew(ClusterPod pod) => TemplateGeneration is not null && pod.TemplateGeneration == TemplateGeneration;
    }
}

/// <summary>Creates connections to Kubernetes APIs, and disposes them when it is disposed.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClusterConnector : IDisposable
{
    ICluster Connect(KubernetesAccess access);
}
