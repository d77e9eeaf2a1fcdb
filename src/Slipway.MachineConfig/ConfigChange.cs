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

    /// <summary>For a change of a Kubernetes object, whose document is <c>Kind/namespace/name</c>: the object's name.</summary>
    internal string? ObjectName => DocumentName?.Split('/')[^1];

    /// <summary>True if the change is in the <c>v1alpha1</c> document.</summary>
    internal bool IsInLegacyDocument => Document == ConfigDocument.LegacyKind;

    /// <summary>Dotted path inside the document; empty when the whole document came or went.</summary>
    public required string Path { get; init; }

    /// <summary>One line, redacted; null when added.</summary>
    public string? Before { get; init; }

    /// <summary>One line, redacted; null when removed.</summary>
    public string? After { get; init; }

    /// <summary>Among chart values and in Kubernetes objects: the text that <see cref="After"/> may cut or mask; else null.</summary>
    internal Sensitive? Text { get; init; }

    /// <summary>True when the same values are elsewhere in the other config: only the format differs.</summary>
    public bool IsMoved { get; init; }

    /// <summary>
    /// Set when some of its settings only move between v1alpha1 and a document: the others, one by one. For display; rules read
    /// <see cref="IsMoved"/>.
    /// </summary>
    internal IReadOnlyList<ConfigChange>? Unmoved { get; init; }

    /// <summary>The plan's note on this change, such as <c>tried for 1m first</c>; null when nothing.</summary>
    public string? Note { get; init; }
}
