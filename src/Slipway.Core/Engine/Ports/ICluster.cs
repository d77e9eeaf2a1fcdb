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
    /// GET /readyz: null when ready, else what the server (or the lack of one) says. One that refuses us (PermissionDenied) will not change
    /// by waiting.
    /// </summary>
    Task<string?> NotReadyReasonAsync(CancellationToken cancellationToken);

    /// <summary>Why calls go to a control plane's own address, or nowhere; null while the endpoint answers them.</summary>
    SlipwayException? EndpointFailure => null;

    /// <summary>Asks the endpoint itself, and goes back to it when it answers.</summary>
    /// <returns>Why it is silent; null when it answers.</returns>
    Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken) => Task.FromResult<SlipwayException?>(null);

    Task<IReadOnlyList<KubernetesNode>> NodesAsync(CancellationToken cancellationToken);

    /// <summary>The live object, or null when it, or its kind, is not there.</summary>
    Task<JsonObject?> GetAsync(ManifestId id, CancellationToken cancellationToken);

    /// <summary>Whether the object is there. The adapter asks for its metadata alone, so that a Secret stays unread.</summary>
    async Task<bool> ExistsAsync(ManifestId id, CancellationToken cancellationToken) => await GetAsync(id, cancellationToken) is not null;

    /// <summary>Objects of a kind that Slipway applied and that still carry its label; none while the kind is not served.</summary>
    Task<IReadOnlyList<(ManifestId Id, JsonObject Live)>> OwnedAsync(string apiVersion, string kind, CancellationToken cancellationToken);

    /// <summary>All objects of a kind, whoever applied them; none while the kind is not served.</summary>
    Task<IReadOnlyList<Manifest>> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken);

    /// <summary>True when the object was there.</summary>
    Task<bool> DeleteAsync(ManifestId id, CancellationToken cancellationToken);

    /// <summary>Server-side apply as field manager <c>slipway</c> with strict field validation; returns the live object.</summary>
    Task<JsonObject> ApplyAsync(Manifest manifest, CancellationToken cancellationToken);

    /// <summary>Sends a JSON merge patch (RFC 7386) and returns the patched object. A dry run stores nothing.</summary>
    Task<JsonObject> PatchAsync(ManifestId id, JsonObject patch, bool dryRun, CancellationToken cancellationToken);

    /// <summary>Returns the object as the API server would create it, after validation and admission. Nothing is stored.</summary>
    /// <exception cref="SlipwayException">Rejected: it would not be created, and <see cref="SlipwayException.Found"/> says why.</exception>
    Task<JsonObject> CreateInDryRunAsync(Manifest manifest, CancellationToken cancellationToken) => Task.FromResult(manifest.Content);

    /// <summary>Another Lease in kube-system than that of runs.</summary>
    ILeases SelectLease(string name) => throw new NotSupportedException("this cluster has only the lease of runs");

    /// <summary>The newest revision of a helm release, in any state; null when there is none.</summary>
    Task<ReleaseObservation?> FindReleaseAsync(string ns, string name, CancellationToken cancellationToken);

    /// <summary>DaemonSets and Deployments of a namespace.</summary>
    Task<IReadOnlyList<Workload>> WorkloadsAsync(string ns, CancellationToken cancellationToken);

    /// <summary>
    /// A checksum of some objects: the present one, and then one after each event. An object's status does not count, except whether a Node
    /// is ready. Ends when the server ends the watch, and after the first checksum while the kind is not served.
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

/// <param name="Ready">Pods ready, of <paramref name="Desired"/>, at the current generation.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Workload(string Kind, string Name, int Desired, int Ready, bool Current)
{
    /// <summary>Of a DaemonSet's pod template; null until its controller has seen it.</summary>
    internal string? TemplateGeneration { get; init; }

    /// <summary>How many nodes a DaemonSet's rollout leaves without a ready pod; null when it has no rolling update.</summary>
    internal int? MaxUnavailable { get; init; }

    /// <summary>How many pods of a DaemonSet its controller calls up to date.</summary>
    internal int Updated { get; init; }

    /// <summary>
    /// Finds the pods of this DaemonSet that Kubernetes wants to replace. After a change was undone, a pod of an older generation can have
    /// the present template. A newer pod then has its hash, or the controller's count tells which hash it is.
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

/// <summary>Owns the connections that it made.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IClusterConnector : IDisposable
{
    ICluster Connect(KubernetesAccess access);
}
