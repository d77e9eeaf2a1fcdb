using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;

namespace Slipway.Rehearsal.Kubernetes.Writing;

internal static partial class Names
{
    // The alphabet of apimachinery's generated names, which has no vowels and no digits that resemble them.
    private const string Alphabet = "bcdfghjklmnpqrstvwxz2456789";

    public static string Suffix() => RandomNumberGenerator.GetString(Alphabet, 5);

    /// <summary>
    /// Returns a deterministic ten-character hash of a template, for <c>pod-template-hash</c> and <c>controller-revision-hash</c>.
    /// </summary>
    public static string HashOf(JsonNode template)
    {
        var hash = SHA256.HashData(template.ToUtf8());
        return string.Concat(hash.Take(10).Select(value => Alphabet[value % Alphabet.Length]));
    }

    /// <summary>
    /// Checks an object's name. RBAC names such as <c>system:masters</c> may be any path segment; other names must be DNS subdomains.
    /// </summary>
    public static bool IsValid(ResourceType type, string name) =>
        type.Group == "rbac.authorization.k8s.io"
            ? !name.Contains('/', StringComparison.Ordinal)
            : name.Length <= 253 && Subdomain().IsMatch(name);

    /// <summary>Returns the API server's error for a label value that is too long; null if all values fit.</summary>
    public static string? LongLabel(JsonNode? labels) =>
        (labels as JsonObject ?? []).Select(label => label.Value.Text()).FirstOrDefault(value => value?.Length > 63) is { } value
            ? $"Invalid value: \"{value}\": must be no more than 63 characters"
            : null;

    [GeneratedRegex(@"^[a-z0-9]([-a-z0-9.]*[a-z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Subdomain();
}
