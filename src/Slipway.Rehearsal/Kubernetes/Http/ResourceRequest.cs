using Microsoft.AspNetCore.Http;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Http;

/// <summary>A parsed resource request, such as <c>/apis/apps/v1/namespaces/NS/deployments/NAME/status</c>.</summary>
internal sealed record ResourceRequest(HttpContext Http, ResourceType Type, string Namespace, string Name, string Subresource)
{
    /// <summary>The path after a proxying subresource: <c>metrics</c> in <c>pods/x:9962/proxy/metrics</c>.</summary>
    public string Rest { get; private init; } = "";

    public bool IsWatch => Query("watch") is "true" or "1";

    public bool WantsTable => Accepts("as=Table");

    public bool WantsMetadata => Accepts("as=PartialObjectMetadata");

    public string Query(string name) => Http.Request.Query[name].ToString();

    public long? QueryNumber(string name)
    {
        var text = Query(name);
        if (text.Length == 0)
        {
            return null;
        }

        return long.TryParse(text, out var number)
            ? number
            : throw ApiException.BadRequest($"query parameter {name}: '{text}' is not a number");
    }

    public Selector Selector()
    {
        // A watch or list can select one object either by path or by field selector.
        var fields = Query("fieldSelector");
        return Kubernetes.Http.Selector.Parse(Query("labelSelector"), Name.Length == 0 ? fields : $"metadata.name={Name},{fields}");
    }

    public WriteOptions WriteOptions() =>
        new()
        {
            Manager = Query("fieldManager") is { Length: > 0 } manager ? manager : Http.Request.Headers.UserAgent.ToString().Split('/')[0],
            IsDryRun = Query("dryRun") switch
            {
                "" => false,
                "All" => true,
                var other => throw ApiException.BadRequest($"dryRun: unsupported value \"{other}\": supported values: \"All\""),
            },
            Force = Query("force") is "true" or "1",
            Validation = Query("fieldValidation") switch
            {
                "" or "Warn" => FieldValidation.Warn,
                "Strict" => FieldValidation.Strict,
                "Ignore" => FieldValidation.Ignore,
                var other => throw ApiException.BadRequest(
                    $"fieldValidation: unsupported value \"{other}\": supported values: \"Ignore\", \"Warn\", \"Strict\""
                ),
            },
            Subresource = Subresource,
            Warn = text => Http.Response.Headers.Append("Warning", $"299 - \"{text.Replace("\"", "\\\"", StringComparison.Ordinal)}\""),
        };

    /// <summary>Parses the request path against the resources in <paramref name="registry"/>; null if there is no such resource.</summary>
    public static ResourceRequest? Parse(HttpContext http, ResourceRegistry registry)
    {
        var parts = http.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);
        var (group, version, rest) = parts switch
        {
            ["api", var v, .. var below] => ("", v, below),
            ["apis", var g, var v, .. var below] => (g, v, below),
            _ => ("", "", []),
        };

        // "namespaces/x/pods" is a path into a namespace, but "namespaces/x" and "namespaces/x/status" are the Namespace itself.
        var ns = "";
        if (rest is ["namespaces", var name, not ("status" or "finalize"), ..])
        {
            ns = name;
            rest = rest[2..];
        }

        var isProxy = rest.Length > 3 && rest[2] == "proxy";
        var isResourcePath = rest.Length is 1 or 2 or 3 || isProxy;
        if (!isResourcePath || registry.Find(group, version, rest[0]) is not { } type)
        {
            return null;
        }

        if (ns.Length > 0 && !type.Namespaced)
        {
            return null;
        }

        return new ResourceRequest(http, type, ns, rest.ElementAtOrDefault(1) ?? "", rest.ElementAtOrDefault(2) ?? "")
        {
            Rest = string.Join('/', rest.Skip(3)),
        };
    }

    private bool Accepts(string word) => Http.Request.Headers.Accept.ToString().Contains(word, StringComparison.Ordinal);
}
