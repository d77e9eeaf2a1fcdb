using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;

namespace Slipway.Core.Flows.Effects;

/// <summary>
/// Queries each node's Cilium agent for denied packets, without Hubble Relay, and reports the nodes that did not respond. The first call
/// reads the flow log, if there is one, and reports the time span that it covers. Later calls return the new flows in Hubble's buffer.
/// </summary>
/// <param name="nodes">Names of the nodes to ask.</param>
/// <param name="back">How far the first call looks back, by the nodes' clocks.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FlowSource(IPods pods, IReadOnlyList<string> nodes, TimeSpan back)
{
    /// <summary>The maximum number of flows to read from one node's buffer. A flow takes about 2 KB.</summary>
    private const int MaxFlows = 2000;

    /// <summary>
    /// The maximum number of pages to read from the flow log. Together they hold more than the 40 MB that Slipway allots to that log.
    /// </summary>
    private const int MaxPages = 6;

    private readonly Dictionary<string, DateTimeOffset> _newest = new(StringComparer.Ordinal);

    private bool _hasRead;

    /// <summary>Values of Cilium's chart, which say where the flow log is.</summary>
    internal JsonObject Values { get; init; } = [];

    /// <summary>
    /// The time since the network policies last changed; null if the spec has none. Older flows do not count towards the covered time span,
    /// because the current policies did not evaluate them.
    /// </summary>
    internal FlowTimeLimit? Judged { get; init; }

    internal FlowSelection Selection { get; init; } = new([], []);

    public async Task<GatheredFlows> ReadAsync(CancellationToken cancellationToken)
    {
        var agents = await AgentPods.FindByNodeAsync(pods, cancellationToken);
        var answers = await InParallel.SelectAsync(
            nodes,
            (node, token) => ReadAsync(node, new AgentQueries(pods, agents.GetValueOrDefault(node), AgentPods.Missing), token),
            cancellationToken
        );
        _hasRead = true;
        var fresh = answers.SelectMany(answer => TakeNew(answer.Node, answer.Flows ?? []));
        var gaps = answers.SelectMany(answer => answer.Gaps).ToList();
        return new GatheredFlows(
            [.. fresh.Where(Selection.Matches).OrderBy(flow => flow.Time)],
            answers.Count(answer => answer.Flows is null),
            [.. gaps.Select(gap => $"{gap}")]
        )
        {
            Gaps = gaps,
            Coverage = [.. answers.Select(answer => answer.Coverage).OfType<FlowCoverage>()],
        };
    }

    private async Task<NodeFlows> ReadAsync(string node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var values = new ValueReader(Values);
        var file = _hasRead ? null : FlowLogFile.Find(values);
        var logged = file is null ? null : await ReadLogAsync(file, agent, cancellationToken);
        var answer = logged?.Value is null ? await ReadBufferAsync(node, agent, cancellationToken) : logged;
        if (answer.Value is not var (source, log, reach))
        {
            return new NodeFlows(node, null, [new FlowGap(node, answer.Problem!)]);
        }

        FlowGap[] gaps =
        [
            .. log.Lost > 0 ? [new(node, $"Hubble lost {log.Lost} events, so the list is incomplete")] : (FlowGap[])[],
            .. log.DamagedLines > 0 ? [new(node, $"{log.DamagedLines} lines could not be read as flows", IsCaveat: true)] : (FlowGap[])[],
        ];
        if (_hasRead)
        {
            return new NodeFlows(node, log.Flows, reach is null ? gaps : [.. gaps, new(node, reach.Cause)]);
        }

        var status = await agent.RunAsync(AgentQuestions.Status, CiliumAgentStatus.Read, cancellationToken);
        if (source == FlowCoverage.Buffer && reach is null && status.Value?.Buffer is { IsFull: true })
        {
            var why = logged is null ? "Cilium's values keep no complete flow log" : $"the flow log cannot be read: {logged.Problem}";
            reach = new FlowTimeLimit(await MeasureBufferAsync(agent, cancellationToken), $"Hubble's buffer holds no more, and {why}");
        }

        var answers = new FlowAnswers(
            node,
            source,
            new[] { reach, Judged }.MinBy(limit => limit?.Span),
            status,
            await agent.ReadMetricsAsync(AgentQuestions.AgentMetricsPort, AgentQuestions.RateLimited, cancellationToken),
            await agent.ReadMetricsAsync(AgentQuestions.HubbleMetricsPort, AgentQuestions.LostEvents, cancellationToken)
        );
        var (coverage, missing) = FlowCoverage.Judge(answers, back, values);
        return new NodeFlows(node, log.Flows, [.. gaps, .. missing], coverage);
    }

    /// <summary>Reads the flow log in pages from the newest flow backwards, because the whole log is too large for one response.</summary>
    private async Task<Answer<Reading>> ReadLogAsync(FlowLogFile file, AgentQueries agent, CancellationToken cancellationToken)
    {
        var answer = await agent.RunAsync(Ask(before: null), FlowLogFile.Read, cancellationToken);
        if (answer.Value is not { } page)
        {
            return new(answer.Command, null, answer.Problem);
        }

        var log = page.Log;
        for (var pages = 1; page is { IsFull: true, End: not null, Log.Flows: [var oldest, ..] } && pages < MaxPages; pages++)
        {
            if ((await agent.RunAsync(Ask(oldest.Time), FlowLogFile.Read, cancellationToken)).Value is not { } older)
            {
                break;
            }

            page = older;
            log = new FlowLog([.. page.Log.Flows, .. log.Flows], log.Lost + page.Log.Lost, log.DamagedLines + page.Log.DamagedLines);
        }

        FlowTimeLimit? reach = page.End switch
        {
            null => new(TimeSpan.Zero, "the response from the flow log was truncated"),
            { } end when page.IsFull => new(
                end.Now - (log.Flows is [var first, ..] ? first.Time : end.Now),
                $"only the last {log.Flows.Count} refused packets were read"
            ),
            { Oldest: { } start } end => new(end.Now - start, "the flow log is full, and its older files were deleted"),
            _ => null,
        };
        return new(answer.Command, new Reading(FlowCoverage.Log, log, reach));

        IReadOnlyList<string> Ask(DateTimeOffset? before) =>
            Selection.OnlyAddress is { } address ? file.AskAbout(address, back, before) : file.Ask(back, before);
    }

    private async Task<Answer<Reading>> ReadBufferAsync(string node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var since = _newest.TryGetValue(node, out var newest)
            ? newest.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{(long)back.TotalSeconds}s");
        var answer = await agent.RunAsync(
            [
                .. (string[])["hubble", "observe", "--output", "jsonpb", "--verdict", "DROPPED", "--verdict", "AUDIT"],
                .. (string[])["--since", since, "--last", MaxFlows.ToString(CultureInfo.InvariantCulture)],
            ],
            FlowReader.ReadAnswer,
            cancellationToken
        );
        if (answer.Value is not { } log)
        {
            return new(answer.Command, null, answer.Problem);
        }

        var reach =
            log.Flows.Count >= MaxFlows
                ? new FlowTimeLimit(log.Flows[^1].Time - log.Flows[0].Time, $"only the last {MaxFlows} refused packets were read")
                : null;
        return new(answer.Command, new Reading(FlowCoverage.Buffer, log, reach));
    }

    /// <returns>The time between the oldest and the newest flow of any verdict; zero when unknown.</returns>
    private static async Task<TimeSpan> MeasureBufferAsync(AgentQueries agent, CancellationToken cancellationToken)
    {
        // Query the newest flow first, because the buffer advances between the two queries.
        var newest = await AskAsync("--last");
        var oldest = await AskAsync("--first");
        return newest - oldest ?? TimeSpan.Zero;

        async Task<DateTimeOffset?> AskAsync(string end)
        {
            var answer = await agent.RunAsync(["hubble", "observe", "--output", "jsonpb", end, "1"], FlowReader.Read, cancellationToken);
            return answer.Value?.Flows is [var flow, ..] && flow.Time != default ? flow.Time : null;
        }
    }

    private List<Flow> TakeNew(string node, IReadOnlyList<Flow> flows)
    {
        var known = _newest.GetValueOrDefault(node);
        var fresh = flows.Where(flow => flow.Time > known).ToList();
        if (fresh.Count > 0)
        {
            _newest[node] = fresh.Max(flow => flow.Time);
        }

        return fresh;
    }

    private sealed record Reading(string Source, FlowLog Log, FlowTimeLimit? Reach);

    /// <param name="Flows">The node's flows; null if the node did not respond.</param>
    private sealed record NodeFlows(string Node, IReadOnlyList<Flow>? Flows, IReadOnlyList<FlowGap> Gaps, FlowCoverage? Coverage = null);
}

/// <param name="Silent">The number of nodes that did not respond.</param>
/// <param name="Notes">Messages that say which data is missing, and why.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GatheredFlows(IReadOnlyList<Flow> Flows, int Silent, IReadOnlyList<string> Notes)
{
    /// <summary>The entries of <see cref="Notes"/> in structured form.</summary>
    internal IReadOnlyList<FlowGap> Gaps { get; init; } = [];

    /// <summary>How much of the requested time span each responding node's flows cover. Only the first read sets it.</summary>
    internal IReadOnlyList<FlowCoverage> Coverage { get; init; } = [];

    /// <summary>The time span that is covered on every node that responded.</summary>
    internal TimeSpan Covered => TimeSpan.FromSeconds(Coverage.Select(node => node.Seconds).DefaultIfEmpty().Min());
}
