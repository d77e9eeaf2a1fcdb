using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;

namespace Slipway.Kubernetes;

/// <summary>The Kubernetes API of one cluster.</summary>
internal sealed partial class KubernetesCluster(KubernetesApiClient api) : ICluster
{
    /// <summary>Maximum number of objects of one kind; Kubernetes supports up to 150,000 pods.</summary>
    private const int MaxObjects = 200_000;

    private const int PageSize = 500;

    private readonly ResourcePaths _paths = new(api);

    public SlipwayException? EndpointFailure => api.Servers.Silence;

    public Task<SlipwayException?> ProbeEndpointAsync(CancellationToken cancellationToken) =>
        api.Servers.ProbeEndpointAsync(cancellationToken);

    public async Task<string?> NotReadyReasonAsync(CancellationToken cancellationToken)
    {
        try
        {
            var answer = await api.GetAsync("/readyz", KubernetesDeadlines.Ready, cancellationToken);
            return answer.IsSuccess ? null
                : answer.Status is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                    ? throw ApiErrors.From(answer, $"checking the readiness of {api.Server}")
                : await api.Servers.SwitchAsync(api.Server, cancellationToken) ? null
                : $"/readyz returned {(int)answer.Status}: {ApiErrors.Message(answer)}";
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
        {
            return error.Message;
        }
    }

    public async Task<IReadOnlyList<KubernetesNode>> NodesAsync(CancellationToken cancellationToken) =>
        await ListAsync("/api/v1/nodes", KubernetesObjects.Node, cancellationToken);

    public Task<JsonObject?> GetAsync(ManifestId id, CancellationToken cancellationToken) =>
        GetAsync(id, KubernetesApiClient.Json, cancellationToken);

    public async Task<bool> ExistsAsync(ManifestId id, CancellationToken cancellationToken) =>
        await GetAsync(id, OneMetadataOnly, cancellationToken) is not null;

    private async Task<JsonObject?> GetAsync(ManifestId id, string accept, CancellationToken cancellationToken)
    {
        if (await _paths.ResolveAsync(id, cancellationToken) is not { } path)
        {
            return null;
        }

        var answer = await api.GetAsync(path, accept, KubernetesDeadlines.Read, cancellationToken);
        if (answer.Status == HttpStatusCode.NotFound)
        {
            _paths.Forget(id);
            return null;
        }

        return Object(answer, $"reading {id}");
    }

    public async Task<IReadOnlyList<(ManifestId Id, JsonObject Live)>> OwnedAsync(
        string apiVersion,
        string kind,
        CancellationToken cancellationToken
    ) =>
        [
            .. (
                await ObjectsAsync(
                    apiVersion,
                    kind,
                    $"&labelSelector={Uri.EscapeDataString($"{ServerSideApply.ManagedBy}={ServerSideApply.Manager}")}",
                    cancellationToken
                )
            )
                .Where(live => ServerSideApply.IsOurs(live.Content))
                .Select(live => (live.Id, live.Content)),
        ];

    public Task<IReadOnlyList<Manifest>> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken) =>
        ObjectsAsync(apiVersion, kind, "", cancellationToken);

