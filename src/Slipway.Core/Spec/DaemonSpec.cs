using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>What 'slipway serve' may change by itself.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonSpec
{
    public DaemonPolicy Policy { get; init; } = DaemonPolicy.Observe;

    public WorkerReinstall ReinstallWorkers { get; init; } = WorkerReinstall.AfterApproval;

    /// <summary>True when it runs in pods, which policies and Talos' firewall then let reach the Talos API.</summary>
    public bool InCluster { get; init; }
}

/// <summary>Each allows all that the one before it allows.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum DaemonPolicy
{
    /// <summary>Reports drift, and changes nothing.</summary>
    Observe,

    /// <summary>Makes the changes that disturb no running validator.</summary>
    Repair,

    /// <summary>Also reboots and upgrades, in maintenance windows and behind the validator's gate.</summary>
    Manage,
}

/// <summary>When a wiped worker is installed again. A control plane always waits for approval.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum WorkerReinstall
{
    AfterApproval,
    Automatic,
}
