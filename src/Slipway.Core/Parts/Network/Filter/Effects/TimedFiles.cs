using Slipway.Core.Doctor;
using Slipway.Core.Ports;

namespace Slipway.Core.Filter.Effects;

/// <summary>Files of a node's agent, and when they were read by that node's clock, which is the one that the agent writes by.</summary>
/// <param name="ReadAt">Null for a node that does not tell its time.</param>
internal sealed record TimedFiles(IReadOnlyDictionary<string, FileContent> Files, ClockReading? ReadAt)
{
    /// <summary>Reads the clock before and after the files, so that a slow read cannot make a fresh file look old or dated ahead.</summary>
    public static async Task<TimedFiles> ReadAsync(ITalosNode node, IReadOnlyCollection<string> paths, CancellationToken cancellationToken)
    {
        var before = await node.ClockAsync(cancellationToken);
        var files = await node.ReadFilesAsync(paths, cancellationToken);
        var after = await node.ClockAsync(cancellationToken);
        return new(files, before is null || after is null ? null : new ClockReading(before.Earliest, after.Latest));
    }

    /// <summary>Null when the agent's status was fresh at some moment of the read, or when the time of the read is unknown.</summary>
    public string? Silence(DateTimeOffset writtenAt, int everySeconds)
    {
        if (ReadAt is not var (earliest, latest))
        {
            return null;
        }

        var nearest =
            writtenAt <= earliest ? earliest
            : writtenAt >= latest ? latest
            : writtenAt;
        return FilterJudge.Silence(writtenAt, everySeconds, nearest);
    }
}
