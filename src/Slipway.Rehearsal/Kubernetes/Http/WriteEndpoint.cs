using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>Handles create, update, patch, delete and deletecollection requests, and the subresources that write.</summary>
internal sealed class WriteEndpoint(KubernetesStore store, ObjectWriter writer, ObjectDeleter deleter)
{
    // The API server's 3 MiB limit on a request body. etcd itself accepts only 1.5 MiB.
    private const int LargestBody = 3 * 1024 * 1024;

    public async Task CreateAsync(ResourceRequest request)
    {
        var body = await ReadObjectAsync(request.Http);
        if (request.Type.IsReview)
        {
            await ApiResponse.JsonAsync(request.Http, 201, AnswerReview(body, request.Http.User));
            return;
        }

        if (request is { Type.Kind: "Pod", Subresource: "eviction" })
        {
            Evict(request, DeleteOptions.Read(body["deleteOptions"], "", null, false));
            await ApiResponse.JsonAsync(request.Http, 201, ApiResponse.Success(request.Type, request.Name, null));
            return;
        }

        if (request.Name.Length > 0)
        {
            throw ApiException.NoSuchPath();
        }

        await ApiResponse.JsonAsync(request.Http, 201, writer.Create(request.Type, request.Namespace, body, request.WriteOptions()));
    }

    public async Task UpdateAsync(ResourceRequest request)
    {
        var body = await ReadObjectAsync(request.Http);
        await ApiResponse.JsonAsync(
            request.Http,
            200,
            writer.Update(request.Type, request.Namespace, request.Name, body, request.WriteOptions())
        );
    }

    public async Task PatchAsync(ResourceRequest request)
    {
        var kind = (request.Http.Request.ContentType ?? "").Split(';')[0] switch
        {
            "application/json-patch+json" => PatchKind.Json,
            "application/merge-patch+json" => PatchKind.Merge,
            "application/strategic-merge-patch+json" => PatchKind.Strategic,
            "application/apply-patch+yaml" => PatchKind.Apply,
            var other => throw new ApiException(
                415,
                "UnsupportedMediaType",
                $"the body of the request was in an unknown format ({other}) - accepted media types include: "
                    + "application/json-patch+json, application/merge-patch+json, application/strategic-merge-patch+json, "
                    + "application/apply-patch+yaml"
            ),
        };
        var patch = await ReadBodyAsync(request.Http);
        var (json, isNew) = writer.Patch(request.Type, request.Namespace, request.Name, kind, patch, request.WriteOptions());
        await ApiResponse.JsonAsync(request.Http, isNew ? 201 : 200, json);
    }

    public async Task DeleteAsync(ResourceRequest request)
    {
        var options = await OptionsAsync(request);
        var uid = store.Find(request.Type, request.Namespace, request.Name)?.Uid;
        var marked = Delete(request, request.Name, options);
        await ApiResponse.JsonAsync(request.Http, 200, marked?.Json ?? ApiResponse.Success(request.Type, request.Name, uid));
    }

    public async Task DeleteCollectionAsync(ResourceRequest request)
    {
        var options = await OptionsAsync(request);
        var selector = request.Selector();
        var doomed = store.List(request.Type, request.Namespace).Items.Where(selector.Matches).ToList();
        foreach (var item in doomed)
        {
            Delete(request with { Namespace = item.Namespace }, item.Name, options with { Uid = item.Uid });
        }

        await ApiResponse.JsonAsync(
            request.Http,
            200,
            new JsonObject
            {
                ["kind"] = request.Type.ListKind,
                ["apiVersion"] = request.Type.GroupVersion,
                ["metadata"] = new JsonObject(),
                ["items"] = doomed.Select(item => item.Json.Clone()).ToJsonArray(),
            }
        );
    }

    private void Evict(ResourceRequest request, DeleteOptions options)
    {
        // Check the budget and delete the pod under one lock, so that two concurrent evictions cannot both use the last allowed disruption.
        lock (store.Gate)
        {
            if (store.Find(request.Type, request.Namespace, request.Name) is { } pod)
            {
                DisruptionBudgets.ThrowIfBlocked(store, pod);
            }

            Delete(request, request.Name, options);
        }
    }

    private Storage.StoredObject? Delete(ResourceRequest request, string name, DeleteOptions options) =>
        deleter.Delete(request.Type, request.Namespace, name, options);

    private static async Task<DeleteOptions> OptionsAsync(ResourceRequest request) =>
        DeleteOptions.Read(
            await ReadBodyAsync(request.Http),
            request.Query("propagationPolicy"),
            request.QueryNumber("gracePeriodSeconds"),
            request.Query("dryRun") == "All"
        );

    /// <returns>Null for an empty body.</returns>
    private static async Task<JsonNode?> ReadBodyAsync(HttpContext http)
    {
        var buffer = new MemoryStream();
        await http.Request.Body.CopyToAsync(buffer, http.RequestAborted);
        if (buffer.Length > LargestBody)
        {
            throw new ApiException(413, "RequestEntityTooLarge", $"the body is {buffer.Length} bytes long; the limit is {LargestBody}");
        }

        if (buffer.Length == 0)
        {
            return null;
        }

        if ((http.Request.ContentType ?? "").StartsWith(ProtobufBody.ContentType, StringComparison.Ordinal))
        {
            return ProtobufBody.Read(buffer.ToArray());
        }

        try
        {
            return JsonAccess.Parse(buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
        }
        catch (JsonException error)
        {
            throw ApiException.BadRequest($"the body is not valid JSON (YAML bodies are not read here): {error.Message}");
        }
    }

    private static async Task<JsonObject> ReadObjectAsync(HttpContext http) =>
        await ReadBodyAsync(http) as JsonObject ?? throw ApiException.BadRequest("the body must be an object");

    /// <summary>
    /// Responds to identity and access reviews. In a rehearsal, every client with a certificate from the cluster's CA has all permissions.
    /// </summary>
    private static JsonObject AnswerReview(JsonObject review, ClaimsPrincipal user)
    {
        review["status"] = review.Text("kind") switch
        {
            "SelfSubjectReview" => new JsonObject
            {
                ["userInfo"] = new JsonObject
                {
                    ["username"] = user.Identity?.Name,
                    ["groups"] = user.FindAll(ClaimTypes.Role).Select(role => role.Value).Append("system:authenticated").ToJsonArray(),
                },
            },
            "SelfSubjectRulesReview" => new JsonObject
            {
                ["incomplete"] = false,
                ["nonResourceRules"] = new JsonArray(
                    new JsonObject { ["verbs"] = new JsonArray("*"), ["nonResourceURLs"] = new JsonArray("*") }
                ),
                ["resourceRules"] = new JsonArray(
                    new JsonObject
                    {
                        ["verbs"] = new JsonArray("*"),
                        ["apiGroups"] = new JsonArray("*"),
                        ["resources"] = new JsonArray("*"),
                    }
                ),
            },
            _ => new JsonObject { ["allowed"] = true, ["reason"] = "a rehearsal allows everything" },
        };
        return review;
    }
}
