namespace Slipway.Rehearsal;

/// <summary>Faults that can be injected.</summary>
public enum FaultKind
{
    /// <summary>The connection is cut before a call has any effect.</summary>
    CutBefore,

    /// <summary>The connection is cut after a call took effect, so the caller does not learn the outcome.</summary>
    CutAfter,

    /// <summary>The node goes down at its first reboot, or loses power when a phase begins, and never comes back.</summary>
    NeverBack,

    /// <summary>Everything that the node does takes longer by a factor.</summary>
    Slow,

    /// <summary>The node presents certificates from another CA.</summary>
    WrongCertificate,

    /// <summary>Installs fail for lack of disk space, and so does applying a config to an installed node.</summary>
    DiskFull,

    /// <summary>The node's first installs fail, as if the disk were busy; the next install succeeds.</summary>
    InstallFails,

    /// <summary>
    /// The machine reports an unexpected SMBIOS UUID. With a phase, this simulates a machine that is swapped during the run.
    /// </summary>
    WrongUuid,

    /// <summary>
    /// The blank machine has generated a new key since its fingerprint was recorded, as Talos does when its clock is set.
    /// </summary>
    NewKey,

    /// <summary>The Kubernetes API is temporarily unavailable.</summary>
    ApiAway,

    /// <summary>A file on the node has different content or is missing.</summary>
    File,

    /// <summary>A problem that only a health check detects.</summary>
    Misconfiguration,

    /// <summary>A change to the network config makes the node unreachable while that change is active.</summary>
    NetworkCutsOff,

    /// <summary>The node's policies drop packets to its Talos API as soon as they are enforced.</summary>
    PoliciesCutOff,

    /// <summary>The node is compromised and sends malicious responses.</summary>
    Lie,
}
