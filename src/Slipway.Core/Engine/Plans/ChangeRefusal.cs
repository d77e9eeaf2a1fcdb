using System.ComponentModel;

namespace Slipway.Core.Refusals;

/// <summary>A change that Talos or helm would carry out, and that the cluster would not survive.</summary>
/// <param name="Nodes">Names in the spec's order; empty when it is about the whole cluster.</param>
/// <param name="Message">The refused change, with the current value.</param>
/// <param name="Expected">The acceptable value.</param>
/// <param name="Found">The value in the spec.</param>
/// <param name="Hint">The way out.</param>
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

    /// <summary>The <see cref="Hint"/> as a value. It has no options if the hint is only text.</summary>
    internal NextStep Step { get; private init; } = Hint;

    /// <summary>It is about a setting that all nodes share, so no other node may get the refused value either.</summary>
    internal bool IsOfCluster { get; init; }

    /// <summary>Only the running node cannot take the change: wiped, it starts afresh with it.</summary>
    internal bool EndsWithWipe { get; init; }

    /// <summary>True if a rollback may make the change: it restores a state in which the cluster has already run.</summary>
    internal bool AllowsRollback { get; init; }

    public override string ToString() => Nodes.Count == 0 ? Message : $"{string.Join(", ", Nodes)}: {Message}";
}
