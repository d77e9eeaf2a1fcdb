using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;

namespace Slipway.Kubernetes;

/// <summary>
/// Finds the API path of an object: plural name and scope of its kind, from discovery. Known kinds are cached; unknown ones are queried
/// again, because a CRD may have just been created.
/// </summary>
internal sealed class ResourcePaths(KubernetesApiClient api)
{
    private readonly ConcurrentDictionary<(string ApiVersion, string Kind), (string Plural, bool Namespaced)> _known = new();

    /// <summary>Returns the object's path; null while the server does not know its kind.</summary>
    public async Task<string?> ResolveAsync(ManifestId id, CancellationToken cancellationToken)
    {
        if (await FindAsync(id.ApiVersion, id.Kind, cancellationToken) is not { } resource)
        {
            return null;
        }

        var root = RootOf(id.ApiVersion);
        var name = Uri.EscapeDataString(id.Name);
        return resource.Namespaced
            ? $"{root}/namespaces/{Uri.EscapeDataString(id.Namespace.Length > 0 ? id.Namespace : "default")}/{resource.Plural}/{name}"
            : $"{root}/{resource.Plural}/{name}";
    }

    /// <summary>Returns the path of all objects of a kind in all namespaces; null while the server does not know it.</summary>
    public async Task<string?> CollectionAsync(string apiVersion, string kind, CancellationToken cancellationToken) =>
        await FindAsync(apiVersion, kind, cancellationToken) is { } resource ? $"{RootOf(apiVersion)}/{resource.Plural}" : null;

    /// <summary>Returns the path of all objects of a kind, limited to a namespace if one is given and the kind is namespaced.</summary>
    public async Task<string?> CollectionAsync(string apiVersion, string kind, string ns, CancellationToken cancellationToken) =>
        await FindAsync(apiVersion, kind, cancellationToken) is not { } resource ? null
        : resource.Namespaced && ns.Length > 0 ? $"{RootOf(apiVersion)}/namespaces/{Uri.EscapeDataString(ns)}/{resource.Plural}"
        : $"{RootOf(apiVersion)}/{resource.Plural}";

    /// <summary>Forgets a kind, so that the next call queries the server again.</summary>
    public void Forget(ManifestId id) => _known.TryRemove((id.ApiVersion, id.Kind), out _);

    private async Task<(string Plural, bool Namespaced)?> FindAsync(string apiVersion, string kind, CancellationToken cancellationToken)
    {
        if (_known.TryGetValue((apiVersion, kind), out var resource))
        {
            return resource;
        }

        await DiscoverAsync(apiVersion, cancellationToken);
        return _known.TryGetValue((apiVersion, kind), out resource) ? resource : null;
    }

    private async Task DiscoverAsync(string apiVersion, CancellationToken cancellationToken)
    {
        var answer = await api.GetAsync(RootOf(apiVersion), KubernetesDeadlines.Read, cancellationToken);
        if (answer.Status == HttpStatusCode.NotFound)
        {
            return;
        }

        if (!answer.IsSuccess)
        {
            throw ApiErrors.From(answer, $"reading the resource types of {apiVersion}");
        }

        foreach (var resource in (answer.Json()?["resources"] as JsonArray ?? []).OfType<JsonObject>())
        {
            // Names with a slash are subresources such as pods/exec.
            if (
                ApiErrors.Text(resource["name"]) is { Length: > 0 } plural
                && !plural.Contains('/')
                && ApiErrors.Text(resource["kind"]) is { Length: > 0 } kind
            )
            {
                _known[(apiVersion, kind)] = (plural, resource["namespaced"]?.GetValueKind() == JsonValueKind.True);
            }
        }
    }

    private static string RootOf(string apiVersion) => apiVersion.Contains('/') ? $"/apis/{apiVersion}" : $"/api/{apiVersion}";
}
