using System.ComponentModel;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving;

/// <summary>A node that leaves its cluster: for good, or to join it again as a blank machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Departure(NodeSpec Node)
{
    /// <summary>The machine that was the node is gone for good. Others clean up after it.</summary>
    public bool IsDead { get; init; }

    /// <summary>
    /// A machine joins by this name again: the same one, or another in the place of a dead one. It is <see cref="Node"/>.
    /// </summary>
    public bool Returns { get; init; }

    /// <summary>The node leaves the spec too, and its validator is deleted with it.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The targets of an unfinished earlier run of this replacement. Their pending changes belong to this run.</summary>
    internal IReadOnlyList<string> ResumedTargets { get; init; } = [];

    /// <summary>The machine is wiped with whatever runs on it.</summary>
    public bool SkipsDrain { get; init; }

    /// <summary>The validators that Kubernetes holds for the node; null when it did not answer.</summary>
    public IReadOnlyList<DeployedValidator>? Validators { get; init; } = [];
}
