using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>Subtracts two readings of the program's counters.</summary>
internal static class CounterGrowth
{
    /// <summary>
    /// Returns the increase of each counter that grew. A counter that decreased was reset with new tables, so its whole value counts.
    /// </summary>
    public static IEnumerable<CounterStatus> Between(IReadOnlyList<CounterStatus> before, IReadOnlyList<CounterStatus> after)
    {
        var former = before.ToDictionary(KeyFor);
        return after.Select(Growth).Where(cell => cell.Packets > 0);

        CounterStatus Growth(CounterStatus cell) =>
            former.TryGetValue(KeyFor(cell), out var first) && first.Packets <= cell.Packets
                ? cell with
                {
                    Packets = cell.Packets - first.Packets,
                    Bytes = cell.Bytes - first.Bytes,
                }
                : cell;
    }

    public static int KeyFor(CounterStatus cell) =>
        (int)cell.Role << 24 | (int)cell.Group << 16 | (int)cell.Verdict << 8 | (int)cell.Reason;
}
