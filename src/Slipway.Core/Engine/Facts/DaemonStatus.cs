using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Daemon;

/// <summary>What currently blocks the daemon's repairs, according to the record in the cluster.</summary>
/// <param name="Holds">Operator changes that the daemon waits for.</param>
/// <param name="Stopped">Actions that the daemon has given up on.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonStatus(DaemonHold? Pause, IReadOnlyList<DaemonHold> Holds, IReadOnlyList<RepairFailure> Stopped)
{
    /// <summary>Why the record could not be read; null if it was read.</summary>
    public string? Unknown { get; init; }

    /// <summary>The commands that approve the pending installs.</summary>
    public IReadOnlyList<string> Approvals { get; init; } = [];

    /// <summary>The pending installs that the commands in <see cref="Approvals"/> approve.</summary>
    internal IReadOnlyList<ReinstallRequest> Requests { get; init; } = [];

    /// <summary>Set by 'slipway resume': each pause, hold and failure that it has cleared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Cleared { get; init; }

    /// <summary>Returns the status after a resume, with a list of what the resume cleared.</summary>
    internal static DaemonStatus AfterResume(DaemonRecord before, DaemonRecord after)
    {
        var status = From(after);
        var cleared = new List<string>();
        if (before.Pause is { } pause)
        {
            cleared.Add($"the pause: {pause}");
        }

        cleared.AddRange(From(before).Holds.Except(status.Holds).Select(hold => $"the hold: {hold}"));
        foreach (var failure in before.Failures)
        {
            var kind = failure.IsStopped ? "stop" : "backoff";
            cleared.Add($"the {kind}: {failure.Target}: {failure.Summary}: {failure.Message}");
        }

        if (before.Repairs.Count > 0)
        {
            cleared.Add($"the repair history: {before.Repairs.Count} recent, used to detect repairs that keep repeating");
        }

        if (before.FormerSpecs.Count > after.FormerSpecs.Count)
        {
            cleared.Add("the list of replaced specs: a daemon may now start with one of them");
        }

        return status with
        {
            Cleared = cleared,
        };
    }

    public static DaemonStatus From(DaemonRecord record)
    {
        List<ReinstallRequest> waiting =
        [
            .. record.Reinstalls.Where(request => !record.Approvals.Any(given => given.Digest == request.Digest && !given.IsUsed)),
        ];
        var holds = record.Holds.ToList();
        if (record.Applied is { } applied && applied.Checksum != record.Spec)
        {
            holds.Add(applied.Hold);
        }

        return new(record.Pause, holds, [.. record.Failures.Where(failure => failure.IsStopped)])
        {
            Requests = waiting,
            Approvals = [.. waiting.Select(request => request.ToCommand())],
        };
    }
}
