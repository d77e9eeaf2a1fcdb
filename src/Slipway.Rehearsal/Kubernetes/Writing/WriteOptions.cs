using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Writing;

internal sealed record WriteOptions
{
    public required string Manager { get; init; }

    public bool IsDryRun { get; init; }

    public bool Force { get; init; }

    public FieldValidation Validation { get; init; }

    /// <summary>Empty, or <c>status</c>.</summary>
    public string Subresource { get; init; } = "";

    public Action<string> Warn { get; init; } = _ => { };
}

/// <summary>How unknown fields are handled: dropped silently, dropped with a Warning header, or rejected with 400.</summary>
internal enum FieldValidation
{
    Ignore,
    Warn,
    Strict,
}

/// <param name="Propagation"><c>Background</c>, <c>Foreground</c> or <c>Orphan</c>.</param>
/// <param name="GraceSeconds">The grace period; null for the object's default.</param>
internal sealed record DeleteOptions(
    string Propagation = "Background",
    long? GraceSeconds = null,
    string? Uid = null,
    string? ResourceVersion = null,
    bool IsDryRun = false
)
{
    public static DeleteOptions Read(JsonNode? body, string propagation, long? graceSeconds, bool isDryRun)
    {
        if (propagation.Length == 0)
        {
            var defaultPolicy = body.Flag("orphanDependents") ? "Orphan" : "Background";
            propagation = body.Text("propagationPolicy") ?? defaultPolicy;
        }

        return new(
            propagation,
            graceSeconds ?? body.Number("gracePeriodSeconds"),
            body.Text("preconditions", "uid"),
            body.Text("preconditions", "resourceVersion"),
            isDryRun || body.Texts("dryRun").Any()
        );
    }
}

internal enum PatchKind
{
    /// <summary>application/json-patch+json, RFC 6902.</summary>
    Json,

    /// <summary>application/merge-patch+json, RFC 7396.</summary>
    Merge,

    /// <summary>application/strategic-merge-patch+json, built-in kinds only.</summary>
    Strategic,

    /// <summary>application/apply-patch+yaml, with a JSON body as all clients send.</summary>
    Apply,
}
