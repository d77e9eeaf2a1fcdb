using System.Text.Json.Serialization;

namespace Slipway.Rehearsal;

/// <summary>The kinds of event that a rehearsal records in its event ledger.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<LedgerKind>))]
public enum LedgerKind
{
    /// <summary>A config was accepted; the detail is its mode.</summary>
    Applied,

    /// <summary>A config was validated but not applied. The node still received it.</summary>
    DryRun,

    /// <summary>An install on the disk began; the detail is the image.</summary>
    InstallStarted,

    Installed,

    InstallFailed,

    /// <summary>The node went down; the detail says why.</summary>
    Rebooted,

    /// <summary>The node booted; the detail is the boot id.</summary>
    Booted,

    /// <summary>MachineStatus.stage changed; the detail is the stage.</summary>
    Stage,

    /// <summary>A Bootstrap call was accepted. etcd has not started until EtcdBootstrapped follows.</summary>
    BootstrapRequested,

    /// <summary>
    /// A new etcd cluster was bootstrapped on this node. A second such event in one cluster means that etcd has split into two clusters.
    /// </summary>
    EtcdBootstrapped,

    /// <summary>A new etcd cluster was bootstrapped on this node from a snapshot.</summary>
    EtcdRecovered,

    EtcdJoined,

    /// <summary>A member was removed from etcd; the detail is its hostname.</summary>
    EtcdLeft,

    /// <summary>MachineStatus.ready turned true.</summary>
    Ready,

    Reset,

    /// <summary>An installer image was imported by a client instead of pulled from a registry.</summary>
    ImageImported,

    Upgraded,

    /// <summary>A Kubernetes image was pre-pulled; the detail is the image.</summary>
    ImagePulled,

    /// <summary>A Kubernetes component started on the node; the detail is its name and version.</summary>
    KubernetesPartStarted,

    /// <summary>Fewer pods are healthy than a PodDisruptionBudget requires; the detail says how many.</summary>
    BudgetBroken,

    Rollback,

    /// <summary>The node did not become ready within Talos' 70-minute boot timeout.</summary>
    BootLimit,

    /// <summary>An injected fault was triggered.</summary>
    Fault,

    /// <summary>The Kubernetes API of the cluster came up.</summary>
    KubernetesUp,

    KubernetesDown,

    /// <summary>A config applied in try mode was reverted.</summary>
    TryReverted,

    MetaWritten,
}

/// <summary>An event on one node.</summary>
/// <param name="At">Virtual time since the rehearsal began.</param>
/// <param name="Node">The node's name, or the cluster's endpoint for a cluster-wide event.</param>
/// <param name="Detail">A description of the event. Never contains a secret.</param>
public sealed record LedgerEntry(TimeSpan At, string Node, LedgerKind Kind, string Detail)
{
    public override string ToString() => $"{At:hh\\:mm\\:ss\\.f} {Node} {Kind} {Detail}".TrimEnd();
}