    private async Task<IReadOnlyList<Manifest>> ObjectsAsync(
        string apiVersion,
        string kind,
        string query,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _paths.CollectionAsync(apiVersion, kind, cancellationToken) is { } path
                ? await ListAsync(path, live => Manifest.Read(apiVersion, kind, live), cancellationToken, query)
                : [];
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.NotFound)
        {
            // The kind's CRD was deleted after this connection cached its path.
            _paths.Forget(new ManifestId(apiVersion, kind, "", ""));
            return [];
        }
    }

    public async Task<JsonObject> ApplyAsync(Manifest manifest, CancellationToken cancellationToken)
    {
        var path = await _paths.ResolveAsync(manifest.Id, cancellationToken)
            ?? throw new SlipwayException(
                FailureReason.NotYet,
                $"applying {manifest.Id}: the API server does not know {manifest.Id.Kind} of {manifest.Id.ApiVersion}"
            )
            {
                Hint = "Cilium's operator registers its resource types when it starts",
            };
        var answer = await SendApplyAsync(path, manifest, force: manifest.ForcesConflicts, cancellationToken);
        if (answer.Status == HttpStatusCode.Conflict)
        {
            answer = await ServerSideApply.MayForceAsync(this, manifest, cancellationToken)
                ? await SendApplyAsync(path, manifest, force: true, cancellationToken)
                : throw ServerSideApply.Conflict(answer, manifest.Id);
        }

        if (answer.Status == HttpStatusCode.NotFound)
        {
            _paths.Forget(manifest.Id);
        }

        return Object(answer, $"applying {manifest.Id}");
    }

    public async Task<JsonObject> PatchAsync(ManifestId id, JsonObject patch, bool dryRun, CancellationToken cancellationToken)
    {
        var what = dryRun ? $"patching {id} in a dry run" : $"patching {id}";
        var path = await _paths.ResolveAsync(id, cancellationToken)
            ?? throw new SlipwayException(FailureReason.NotFound, $"{what}: the API server does not know {id.Kind} of {id.ApiVersion}");
        return Object(await SendPatchAsync(path, patch, dryRun, cancellationToken), what);
    }

    public async Task<IReadOnlyList<Workload>> WorkloadsAsync(string ns, CancellationToken cancellationToken)
    {
        var root = $"/apis/apps/v1/namespaces/{Uri.EscapeDataString(ns)}";
        return
        [
            .. await ListAsync($"{root}/daemonsets", KubernetesObjects.DaemonSet, cancellationToken),
            .. await ListAsync($"{root}/deployments", KubernetesObjects.Deployment, cancellationToken),
        ];
    }

    /// <summary>Deletes an object; returns true if it existed.</summary>
    public async Task<bool> DeleteAsync(ManifestId id, CancellationToken cancellationToken)
    {
        if (await _paths.ResolveAsync(id, cancellationToken) is not { } path)
        {
            return false;
        }

        var answer = await api.WriteAsync(HttpMethod.Delete, path, null, cancellationToken);
        return answer.Status != HttpStatusCode.NotFound && (answer.IsSuccess ? true : throw ApiErrors.From(answer, $"deleting {id}"));
    }

    public void Dispose() => api.Dispose();

    private Task<ApiAnswer> SendPatchAsync(string path, JsonObject patch, bool dryRun, CancellationToken cancellationToken) =>
        api.WriteAsync(
            HttpMethod.Patch,
            $"{path}?fieldManager={ServerSideApply.Manager}{(dryRun ? "&dryRun=All" : "")}",
            ("application/merge-patch+json", patch),
            cancellationToken
        );

    private Task<ApiAnswer> SendApplyAsync(string path, Manifest manifest, bool force, CancellationToken cancellationToken) =>
        api.WriteAsync(
            HttpMethod.Patch,
            $"{path}?fieldManager={ServerSideApply.Manager}&fieldValidation=Strict&force={(force ? "true" : "false")}",
            ("application/apply-patch+yaml", manifest.Content),
            cancellationToken
        );

    /// <param name="query">Selectors, escaped, each with a leading ampersand.</param>
    private async Task<IReadOnlyList<T>> ListAsync<T>(
        string path,
        Func<JsonObject, T> read,
        CancellationToken cancellationToken,
        string query = "",
        string accept = KubernetesApiClient.Json
    ) => (await ListWithVersionAsync(path, read, query, accept, cancellationToken)).Items;

    /// <returns>The objects, and the resource version from which a watch sees all later changes.</returns>
    private async Task<(IReadOnlyList<T> Items, string Version)> ListWithVersionAsync<T>(
        string path,
        Func<JsonObject, T> read,
        string query,
        string accept,
        CancellationToken cancellationToken
    )
    {
        var items = new List<T>();
        var next = "";
        var version = "";
        // Limit the pages too, because a server could send empty pages forever.
        for (var page = 0; page < MaxObjects / PageSize && items.Count <= MaxObjects; page++)
        {
            var answer = await api.GetAsync(
                $"{path}?limit={PageSize}{query}{(next.Length > 0 ? $"&continue={Uri.EscapeDataString(next)}" : "")}",
                accept,
                KubernetesDeadlines.Read,
                cancellationToken
            );
            next = Read(answer, $"listing {path}", list =>
            {
                items.AddRange((list["items"] as JsonArray ?? []).OfType<JsonObject>().Select(read));
                if (page == 0)
                {
                    version = ApiErrors.Text(list["metadata"]?["resourceVersion"]);
                }

                return (string?)list["metadata"]?["continue"] ?? "";
            });
            if (next.Length == 0)
            {
                return (items, version);
            }
        }

        throw new SlipwayException(
            FailureReason.Kubernetes,
            $"listing {path} was stopped after {items.Count:N0} objects: the list has no end"
        );
    }

    private static JsonObject Object(ApiAnswer answer, string what) => Read(answer, what, read => read);

    /// <param name="read">
    /// Parses the object. It may throw the exceptions of <see cref="JsonNode"/> if a value has an unexpected type.
    /// </param>
    private static T Read<T>(ApiAnswer answer, string what, Func<JsonObject, T> read)
    {
        try
        {
            return answer.IsSuccess
                ? read(answer.Json() ?? throw new FormatException("no JSON object"))
                : throw ApiErrors.From(answer, what);
        }
        catch (Exception error) when (error is InvalidOperationException or FormatException or ArgumentException)
        {
            throw new SlipwayException(
                FailureReason.Kubernetes,
                $"{what}: the Kubernetes API returned an invalid response: {error.Message}",
                error
            );
        }
    }
}
