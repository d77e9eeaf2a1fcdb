using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>What 'slipway serve' may change by itself.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonSpec
{
    public DaemonPolicy Policy { get; init; } = DaemonPolicy.Observe;

    public WorkerReinstall ReinstallWorkers { get; init; } = WorkerReinstall.AfterApproval;

    /// <summary>
    /// True if the daemon runs in pods. The network policies and Talos' firewall then allow those pods to reach the Talos API.
    /// </summary>
    public bool InCluster { get; init; }
}

/// <summary>The daemon's repair policy. Each value allows everything that the previous value allows.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum DaemonPolicy
{
    /// <summary>Reports drift, and changes nothing.</summary>
    Observe,

    /// <summary>Makes the changes that disturb no running validator.</summary>
    Repair,

    /// <summary>Also reboots and upgrades nodes, during maintenance windows and only when the node's validator may safely stop.</summary>
    Manage,
}

/// <summary>When a wiped worker is installed again. A control plane always waits for approval.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum WorkerReinstall
{
    AfterApproval,
    Automatic,
}
