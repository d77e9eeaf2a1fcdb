using Slipway.MachineConfig.Documents;

namespace Slipway.MachineConfig;

public enum ChangeKind
{
    Added,
    Removed,
    Changed,
}

/// <summary>One difference between two machine configs. Values are redacted where the path is known to hold a secret.</summary>
public sealed record ConfigChange
{
    public required ChangeKind Kind { get; init; }

    /// <summary><c>v1alpha1</c>, or kind and name such as <c>LinkConfig/enp1s0</c>.</summary>
    public required string Document { get; init; }

    /// <summary>The kind in <see cref="Document"/>, such as <c>LinkConfig</c>.</summary>
    internal string DocumentKind => Document.Split('/', 2)[0];

    /// <summary>The name in <see cref="Document"/>, such as <c>enp1s0</c>; null if the document has no name.</summary>
    internal string? DocumentName => Document.Split('/', 2).ElementAtOrDefault(1);

    /// <summary>The name of the changed Kubernetes object, when the document has the form <c>Kind/namespace/name</c>.</summary>
    internal string? ObjectName => DocumentName?.Split('/')[^1];

    /// <summary>True if the change is in the <c>v1alpha1</c> document.</summary>
    internal bool IsInLegacyDocument => Document == ConfigDocument.LegacyKind;

    /// <summary>Dotted path inside the document; empty when the whole document was added or removed.</summary>
    public required string Path { get; init; }

    /// <summary>The old value on one line, redacted; null when the value was added.</summary>
    public string? Before { get; init; }

    /// <summary>The new value on one line, redacted; null when the value was removed.</summary>
    public string? After { get; init; }

    /// <summary>The full text that <see cref="After"/> may truncate or mask. Set only for chart values and Kubernetes objects.</summary>
    internal Sensitive? Text { get; init; }

    /// <summary>
    /// True if the same values appear elsewhere in the other config, so the setting only moved and its effect is unchanged.
    /// </summary>
    public bool IsMoved { get; init; }

    /// <summary>
    /// The settings whose values change, if the rest of this change only moves settings between v1alpha1 and a separate document. For
    /// display only; decisions use <see cref="IsMoved"/>.
    /// </summary>
    internal IReadOnlyList<ConfigChange>? Unmoved { get; init; }

    /// <summary>The plan's note on this change, such as <c>tried for 1m first</c>; null if there is no note.</summary>
    public string? Note { get; init; }
}
