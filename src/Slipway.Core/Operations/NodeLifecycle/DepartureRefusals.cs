using System.ComponentModel;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving;

/// <summary>Refuses departures that would break the cluster or affect the wrong machine.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DepartureRefusals
{
    /// <summary>Returns the first reason why the node must not leave, or null if it may.</summary>
    /// <param name="spec">The spec that still contains all leaving nodes.</param>
    /// <param name="wanted">The spec without the nodes that leave permanently.</param>
    public static ChangeRefusal? Find(Departure departure, ClusterSpec spec, ClusterSpec wanted, ObservedState observed) =>
        new DepartureRules(new(departure, observed), spec, wanted).FindRefusal();

    /// <summary>Checks again right before the wipe. The node must have left etcd by then, because a wipe destroys its data.</summary>
    /// <inheritdoc cref="Find"/>
    public static ChangeRefusal? FindBeforeWipe(Departure departure, ClusterSpec spec, ClusterSpec wanted, ObservedState observed) =>
        new DepartureRules(new(departure, observed), spec, wanted).FindRefusalBeforeWipe();
}
