using System.ComponentModel;

namespace Slipway.Core.Refusals;

/// <summary>Describes a change that Slipway refuses because it would break the cluster, although Talos or Helm would apply it.</summary>
/// <param name="Nodes">The affected nodes, in the order of the spec; empty if the refusal concerns the whole cluster.</param>
/// <param name="Message">The refused change, with the current value.</param>
/// <param name="Expected">The acceptable value.</param>
/// <param name="Found">The value in the spec.</param>
/// <param name="Hint">How to resolve the refusal.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChangeRefusal(IReadOnlyList<string> Nodes, string Message, string Expected, string Found, string Hint)
{
    internal ChangeRefusal(IReadOnlyList<string> nodes, string message, string expected, string found, NextStep step)
        : this(nodes, message, expected, found, step.ToString()) => Step = step;

    public string Hint
    {
        get => Step.ToString();
        init => Step = value;
    }

    /// <summary>The structured form of <see cref="Hint"/>. It has no options if the hint is only text.</summary>
    internal NextStep Step { get; private init; } = Hint;

    /// <summary>True if the setting is shared by all nodes, so that no other node may get the refused value either.</summary>
    internal bool IsOfCluster { get; init; }

    /// <summary>True if the change is refused only for a running node, and is allowed once the node has been wiped.</summary>
    internal bool EndsWithWipe { get; init; }

    /// <summary>True if a rollback may make the change: it restores a state in which the cluster has already run.</summary>
    internal bool AllowsRollback { get; init; }

    public override string ToString() => Nodes.Count == 0 ? Message : $"{string.Join(", ", Nodes)}: {Message}";
}
