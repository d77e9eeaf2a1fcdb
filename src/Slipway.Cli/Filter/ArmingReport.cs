using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>
/// Summarizes the traffic that one filter observed, and whether dropping would harm legitimate senders. "Dropped" includes packets that
/// would have been dropped.
/// </summary>
internal sealed record ArmingReport
{
    public required string Node { get; init; }

    public required ArmingDecision Decision { get; init; }

    /// <summary>Null when the agent's status cannot be read.</summary>
    public FilterMode? Mode { get; init; }

    public GuardStatus? Guard { get; init; }

    /// <summary>When the observation began; null when the agent reports no observation.</summary>
    public DateTimeOffset? Since { get; init; }

    public double ObservedSeconds { get; init; }

    public double SecondsWithStake { get; init; }

    public LossStatus? Lost { get; init; }

    /// <summary>
    /// The packet counts of the ports that the filter protects, with one row per port role and peer group. The row with the most packets
    /// comes first.
    /// </summary>
    public IReadOnlyList<PortTraffic> Traffic { get; init; } = [];

    public IReadOnlyList<DropRow> Drops { get; init; } = [];

    /// <summary>The subset of <see cref="Drops"/> that guard mode drops. Null for agents before 0.6.0.</summary>
    public IReadOnlyList<DropRow>? FloodDrops { get; init; }

    public long Samples { get; init; }

    public IReadOnlyList<SenderStatus> Senders { get; init; } = [];

    public IReadOnlyList<ArmingFinding> Findings { get; init; } = [];

    /// <summary>Says where and why the filter runs at tc instead of XDP; null if it does not.</summary>
    internal string? AtTc { get; private init; }

    public static ArmingReport Create(NodeFilterReport filter, TimeSpan minObserved)
    {
        var report = new ArmingReport
        {
            Node = filter.Node,
            Decision = ArmingDecision.Unknown,
            Mode = filter.Status?.Mode,
            Guard = filter.Status?.Guard,
            AtTc = filter.Protection.AtTc,
        };
        if (filter.Status?.Observation is { } seen)
        {
            // Keep drops without a role: packets with invalid IP headers are dropped before their port is known.
            var cells = seen.Counters.Where(cell => cell.Role != PortRole.None || cell.Verdict != Verdict.Pass).ToList();
            report = report with
            {
                Since = seen.Since,
                ObservedSeconds = seen.Seconds,
                SecondsWithStake = seen.SecondsWithStake,
                Lost = seen.Lost,
                Traffic =
                [
                    .. cells
                        .GroupBy(cell => (cell.Role, cell.Group))
                        .Select(row => new PortTraffic(row.Key.Role, row.Key.Group, Sum(row), Sum(row.Where(IsDropped))))
                        .OrderByDescending(row => row.Packets),
                ],
                Drops = ListDrops(cells),
                FloodDrops = seen.FloodDrops is null ? null : ListDrops(seen.FloodDrops),
                Samples = seen.Samples,
                Senders = seen.Senders,
            };
        }

        var findings = DropSafetyRules.Check(report, filter, minObserved).OrderByDescending(finding => finding.Decision).ToList();
        return report with { Findings = findings, Decision = findings is [var worst, ..] ? worst.Decision : ArmingDecision.Safe };
    }

    private static List<DropRow> ListDrops(IEnumerable<CounterStatus> cells) =>
        [
            .. cells
                .Where(IsDropped)
                .GroupBy(cell => (cell.Role, cell.Group, cell.Reason))
                .Select(row => new DropRow(row.Key.Role, row.Key.Group, row.Key.Reason, Sum(row)))
                .OrderByDescending(row => row.Packets),
        ];

    private static bool IsDropped(CounterStatus cell) => cell.Verdict != Verdict.Pass;

    private static ulong Sum(IEnumerable<CounterStatus> cells) => cells.Aggregate(0UL, (sum, cell) => unchecked(sum + cell.Packets));
}

/// <summary>Whether it is safe to start dropping, ordered from best to worst.</summary>
internal enum ArmingDecision
{
    Safe,
    Unknown,
    Unsafe,
}

internal sealed record PortTraffic(PortRole Role, PeerGroup Group, ulong Packets, ulong Dropped);

internal sealed record DropRow(PortRole Role, PeerGroup Group, Reason Reason, ulong Packets);

/// <param name="Decision">
/// What this finding alone says about whether it is safe to start dropping. The report uses the worst decision of all its findings, so a
/// purely informational finding uses Safe.
/// </param>
internal sealed record ArmingFinding(ArmingDecision Decision, string Message, string Fix);
