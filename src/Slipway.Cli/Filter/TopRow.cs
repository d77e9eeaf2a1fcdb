using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Traffic of one node's filter between two updates, in packets and bits per second.</summary>
internal sealed record TopRow
{
    public required string Node { get; init; }

    public required string Mode { get; init; }

    /// <summary>All packets per second that the filter saw. Null in the first update, which has nothing to compare with.</summary>
    public double? Seen { get; init; }

    public double? Dropped { get; init; }

    public double? WouldDrop { get; init; }

    public double RxBits { get; init; }

    public double TxBits { get; init; }

    /// <summary>The most frequent reason for drops (or would-be drops) since the last update.</summary>
    public string? TopReason { get; init; }

    public string? Problem { get; init; }

    public static TopRow Create(NodeFilterReport now, AgentStatus? before)
    {
        if (now.Status is not { } status)
        {
            return new TopRow
            {
                Node = now.Node,
                Mode = "-",
                Problem = FirstProblem(now),
            };
        }

        var row = new TopRow
        {
            Node = now.Node,
            Mode = status.Mode.ToString().ToLowerInvariant(),
            RxBits = status.Interfaces.Sum(link => link.RxBitsPerSecond),
            TxBits = status.Interfaces.Sum(link => link.TxBitsPerSecond),
            Problem = FirstProblem(now),
        };
        // Use the agent's timestamps, because the delay of the API varies.
        var seconds = before is null ? 0 : (status.WrittenAt - before.WrittenAt).TotalSeconds;
        if (seconds <= 0)
        {
            return row;
        }

        var delta = Traffic.Read(status).Since(Traffic.Read(before!));
        return row with
        {
            Seen = delta.Packets / seconds,
            Dropped = delta.Dropped / seconds,
            WouldDrop = delta.WouldDrop / seconds,
            TopReason = TopReasonOf(status, before!),
        };
    }

    private static string? FirstProblem(NodeFilterReport report) => report.Problems is [var problem, ..] ? problem : null;

    private static string? TopReasonOf(AgentStatus now, AgentStatus before)
    {
        var earlier = before.Counters.ToLookup(cell => (cell.Role, cell.Group, cell.Verdict, cell.Reason), cell => cell.Packets);
        return now
            .Counters.Where(cell => cell.Verdict is Xdp.Verdict.Drop or Xdp.Verdict.WouldDrop)
            .Select(cell =>
                (
                    cell.Reason,
                    Packets: (long)cell.Packets - (long)earlier[(cell.Role, cell.Group, cell.Verdict, cell.Reason)].FirstOrDefault()
                )
            )
            .GroupBy(cell => cell.Reason, cell => cell.Packets)
            .Select(group => (Reason: group.Key, Packets: group.Sum()))
            .Where(group => group.Packets > 0)
            .OrderByDescending(group => group.Packets)
            .Select(group => group.Reason.ToString())
            .FirstOrDefault();
    }
}
