namespace Slipway.Rehearsal.Kubernetes.Security;

/// <summary>Defaults for unlabelled namespaces, from the API server's PodSecurityConfiguration.</summary>
/// <param name="Enforce"><c>privileged</c>, <c>baseline</c> or <c>restricted</c>.</param>
/// <param name="ExemptNamespaces">Namespaces that admit every pod, regardless of their labels.</param>
public sealed record PodSecurityDefaults(string Enforce, IReadOnlyCollection<string> ExemptNamespaces)
{
    /// <summary>The level whose violations a client is warned of.</summary>
    public string Warn { get; init; } = "privileged";

    /// <summary>The defaults of an API server without a PodSecurity configuration.</summary>
    public static PodSecurityDefaults None { get; } = new("privileged", []);
}
