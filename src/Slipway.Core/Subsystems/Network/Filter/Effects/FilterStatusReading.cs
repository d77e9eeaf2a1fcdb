using Slipway.Core.Doctor;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// The status file of a node's agent, together with the node's time. The agent writes timestamps by the node's clock, so the file's age
/// must be measured by that clock.
/// </summary>
/// <param name="Now">Null if the node does not report its time.</param>
internal sealed record FilterStatusReading(FileContent File, DateTimeOffset? Now)
{
    /// <summary>Reads the clock before the file, so that a slow read cannot make a fresh status look old.</summary>
    /// <param name="known">The node's exact time, if the caller has just read it. Without it, the time may lag by 30 seconds.</param>
    public static Task<FilterStatusReading> ReadAsync(ITalosNode node, DateTimeOffset? known, CancellationToken cancellationToken) =>
        ReadAsync(
            () => node.ClockAsync(cancellationToken),
            async () => (await node.ReadFilesAsync([FilterExtension.StatusFile], cancellationToken))[FilterExtension.StatusFile],
            known
        );

    /// <summary>Reads the status with the given functions, for an adapter that already has a connection to the node.</summary>
    public static async Task<FilterStatusReading> ReadAsync(
        Func<Task<ClockReading?>> readClock,
        Func<Task<FileContent>> readFile,
        DateTimeOffset? known
    )
    {
        var now = known ?? (await readClock())?.Earliest;
        var file = await readFile();
        // A status that seems dated in the future may have been written during a slow read, so read the node's clock again.
        if (
            FilterJudge.DescribeProblem(file, now, out var status) is not null
            && status?.WrittenAt > now
            && await readClock() is { Latest: var after }
        )
        {
            now = after < status.WrittenAt ? after : status.WrittenAt;
        }

        return new(file, now);
    }

    /// <summary>Summarizes the status, including whether it is stale; null if the file is missing or invalid.</summary>
    public FilterAgentObservation? Summarize() => File.Text is { } text ? FilterStatus.Read(text)?.Summarize(Now) : null;
}
