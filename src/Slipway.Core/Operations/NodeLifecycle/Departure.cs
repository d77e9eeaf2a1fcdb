using System.ComponentModel;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving;

/// <summary>A node that leaves its cluster, either permanently or to rejoin as a blank machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Departure(NodeSpec Node)
{
    /// <summary>True if the node's machine is permanently gone. The cleanup then runs through the other nodes.</summary>
    public bool IsDead { get; init; }

    /// <summary>
    /// True if a machine rejoins under this name: the same machine, or the replacement of a dead one. <see cref="Node"/> describes the
    /// machine that rejoins.
    /// </summary>
    public bool Returns { get; init; }

    /// <summary>True if the node is also removed from the spec. Its validator is then deleted.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>
    /// The targets (such as nodes) that an earlier, unfinished run of this replacement was changing. This run applies their pending changes
    /// instead of deferring them.
    /// </summary>
    internal IReadOnlyList<string> ResumedTargets { get; init; } = [];

    /// <summary>
    /// The node's outdated spec entry. Set only if the machine is already blank and <see cref="Node"/> is pinned to its new fingerprint.
    /// </summary>
    internal NodeSpec? StaleEntry { get; init; }

    /// <summary>
    /// True if the machine is powered off after its wipe. In maintenance mode it would accept a config from anyone who can reach it.
    /// </summary>
    internal bool PowersOff { get; init; }

    /// <summary>True if the machine is wiped without evicting its pods first.</summary>
    public bool SkipsDrain { get; init; }

    /// <summary>The validators that are deployed for the node; null if Kubernetes did not respond.</summary>
    public IReadOnlyList<DeployedValidator>? Validators { get; init; } = [];

    /// <summary>The machine is wiped and stays in the spec.</summary>
    internal static Departure ForReset(NodeSpec node) => new(node);

    /// <summary>The machine is wiped and installed again.</summary>
    internal static Departure ForReinstall(NodeSpec node) => new(node) { Returns = true };

    /// <summary>The machine is wiped, and the node is removed from the spec.</summary>
    internal static Departure ForRemoval(NodeSpec node) => new(node) { IsRemoved = true };

    /// <summary>The node is removed from the cluster and the spec without any change to its machine.</summary>
    internal static Departure ForDeadRemoval(NodeSpec node) => new(node) { IsDead = true, IsRemoved = true };

    /// <summary>Another machine takes the name of a dead one.</summary>
    internal static Departure ForReplacement(NodeSpec successor) => new(successor) { IsDead = true, Returns = true };
}
