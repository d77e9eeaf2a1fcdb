namespace Slipway.Rehearsal;

/// <summary>Faults that can be injected.</summary>
public enum FaultKind
{
    /// <summary>The connection is cut before a call has any effect.</summary>
    CutBefore,

    /// <summary>The connection is cut after a call had its effect; the caller cannot know.</summary>
    CutAfter,

    /// <summary>The node goes down for its first reboot, or loses its power as a phase begins, and stays away.</summary>
    NeverBack,

    /// <summary>Everything that the node does takes longer by a factor.</summary>
    Slow,

    /// <summary>The node shows certificates of another CA.</summary>
    WrongCertificate,

    /// <summary>The install fails for want of space, and so does a config applied to an installed node.</summary>
    DiskFull,

    /// <summary>The node's first installs fail, as when the disk is busy; the next one goes well.</summary>
    InstallFails,

    /// <summary>The machine says another SMBIOS UUID than the one on its label: from a phase on, as if it had been swapped.</summary>
    WrongUuid,

    /// <summary>The blank machine has made a new key since its fingerprint was written down, as Talos does when its clock is set.</summary>
    NewKey,

    /// <summary>The Kubernetes API goes away for a time.</summary>
    ApiAway,

    /// <summary>A file of the node has another content, or is not there.</summary>
    File,

    /// <summary>Something that only a checkup finds.</summary>
    Misconfiguration,

    /// <summary>A change of the network's config cuts the node off as long as it is in force.</summary>
    NetworkCutsOff,

    /// <summary>The node's policies drop packets to its Talos API as soon as they are enforced.</summary>
    PoliciesCutOff,

    /// <summary>Somebody else has taken the node over, and answers as he likes.</summary>
    Lie,
}
