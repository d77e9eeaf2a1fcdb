using System.Collections.Concurrent;
using System.ComponentModel;

namespace Slipway.Core.Observing.Effects;

/// <summary>Holds a desired state and observations. Slipway does not use this type; it remains for external programs.</summary>
[Obsolete("Use DesiredState and ObservedState.")]
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunState
{
    public RunState(DesiredState desired)
    {
        // Exclusions from an earlier observation do not apply to this run.
        Desired = desired with { LeftOut = [] };
        if (desired.Scope is not null)
        {
            // Skip the workers outside the scope, so that one broken worker does not block the recovery of another.
            LeaveOut([.. desired.Spec.Workers.Where(worker => !desired.Concerns(worker.Name))]);
        }
    }

    /// <summary>The desired state, excluding the nodes in <see cref="LeftOut"/>.</summary>
    public DesiredState Desired { get; private set; }

    public ClusterSpec Spec => Desired.Spec;

    /// <summary>
    /// The nodes that the run leaves unchanged: nodes outside its scope, and workers that were unreachable when it began. Unreachable
    /// workers make the run end with an error.
    /// </summary>
    public IReadOnlyList<NodeSpec> LeftOut => Desired.LeftOut;

    public ConcurrentDictionary<string, NodeObservation> Nodes { get; } = new();

    public ClusterObservation Cluster { get; set; } = ClusterObservation.Nothing;

    public LocalObservation Local { get; set; } = new();

    /// <summary>Has no effect. Kept for compatibility with external programs.</summary>
    public DateTimeOffset? FirstBoot { get; set; }

    /// <summary>
    /// The machines that were blank when the run began. Facts that a blank machine cannot report are read after its installation.
    /// </summary>
    public HashSet<string> Blank { get; } = [];

    public ObservedState Snapshot() => new(new Dictionary<string, NodeObservation>(Nodes), Cluster, Local);

    /// <summary>Excludes these nodes from the run. Network policies and Cilium's values still include them.</summary>
    public void LeaveOut(IReadOnlyList<NodeSpec> nodes)
    {
        Desired = Desired with { Spec = Spec with { Nodes = [.. Spec.Nodes.Except(nodes)] }, LeftOut = [.. LeftOut, .. nodes] };
        nodes.ToList().ForEach(node => Nodes.TryRemove(node.Name, out _));
    }
}
