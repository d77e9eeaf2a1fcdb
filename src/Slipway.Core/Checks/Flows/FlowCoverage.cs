using System.Globalization;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Flows;

/// <summary>How much of the requested time span one node's flows cover. Without this, an empty list of flows proves nothing.</summary>
/// <param name="Source"><c>log</c> or <c>buffer</c>.</param>
/// <param name="Seconds">The covered span, counted back from now, without a known gap.</param>
/// <param name="Discarded">The number of events that were discarded before Hubble recorded them as flows; null if unknown.</param>
internal sealed record FlowCoverage(string Node, string Source, long Seconds, long? Discarded)
{
    public const string Log = "log";
    public const string Buffer = "buffer";

    /// <summary>Computes the coverage of one node from its agent's responses.</summary>
    /// <returns>The coverage and its gaps. There are no gaps only if every denied packet in the span is known.</returns>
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
            // Nothing is recorded while an agent restarts, and its lost event counters are reset.
            var isYoung = covered == uptime;
            var cause = isYoung ? "the Cilium agent has no flows from before its start" : answers.Reach!.Cause;
            Add($"only the last {Describe(covered)} of {Describe(asked)} are covered: {cause}", isCaveat: isYoung);
        }

        // Count the events that Cilium's rate limit discarded, which have the usage label "events" (Cilium: pkg/maps/ratelimitmap). Ring
        // buffer losses are ignored, because they affect only a slow reader.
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

    /// <summary>Formats a span, rounding down so that the coverage is never overstated.</summary>
    public static string Describe(TimeSpan span) => DurationText.Format(span);

    private static string Describe(long count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static long? Sum(Answer<IReadOnlyList<MetricSample>> metrics, Func<MetricSample, bool> which) =>
        (long?)metrics.Value?.Where(which).Sum(sample => sample.Value);
}

/// <summary>One agent's responses about its recorded flows.</summary>
/// <param name="Reach">
/// How far back the log or buffer reaches; null if it has all flows since the agent started, or all that were requested.
/// </param>
internal sealed record FlowAnswers(
    string Node,
    string Source,
    FlowTimeLimit? Reach,
    Answer<CiliumAgentStatus> Status,
    Answer<IReadOnlyList<MetricSample>> RateLimited,
    Answer<IReadOnlyList<MetricSample>> Lost
);

/// <summary>How far back a source of flows goes, and the reason for that limit.</summary>
internal sealed record FlowTimeLimit(TimeSpan Span, string Cause)
{
    public TimeSpan Span { get; } = Span > TimeSpan.Zero ? Span : TimeSpan.Zero;
}

/// <summary>A reason why refused packets of a node may be missing.</summary>
/// <param name="IsCaveat">
/// True for a minor gap that can persist on a healthy node: a recently started agent, event losses of unknown age, or unreadable log lines.
/// </param>
internal sealed record FlowGap(string Node, string Text, bool IsCaveat = false)
{
    public override string ToString() => $"{Node}: {Text}";
}
