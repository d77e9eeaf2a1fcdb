namespace Slipway.Core.Spec;

/// <summary>
/// The values of a diagnostic's <c>Stops</c>. An error with such a scope only blocks changes to that part of the cluster, and the spec
/// still loads. Every new validation rule must have a scope, because the spec of a running cluster may already violate the rule.
/// </summary>
internal static class FaultScope
{
    public const string CiliumValues = "cilium.values";

    /// <summary>The nodes' links together with Cilium's settings.</summary>
    public const string Network = "network";

    /// <summary>The manifests that Talos applies.</summary>
    public const string Manifests = "manifests";

    /// <summary>Any change of a machine config.</summary>
    public const string Configs = "configs";

    public static string Validator(string? name) => $"validators.{name}";

    /// <summary>Turns a finding that would block a change into an error, for commands that validate a spec.</summary>
    public static Diagnostic AsError(Diagnostic finding) => finding.Stops is null ? finding : finding with { Severity = Severity.Error };
}
