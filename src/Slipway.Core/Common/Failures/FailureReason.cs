namespace Slipway.Core.Failures;

/// <summary>Why an operation failed. The CLI maps each reason to an exit code.</summary>
public enum FailureReason
{
    /// <summary>No more specific reason is known.</summary>
    Unknown,

    /// <summary>A file, flag or document that the user gave is wrong.</summary>
    BadInput,

    /// <summary>A check before the first change did not pass.</summary>
    Preflight,

    /// <summary>A check of a running node failed: the node is up, but unfit for its work.</summary>
    Unfit,

    /// <summary>The address is unreachable: connection refused, no route, or connection lost.</summary>
    Unreachable,

    /// <summary>The peer's certificate is not from the expected CA, or lacks the expected fingerprint.</summary>
    UntrustedPeer,

    /// <summary>The peer rejects the client certificate, or the certificate's role does not permit the call.</summary>
    PermissionDenied,

    /// <summary>The node has no configuration yet, so the call is not served.</summary>
    MaintenanceMode,

    /// <summary>The node does not serve this call: wrong role, wrong mode or wrong Talos version.</summary>
    NotSupported,

    /// <summary>The node's state does not allow the call yet; retry later.</summary>
    NotYet,

    /// <summary>The object to create already exists.</summary>
    AlreadyDone,

    /// <summary>The requested object does not exist.</summary>
    NotFound,

    /// <summary>The peer rejected the request as invalid.</summary>
    Rejected,

    /// <summary>The machine is not the node that the spec describes: its UUID, MAC, serial number, role or cluster differs.</summary>
    WrongNode,

    /// <summary>A deadline passed.</summary>
    TimedOut,

    /// <summary>Slipway refuses, because continuing could lose data or cut off the node.</summary>
    Unsafe,

    /// <summary>The cluster needs a change that the approved plan does not show.</summary>
    NotApproved,

    /// <summary>Helm exited with an error.</summary>
    Helm,

    /// <summary>The Kubernetes API returned an error.</summary>
    Kubernetes,

    /// <summary>A local file of Slipway could not be read or written: disk full, no permission, or a damaged journal.</summary>
    LocalState,

    /// <summary>Ctrl-C or SIGTERM.</summary>
    Interrupted,
}
