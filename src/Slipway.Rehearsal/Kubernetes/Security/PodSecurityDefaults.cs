namespace Slipway.Rehearsal.Kubernetes.Security;

/// <summary>Defaults for unlabelled namespaces, from the API server's PodSecurityConfiguration.</summary>
/// <param name="Enforce"><c>privileged</c>, <c>baseline</c> or <c>restricted</c>.</param>
/// <param name="ExemptNamespaces">Where anything runs, whatever their labels say.</param>
public sealed record PodSecurityDefaults(string Enforce, IReadOnlyCollection<string> ExemptNamespaces)
{
    /// <summary>The level whose violations a client is warned of.</summary>
    public string Warn { get; init; } = "privileged";

    /// <summary>Defaults of an API server that was told nothing.</summary>
    public static PodSecurityDefaults None { get; } = new("privileged", []);
}
