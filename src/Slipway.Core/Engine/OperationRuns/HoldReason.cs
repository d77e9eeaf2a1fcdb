using Slipway.Core.Daemon;

namespace Slipway.Core.Operating;

/// <summary>Writes and recognizes the reasons of the holds that an operator's command stores in the <see cref="DaemonRecord"/>.</summary>
/// <remarks>
/// These sentences are stored in the cluster, and a hold is identified only by its sentence. Do not reword them, or the holds that earlier
/// Slipway versions stored could not be found and cleared.
/// </remarks>
internal sealed class HoldReason
{
    private readonly string _stored;

    private HoldReason(string stored) => _stored = stored;

    /// <summary>The command has started to change the cluster, and is still running or was interrupted.</summary>
    public static HoldReason Unfinished(string command) => new($"'slipway {command}' has not finished");

    /// <summary>The command has deliberately left the cluster different from its spec.</summary>
    public static HoldReason Ran(string command) => new($"an operator ran 'slipway {command}'");

    /// <summary>The command has applied a spec that may be newer than the daemon's.</summary>
    public static HoldReason AppliedOtherSpec(string command) => new($"'slipway {command}' applied a spec that the daemon does not have");

    public DaemonHold CreateHold(DateTimeOffset now) => new(_stored, DaemonRecords.User, now);

    public bool IsIn(DaemonRecord record) => record.Holds.Any(hold => hold.Reason == _stored);

    public DaemonRecord RemoveFrom(DaemonRecord record) => record.Without(_stored);
}
