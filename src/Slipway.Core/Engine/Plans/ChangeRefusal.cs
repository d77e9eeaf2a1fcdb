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
    public override string ToString() => Nodes.Count == 0 ? Message : $"{string.Join(", ", Nodes)}: {Message}";
}
