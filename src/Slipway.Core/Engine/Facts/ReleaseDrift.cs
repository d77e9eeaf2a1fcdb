using System.ComponentModel;

namespace Slipway.Core.Cilium;

/// <summary>Changes of a release's objects that were made outside helm.</summary>
/// <param name="Edits">From helm's version to the live one; the document is the object. Secrets are masked.</param>
/// <param name="Gap">Why an object could not be compared; null when all were.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ReleaseDrift(IReadOnlyList<ConfigChange> Edits, IReadOnlyList<ManifestId> Deleted, string? Gap)
{
    /// <summary>An annotation of a live object; "true" accepts all its edits. Not for cilium-config, which switches policies.</summary>
    public const string IgnoreEdits = "slipway.dev/ignore-edits";

    public const string Remedy =
        "move the edit into cilium.values, or undo it ('helm -n kube-system get manifest cilium' has the original) and restart the pods "
        + $"that read it; to accept a controller's edits, annotate the object with {IgnoreEdits}=true";

    public static ReleaseDrift None { get; } = new([], [], null);

    /// <summary>True when a key of cilium-config was edited that can end a lockout.</summary>
    public bool TouchesEnforcement =>
        Edits.Any(edit => edit.Path is "data.enable-policy" or "data.policy-audit-mode" or "data.enable-host-firewall");
}
