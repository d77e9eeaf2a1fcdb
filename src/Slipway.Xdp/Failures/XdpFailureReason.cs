namespace Slipway.Xdp.Failures;

/// <summary>The reason for a filter failure, which operators and the agent act on.</summary>
public enum XdpFailureReason
{
    /// <summary>An unexpected kernel error; the message contains the errno.</summary>
    Kernel,

    /// <summary>CAP_BPF and CAP_NET_ADMIN (or root) are missing, or lockdown forbids it.</summary>
    NotPermitted,

    /// <summary>Another program occupies the interface's XDP slot.</summary>
    SlotTaken,

    /// <summary>The driver cannot run a program without multi-buffer support at this MTU.</summary>
    MtuTooLarge,

    /// <summary>The kernel or the driver does not support the operation.</summary>
    NotSupported,

    /// <summary>The object file is not Slipway's filter, is damaged, or has a different layout.</summary>
    ObjectDamaged,

    /// <summary>The BPF verifier rejected the program. The message includes the last lines of its log.</summary>
    VerifierRefused,

    /// <summary>A program and a map are incompatible, because their frags flag or expected attach type differ.</summary>
    OwnerMismatch,

    /// <summary>The network interface does not exist (any more).</summary>
    NoSuchNic,

    /// <summary>The pinned link still exists, but its interface is gone (ENOLINK).</summary>
    LinkSevered,

    /// <summary>Another process changed the slot after it was read. Retry the operation.</summary>
    ChangedMeanwhile,

    /// <summary>Another agent holds the lock on this node's pins.</summary>
    Locked,

    /// <summary>The pinned objects are unusable: they have a different layout, are incomplete, or the folder is not on bpffs.</summary>
    PinsUnusable,

    /// <summary>A table is too small for the given entries.</summary>
    TableFull,

    /// <summary>A value is out of range for the filter's tables.</summary>
    BadValue,
}
