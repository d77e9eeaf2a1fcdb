using System.Collections.Concurrent;
using System.ComponentModel;

namespace Slipway.Core.Observing.Effects;

/// <summary>A desired state and observations. Slipway does not use it; it stays for programs that do.</summary>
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
            // One broken worker keeps nobody from bringing back another.
            LeaveOut([.. desired.Spec.Workers.Where(worker => !desired.Concerns(worker.Name))]);
        }
    }

    /// <summary>Without the nodes that are <see cref="LeftOut"/>.</summary>
    public DesiredState Desired { get; private set; }

    public ClusterSpec Spec => Desired.Spec;

    /// <summary>
    /// Workers that did not answer when the run began, with which it does not end well, and nodes outside its scope. They are as they were.
    /// </summary>
    public IReadOnlyList<NodeSpec> LeftOut => Desired.LeftOut;

    public ConcurrentDictionary<string, NodeObservation> Nodes { get; } = new();

    public ClusterObservation Cluster { get; set; } = ClusterObservation.Nothing;

    public LocalObservation Local { get; set; } = new();

    /// <summary>Has no effect. It remains for programs that use it.</summary>
    public DateTimeOffset? FirstBoot { get; set; }

    /// <summary>Machines that were blank when the run began: what they could not tell is asked after their install.</summary>
    public HashSet<string> Blank { get; } = [];

    public ObservedState Snapshot() => new(new Dictionary<string, NodeObservation>(Nodes), Cluster, Local);

    /// <summary>Goes on as if the spec did not name these nodes. Policies and Cilium's values still know them.</summary>
    public void LeaveOut(IReadOnlyList<NodeSpec> nodes)
    {
        Desired = Desired with { Spec = Spec with { Nodes = [.. Spec.Nodes.Except(nodes)] }, LeftOut = [.. LeftOut, .. nodes] };
        nodes.ToList().ForEach(node => Nodes.TryRemove(node.Name, out _));
    }
}
