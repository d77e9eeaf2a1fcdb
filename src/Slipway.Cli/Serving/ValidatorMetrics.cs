using Prometheus;
using Slipway.Core.Observing;
using Slipway.Core.Validators;

namespace Slipway.Cli.Serving;

/// <summary>Prometheus metrics of validators. A value that could not be observed is not published.</summary>
internal sealed class ValidatorMetrics
{
    private const double LamportsPerSol = 1e9;

    private readonly Family[] _families;

    private IReadOnlyList<string> _nodes = [];

    public ValidatorMetrics(IMetricFactory factory)
    {
        _families =
        [
            One("up", "1 if the validator's RPC responds.", report => Flag(Answers(report))),
            One("pod_ready", "1 if the validator's pod is ready.", report =>
                report.Pod is { State: not "unknown" } pod ? Flag(pod.State == "ready") : null
            ),
            One("healthy", "1 if the RPC method getHealth returns ok.", report => Flag(report.Healthy)),
            One("caught_up", "1 if the validator is healthy and has caught up.", report =>
                Answers(report) ? Flag(report.State == ValidatorState.CaughtUp) : null
            ),
            One("slot", "The newest slot that the validator has processed.", report => report.Slot),
            One("slots_behind", "Slots by which the validator is behind the Solana cluster.", report => report.SlotsBehind),
            One("delinquent", "1 if the validator's vote account is delinquent.", report => Flag(report.Delinquent)),
            One("conflict", "1 if two nodes use the validator's identity, or if its pair has no holder that is up or voting.", report =>
                report.Identity is null ? null : Flag(report.Conflict is not null)
            ),
            One("votes_missing", "1 while a spare sees no votes, and its holder is unreachable or starting.", report =>
                report.MissesVotesOfHolder ? 1 : null
            ),
            One("leader_slots", "The validator's leader slots in this epoch so far.", report => report.LeaderSlots),
            One("skipped_slots", "Leader slots in this epoch in which the validator produced no block.", report => report.SkippedSlots),
            One("identity_balance_sol", "Balance of the validator's staked identity.", report => report.IdentityLamports / LamportsPerSol),
            One("vote_account_balance_sol", "Balance of the validator's vote account.", report =>
                report.VoteAccountLamports / LamportsPerSol
            ),
            Many("next_leader_timestamp_seconds", "Estimated time of the validator's next leader slot.", [], (report, now) =>
                [([], now.ToUnixTimeSeconds() + report.SecondsToLeaderSlot)]
            ),
            Many("info", "Always 1. The label role is holder or spare.", ["identity", "pair", "role"], (report, _) =>
                report.Identity is { } identity ? [([identity, report.Pair ?? "", report.Role ?? ""], 1)] : []
            ),
            Many("lacks_own_block", "1 while replay is stalled at a missing block that this identity produced.", ["pair"], (report, _) =>
                report.LacksOwnBlock ? [([report.Pair ?? ""], 1)] : []
            ),
            One("stopped", "1 while the validator is stopped by 'slipway validator stop'.", report => report.StoppedOnPurpose ? 1 : null),
            Many("disk_size_bytes", "Size of a data disk on the validator's node.", ["disk"], (report, _) =>
                OfDisks(report, disk => disk.SizeBytes)
            ),
            Many("disk_free_bytes", "Free space on a data disk on the validator's node.", ["disk"], (report, _) =>
                OfDisks(report, disk => disk.FreeBytes)
            ),
        ];

        Family One(string name, string help, Func<ValidatorReport, double?> read) =>
            Many(name, help, [], (report, _) => [([], read(report))]);

        Family Many(string name, string help, string[] labels, Reader read) =>
            new(factory.CreateGauge($"slipway_validator_{name}", help, ["node", .. labels]), read);
    }

    /// <returns>The value of each series, with its labels other than the node.</returns>
    private delegate IEnumerable<(string[] Labels, double? Value)> Reader(ValidatorReport report, DateTimeOffset now);

    /// <summary>Updates the metrics. A node that is prepared for a validator but runs none has no metrics.</summary>
    public void Set(IReadOnlyList<ValidatorReport> validators, DateTimeOffset now)
    {
        var reports = validators.Where(report => report.State != ValidatorState.Absent).ToList();
        foreach (var (gauge, read) in _families)
        {
            var stale = gauge.GetAllLabelValues().ToList();
            foreach (var report in reports)
            {
                foreach (var (own, value) in read(report, now).Where(series => series.Value is not null))
                {
                    string[] labels = [report.Node, .. own];
                    gauge.WithLabels(labels).Set(value!.Value);
                    stale.RemoveAll(old => old.SequenceEqual(labels));
                }
            }

            stale.ForEach(labels => gauge.RemoveLabelled(labels));
        }

        _nodes = [.. reports.Select(report => report.Node)];
    }

    /// <summary>
    /// Marks all validators as unreachable after a failed check, so that stale values neither report health nor resolve alerts.
    /// </summary>
    public void MarkUnknown() =>
        Set(
            [
                .. _nodes.Select(node => new ValidatorReport
                {
                    Node = node,
                    State = ValidatorState.Silent,
                    Detail = "",
                }),
            ],
            default
        );

    private static bool Answers(ValidatorReport report) => report.State is ValidatorState.Behind or ValidatorState.CaughtUp;

    private static double? Flag(bool? value) =>
        value switch
        {
            true => 1,
            false => 0,
            null => null,
        };

    private static IEnumerable<(string[], double?)> OfDisks(ValidatorReport report, Func<DiskSpace, double?> read) =>
        report.Disks?.Select(disk => ((string[])[disk.Name], read(disk))) ?? [];

    private sealed record Family(Gauge Gauge, Reader Read);
}
