using System.Globalization;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Flows;

/// <summary>How much of the span that was asked for one node's flows cover. An empty list of flows proves nothing without it.</summary>
/// <param name="Source"><c>log</c> or <c>buffer</c>.</param>
/// <param name="Seconds">Back from now, without a known break.</param>
/// <param name="Discarded">Events that never became flows; null when unknown.</param>
internal sealed record FlowCoverage(string Node, string Source, long Seconds, long? Discarded)
{
    public const string Log = "log";
    public const string Buffer = "buffer";

    /// <summary>Judges the answers of one node.</summary>
    /// <returns>No gaps only when all that the node refused in the span is known.</returns>
    public static (FlowCoverage Coverage, IReadOnlyList<FlowGap> Gaps) Judge(FlowAnswers answers, TimeSpan asked, ValueReader values)
    {
        var gaps = new List<FlowGap>();
        var uptime = answers.Status.Value?.Buffer?.Uptime;
        var covered = new[] { asked, uptime ?? TimeSpan.Zero, answers.Reach?.Span ?? asked }.Min();
        if (uptime is null)
        {
            Add($"the span that was covered is unknown: {answers.Status.Problem ?? "the agent does not say since when Hubble runs"}");
        }
        else if (covered < asked)
        {
            // Nothing is recorded while an agent restarts, and its counters of lost events begin anew.
            var isYoung = covered == uptime;
            var cause = isYoung ? "the Cilium agent has no flows from before its start" : answers.Reach!.Cause;
            Add($"only the last {Describe(covered)} of {Describe(asked)} are covered: {cause}", isCaveat: isYoung);
        }

        // The label is "events" (Cilium: pkg/maps/ratelimitmap). The ring buffer loses flows only for a reader that is too slow.
        var limited = Sum(answers.RateLimited, sample => sample.Label("usage") != "icmpv6");
        limited ??= values.Integer("bpf/events/default/rateLimit") > 0 ? null : 0;
        var lost = Sum(answers.Lost, sample => sample.Label("source") != "hubble_ring_buffer");
        if (limited > 0)
        {
            Add(
                $"Cilium's rate limit has discarded {Describe(limited.Value)} events since the node booted, and refused packets may be "
                    + $"among them; if traces are still on, set {EventValues.TracesKey}: false",
                isCaveat: true
            );
        }

        if (lost > 0)
        {
            Add($"Hubble has lost {Describe(lost.Value)} events since the agent started", isCaveat: true);
        }

        if (limited is null || lost is null)
        {
            var problem = (limited is null ? answers.RateLimited : answers.Lost).Problem;
            Add($"whether events were discarded is unknown, because the agent's metrics cannot be read: {problem}", isCaveat: true);
        }

        foreach (var kind in ((string[])["policyVerdict", "drop"]).Where(kind => !values.Flag($"bpf/events/{kind}/enabled", true)))
        {
            Add($"refused packets are missing, because bpf.events.{kind}.enabled is false in cilium.values");
        }

        return (new FlowCoverage(answers.Node, answers.Source, (long)covered.TotalSeconds, limited + lost), gaps);

        void Add(string text, bool isCaveat = false) => gaps.Add(new FlowGap(answers.Node, text, isCaveat));
    }

    /// <summary>Rounds down: no more is claimed than was seen.</summary>
    public static string Describe(TimeSpan span) => DurationText.Format(span);

    private static string Describe(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static long? Sum(Answer<IReadOnlyList<MetricSample>> metrics, Func<MetricSample, bool> which) =>
        (long?)metrics.Value?.Where(which).Sum(sample => sample.Value);
}

/// <summary>The answers of one agent about its record of flows.</summary>
/// <param name="Reach">Null when the source holds all since the agent started, or all that was asked for.</param>
internal sealed record FlowAnswers(
    string Node,
    string Source,
    FlowReach? Reach,
    Answer<CiliumAgentStatus> Status,
    Answer<IReadOnlyList<MetricSample>> RateLimited,
    Answer<IReadOnlyList<MetricSample>> Lost
);

/// <summary>How far back a source of flows reaches, and why no further.</summary>
internal sealed record FlowReach(TimeSpan Span, string Cause)
{
    public TimeSpan Span { get; } = Span > TimeSpan.Zero ? Span : TimeSpan.Zero;
}

/// <summary>A reason why refused packets of a node may be missing.</summary>
/// <param name="IsCaveat">True for what holds of many a healthy node for a long time: a young agent, or losses of unknown age.</param>
internal sealed record FlowGap(string Node, string Text, bool IsCaveat = false)
{
    public override string ToString() => $"{Node}: {Text}";
}
