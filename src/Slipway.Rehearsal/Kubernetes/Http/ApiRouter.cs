using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>The entry point for all requests: authenticates, routes, and converts errors to Status objects.</summary>
internal sealed class ApiRouter(
    KubernetesStore store,
    ReadEndpoint reader,
    WriteEndpoint writer,
    WatchEndpoint watcher,
    PodEndpoint pods,
    CancellationToken stopping
)
{
    /// <summary>The version served at /version.</summary>
    public required ReleaseVersion Served { get; set; }

    public async Task HandleAsync(HttpContext http)
    {
        try
        {
            if (ClientCertificates.IsRefused(http) || !await AnswerPublicAsync(http))
            {
                Authenticate(http);
                await RouteAsync(http);
            }
        }
        catch (ApiException error) when (!http.Response.HasStarted)
        {
            await ApiResponse.ErrorAsync(http, error);
        }
        catch (Exception error) when (error is OperationCanceledException or IOException && http.RequestAborted.IsCancellationRequested)
        {
            // The client disconnected, so no response is needed.
        }
        catch (Exception error) when (!http.Response.HasStarted)
        {
            await ApiResponse.ErrorAsync(http, new ApiException(500, "InternalError", $"Internal error occurred: {error.Message}"));
        }
    }

    private async Task<bool> AnswerPublicAsync(HttpContext http)
    {
        switch (http.Request.Path.Value)
        {
            case "/readyz" or "/livez" or "/healthz":
                await ApiResponse.TextAsync(http, 200, "ok");
                return true;
            case "/version" or "/version/":
                await ApiResponse.JsonAsync(http, 200, Version());
                return true;
            default:
                return false;
        }
    }

    private static void Authenticate(HttpContext http)
    {
        if (http.User.Identity is not { IsAuthenticated: true })
        {
            throw new ApiException(401, "Unauthorized", "Unauthorized");
        }
    }

    private async Task RouteAsync(HttpContext http)
    {
        // Use one registry for the whole request; a CRD created meanwhile applies from the next request.
        var registry = store.Registry;
        var path = http.Request.Path.Value!;
        if (path is "/openapi/v3" or "/openapi/v3/")
        {
            await ApiResponse.JsonAsync(http, 200, OpenApiEndpoint.Index(registry));
        }
        else if (
            path.StartsWith("/openapi/v3/", StringComparison.Ordinal)
            && OpenApiEndpoint.Document(registry, path["/openapi/v3/".Length..]) is { } document
        )
        {
            await ApiResponse.JsonAsync(http, 200, document);
        }
        else if (HttpMethods.IsGet(http.Request.Method) && DiscoveryEndpoint.Answer(http, registry) is { } discovery)
        {
            await ApiResponse.JsonAsync(http, 200, discovery.Json, discovery.ContentType);
        }
        else
        {
            await RouteResourceAsync(ResourceRequest.Parse(http, registry) ?? throw ApiException.NoSuchPath());
        }
    }

    private Task RouteResourceAsync(ResourceRequest request)
    {
        if (PodEndpoint.Serves(request))
        {
            return pods.AnswerAsync(request);
        }

        CheckSubresource(request);
        var hasName = request.Name.Length > 0;
        return request.Http.Request.Method switch
        {
            "POST" => writer.CreateAsync(request),
            _ when request.Type.IsReview => throw NotAllowed(),
            "GET" when request.IsWatch => watcher.WatchAsync(request, stopping),
            "GET" when hasName => reader.GetAsync(request),
            "GET" => reader.ListAsync(request),
            "PUT" when hasName => writer.UpdateAsync(request),
            "PATCH" when hasName => writer.PatchAsync(request),
            "DELETE" when hasName && request.Subresource.Length == 0 => writer.DeleteAsync(request),
            "DELETE" when request.Subresource.Length == 0 => writer.DeleteCollectionAsync(request),
            _ => throw NotAllowed(),
        };
    }

    private static void CheckSubresource(ResourceRequest request)
    {
        var isKnown = request.Subresource switch
        {
            "" => true,
            "status" => request.Type.HasStatus,
            "eviction" => request.Type.Kind == "Pod" && HttpMethods.IsPost(request.Http.Request.Method),
            _ => false,
        };
        if (!isKnown)
        {
            throw ApiException.NoSuchPath();
        }

        if (request.Type.Namespaced && request.Namespace.Length == 0 && !HttpMethods.IsGet(request.Http.Request.Method))
        {
            throw NotAllowed();
        }
    }

    private static ApiException NotAllowed() =>
        new(405, "MethodNotAllowed", "the server does not allow this method on the requested resource");

    private JsonObject Version() =>
        new()
        {
            ["major"] = Served.Major.ToString(System.Globalization.CultureInfo.InvariantCulture),
            ["minor"] = Served.Minor.ToString(System.Globalization.CultureInfo.InvariantCulture),
            ["gitVersion"] = Served.ToString(),
            ["gitCommit"] = "rehearsal",
            ["gitTreeState"] = "clean",
            ["buildDate"] = "1970-01-01T00:00:00Z",
            ["goVersion"] = "none",
            ["compiler"] = "none",
            ["platform"] = "linux/amd64",
        };
}
