using Slipway.Core.Doctor;

namespace Slipway.Core.Filter.Effects;

/// <summary>The status file of a node's agent, and the time to judge its age by: the node's, since the agent writes by that.</summary>
/// <param name="Now">Null for a node that does not tell its time.</param>
internal sealed record TimedStatus(FileContent File, DateTimeOffset? Now)
{
    /// <summary>Reads the clock before the file, so that a slow read cannot make a fresh status look old.</summary>
    /// <param name="known">The node's exact time, if the caller has just read it. Without it, the time may lag by 30 seconds.</param>
    public static async Task<TimedStatus> ReadAsync(ITalosNode node, DateTimeOffset? known, CancellationToken cancellationToken)
    {
        var now = known ?? (await node.ClockAsync(cancellationToken))?.Earliest;
        var file = (await node.ReadFilesAsync([FilterExtension.StatusFile], cancellationToken))[FilterExtension.StatusFile];
        // A status that seems dated ahead may have been written during a slow read.
        if (
            FilterJudge.DescribeProblem(file, now, out var status) is not null
            && status?.WrittenAt > now
            && await node.ClockAsync(cancellationToken) is { Latest: var after }
        )
        {
            now = after < status.WrittenAt ? after : status.WrittenAt;
        }

        return new(file, now);
    }
}
