using System.ComponentModel;

namespace Slipway.Core.Cilium;

/// <summary>Changes of a release's objects that were made outside helm.</summary>
/// <param name="Edits">
/// The differences between Helm's manifest and the live objects, with secrets masked. The document field of each change names the object.
/// </param>
/// <param name="Gap">Why an object could not be compared; null when all were.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReleaseDrift(IReadOnlyList<ConfigChange> Edits, IReadOnlyList<ManifestId> Deleted, string? Gap)
{
    /// <summary>
    /// The annotation that, set to "true" on a live object, accepts all its edits. It does not apply to cilium-config, which controls
    /// policy enforcement.
    /// </summary>
    public const string IgnoreEdits = "slipway.dev/ignore-edits";

    public const string Remedy =
        "move the edit into cilium.values, or undo it ('helm -n kube-system get manifest cilium' has the original) and restart the pods "
        + $"that read it; to accept a controller's edits, annotate the object with {IgnoreEdits}=true";

    public static ReleaseDrift None { get; } = new([], [], null);

    /// <summary>True if a cilium-config key that controls policy enforcement was edited, as is done to end a lockout.</summary>
    public bool TouchesEnforcement =>
        Edits.Any(edit => edit.Path is "data.enable-policy" or "data.policy-audit-mode" or "data.enable-host-firewall");
}
