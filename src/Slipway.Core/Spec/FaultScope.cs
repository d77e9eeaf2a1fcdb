namespace Slipway.Core.Spec;

/// <summary>
/// The changes that an error in a spec can stop, as its <c>Stops</c> names them. A rule that is newer than a release must name one: a
/// cluster may run with what it finds, and its spec must open.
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

    /// <summary>For a command that judges a spec: what would stop a change is an error to it.</summary>
    public static Diagnostic AsError(Diagnostic finding) => finding.Stops is null ? finding : finding with { Severity = Severity.Error };
}
