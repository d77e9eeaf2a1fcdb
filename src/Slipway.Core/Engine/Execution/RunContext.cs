using System.ComponentModel;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Running;

/// <summary>The inputs of a run: the desired state, the clients that reach the cluster, and the state directory.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunContext
{
    public required DesiredState Desired { get; init; }

    public required RunPorts Ports { get; init; }

    public required RunOptions Options { get; init; }

    public required StateFolder Folder { get; init; }

    public required IJournal Journal { get; init; }

    /// <summary>The plan that the operator approved; null approves whatever the run finds to do.</summary>
    public Plan? Approved { get; init; }

    /// <summary>True for a validator identity switch, which does not take the cluster lease.</summary>
    internal bool IsRescue { get; init; }

    /// <summary>
    /// The lease holder name for a validator identity switch that runs without the state directory's lock; otherwise null. It needs a
    /// separate name, because the run that holds the lock already uses the usual one.
    /// </summary>
    internal string? UnlockedName { get; init; }

    // The engine's services, one instance per run. Other classes read them in their static For(run) and pass them on through constructors.

    /// <summary><see cref="Desired"/>, with the nodes that the run skips in <see cref="DesiredState.LeftOut"/>.</summary>
    internal DesiredState Wanted
    {
        get => field ??= Desired.WithoutWorkersOutOfScope();
        private set;
    }

    internal FactStore Facts { get; } = new();

    internal PostponedUpdates Postponed { get; } = new();

    /// <summary>
    /// The observations of the nodes that the daemon has just found unreachable. The run does not query these nodes again.
    /// </summary>
    internal IReadOnlyDictionary<string, NodeObservation>? AwayNodes { get; set; }

    /// <summary>The error that reports skipped nodes once the run has done all other work; null if no node was skipped.</summary>
    internal SlipwayException? Skipped { get; set; }

    /// <summary>The warnings that replace <see cref="Skipped"/> if the run ends with another error.</summary>
    internal IReadOnlyList<PlanWarning> SkipWarnings { get; set; } = [];

    /// <summary>
    /// Workers that were unreachable when the run began. They are skipped only if they are still unreachable after the bootstrap.
    /// </summary>
    internal IReadOnlyList<NodeSpec> LateWorkers { get; set; } = [];

    internal RunLog Log => field ??= new(new CompositeReporter(Ports.Reporter, new JournalReporter(Journal)), Ports.Time);

    internal RunClock Clock => new(Ports.Time, Options, Log);

    internal ICluster Kubernetes => field ??= Ports.Clusters.Connect(Desired.Kubernetes);

    internal ClusterLock Lock => field ??= new(Kubernetes, Folder, Desired, Facts, Log, Clock, Ports.Leader);

    internal IdentityLock Identities => field ??= new(Kubernetes.SelectLease, () => UnlockedName ?? Lock.Name, Log, Ports.Time);

    internal EffectRecorder Effects =>
        field ??= new(Journal, Log, Ports.Time, Approved, MaintenanceGate.For(this), Lock, Options.Supervisor, Ports.Leader, Identities);

    internal InstallWatch Installs => field ??= new(Ports.Fleet, Log, Clock);

    internal FailingServices Services => field ??= new(Ports.Fleet, Desired, Facts, Log, Clock);

    /// <summary>Returns a context for another desired state, with the same external clients and journal, and no facts.</summary>
    internal RunContext For(DesiredState desired) =>
        new()
        {
            Desired = desired,
            Ports = Ports,
            Options = Options,
            Folder = Folder,
            Journal = Journal,
        };

    /// <summary>As <see cref="For"/>, with a copy of this context's facts.</summary>
    internal RunContext WithFacts(DesiredState desired)
    {
        var copy = For(desired);
        copy.Facts.Cluster = Facts.Cluster;
        copy.Facts.Local = Facts.Local;
        copy.Facts.UpgradeMarks = Facts.UpgradeMarks;
        foreach (var (name, seen) in Facts.Nodes)
        {
            copy.Facts.Nodes[name] = seen;
        }

        return copy;
    }

    /// <summary>Returns a context that skips these nodes, without changing this context.</summary>
    internal RunContext Without(IReadOnlyList<NodeSpec> nodes)
    {
        if (nodes.Count == 0)
        {
            return this;
        }

        var narrowed = WithFacts(Desired);
        narrowed.LeaveOut(nodes);
        return narrowed;
    }

    /// <summary>
    /// Defers the changes of these nodes. A deferred blank node is not installed, so it is skipped entirely and no phase waits for it.
    /// </summary>
    internal void Defer(Deferral deferral)
    {
        LeaveOut([.. Wanted.ActiveNodes.Where(node => deferral.Nodes.Contains(node.Name) && Facts.Nodes[node.Name].IsBlank)]);
        Wanted = Wanted with { Deferral = deferral };
    }

    /// <summary>Skips these nodes for the rest of the run. Objects that were created before this call still include them.</summary>
    internal void LeaveOut(IReadOnlyList<NodeSpec> nodes)
    {
        Wanted = Wanted.Without(nodes);
        foreach (var node in nodes)
        {
            Facts.Nodes.TryRemove(node.Name, out _);
        }
    }
}

/// <summary>The interfaces through which a run accesses external systems.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunPorts
{
    public required ITalosFleet Fleet { get; init; }

    public required IClusterConnector Clusters { get; init; }

    public required IHelm Helm { get; init; }

    /// <summary>Null in a rehearsal, which uses no image factory.</summary>
    public IImageFactory? Factory { get; init; }

    /// <summary>Null in the daemon, which does not build installers.</summary>
    internal IInstallerBuilder? Installers { get; init; }

    /// <summary>Null unless a daemon executes the run.</summary>
    public ILeader? Leader { get; init; }

    public required IReporter Reporter { get; init; }

    public required TimeProvider Time { get; init; }
}
