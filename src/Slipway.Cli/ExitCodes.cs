using Slipway.Core.Failures;

namespace Slipway.Cli;

/// <summary>Exit codes. Scripts rely on these numbers; never change their meaning.</summary>
public static class ExitCodes
{
    public const int Ok = 0;

    public const int Failure = 1;

    /// <summary><c>plan --detailed-exitcode</c> and <c>config diff</c>: there are differences.</summary>
    public const int ChangesPending = 2;

    public const int BadInput = 3;

    /// <summary>A check failed: before the first change, at the end of a run, or in <c>doctor</c>.</summary>
    public const int Preflight = 4;

    /// <summary>A node was unreachable, denied access, or could not be trusted.</summary>
    public const int Unreachable = 5;

    public const int TimedOut = 6;

    /// <summary>Slipway stopped because continuing could have lost data, quorum or a node.</summary>
    public const int Unsafe = 7;

    /// <summary>128 + SIGINT, following the shell convention.</summary>
    public const int Interrupted = 130;

    public static int For(FailureReason reason) =>
        reason switch
        {
            FailureReason.BadInput => BadInput,
            FailureReason.Preflight or FailureReason.Unfit => Preflight,
            FailureReason.Unreachable or FailureReason.UntrustedPeer or FailureReason.PermissionDenied => Unreachable,
            FailureReason.TimedOut => TimedOut,
            FailureReason.WrongNode or FailureReason.Unsafe or FailureReason.NotApproved => Unsafe,
            FailureReason.Interrupted => Interrupted,
            _ => Failure,
        };
}
