using System.Text;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Xdp.Status;

namespace Slipway.Cli.Filter;

/// <summary>Reads the agents' files from the nodes with the Talos API's Read call, which requires os:admin.</summary>
internal sealed class FilterReader(ITalosFleet fleet, ClusterSpec spec, TimeProvider time)
{
    public const string TablesFile = PortLimits.File;

    /// <summary>Returns one report per node, in order, including unreachable nodes.</summary>
    public async Task<IReadOnlyList<NodeFilterReport>> ReadAsync(
        IReadOnlyList<NodeSpec> nodes,
        bool tables,
        CancellationToken cancellationToken
    ) => await InParallel.SelectAsync(nodes, (node, token) => ReadAsync(node, tables, token), cancellationToken);

    /// <summary>
    /// Like <see cref="ReadAsync(IReadOnlyList{NodeSpec}, bool, CancellationToken)"/>, with a timeout. A node that is too slow is reported
    /// with a problem.
    /// </summary>
    public async Task<IReadOnlyList<NodeFilterReport>> ReadWithinAsync(IEnumerable<NodeSpec> nodes, TimeSpan patience)
    {
        using var timeout = new CancellationTokenSource(patience, time);
        return await Task.WhenAll(nodes.Select(ReadOneAsync));

        async Task<NodeFilterReport> ReadOneAsync(NodeSpec node)
        {
            try
            {
                return await ReadAsync(node, tables: false, timeout.Token);
            }
            catch (Exception error) when (error is OperationCanceledException or SlipwayException)
            {
                return new NodeFilterReport
                {
                    Node = node.Name,
                    Address = node.Address.ToString(),
                    Problems = [$"no response within {patience.TotalSeconds} s"],
                };
            }
        }
    }

    private async Task<NodeFilterReport> ReadAsync(NodeSpec node, bool tables, CancellationToken cancellationToken)
    {
        var report = await ReadAgentAsync(node, tables, cancellationToken);
        return report with { Protection = report.Protection.WithStep(spec, node) };
    }

    private async Task<NodeFilterReport> ReadAgentAsync(NodeSpec node, bool tables, CancellationToken cancellationToken)
    {
        var report = new NodeFilterReport
        {
            Node = node.Name,
            Address = node.Address.ToString(),
            Upgrade = FilterProtection.SuggestUpgrade(spec, node),
        };
        try
        {
            var port = fleet.Node(node);
            var began = time.GetUtcNow();
            var read = await FilterStatusReading.ReadAsync(port, known: null, cancellationToken);
            if (tables && (await port.ReadFilesAsync([TablesFile], cancellationToken))[TablesFile].Text is { } text)
            {
                report = report with { Tables = AgentFiles.Tables(text) };
            }

            var judged = read.File.Text is null ? null : FilterStatus.Read(read.File.Text);
            report = Evaluate(report, read, judged, began);
            var isMissing = report.HasStatusFile == false && await LacksExtensionAsync(port, cancellationToken);
            var stopped = isMissing ? null : (await port.ServicesAsync(cancellationToken)).FirstOrDefault(FilterJudge.NeedsStart);
            var agent = judged?.Summarize(read.Now ?? began);
            var protection = FilterProtection.Decide(hasExtension: !isMissing, isStopped: stopped is not null, agent);
            return report with
            {
                // Omit the cause of an unknown state, because Problems explains it in more detail.
                Protection = protection.State == FilterState.Unknown ? FilterProtection.Unknown(cause: null) : protection,
                Problems =
                    isMissing ? [protection.Cause!]
                    : stopped is not null ? [DescribeStop(node, stopped)]
                    : report.Problems,
            };
        }
        catch (SlipwayException error)
        {
            return report with { Problems = [error.Message] };
        }
    }

    private static string DescribeStop(NodeSpec node, ServiceObservation service)
    {
        var state = service.Problem is { } problem ? $"stopped ({problem})" : "stopped";
        return $"the agent is {state}; 'slipway service {node.Name} --start {FilterExtension.Service}' starts it";
    }

    /// <summary>
    /// True if the node lacks the XDP filter's system extension. This reads all of the node's facts, so it is called only for nodes without
    /// a status file.
    /// </summary>
    private static async Task<bool> LacksExtensionAsync(ITalosNode node, CancellationToken cancellationToken) =>
        FilterProtection.Decide(await node.ObserveAsync(ObservationDepth.Full, cancellationToken)).State == FilterState.Missing;

    private static NodeFilterReport Evaluate(
        NodeFilterReport report,
        FilterStatusReading read,
        FilterStatus? judged,
        DateTimeOffset byOurClock
    )
    {
        var file = read.File;
        var now = read.Now ?? byOurClock;
        report = report with { HasStatusFile = file.Problem is null ? file.Text is not null : null };
        if (file.Text is not { } text)
        {
            return report with
            {
                Problems =
                [
                    file.Problem
                        ?? $"{FilterExtension.StatusFile} not found: the service {FilterExtension.Service} is not running "
                            + "('slipway doctor' shows why)",
                ],
            };
        }

        if (AgentFiles.Status(text) is not { } status)
        {
            return report with { Problems = [$"{FilterExtension.StatusFile} has a format that this version of slipway cannot read"] };
        }

        var age = TimeSpan.FromTicks(Math.Max((now - status.WrittenAt).Ticks, 0));
        var problems = new List<string>();
        if (FilterJudge.Silence(status.WrittenAt, status.EverySeconds, now) is { } silence)
        {
            problems.Add(read.Now is null ? $"{silence} (by this machine's clock; the node's clock is unknown)" : silence);
        }

        if (status.Config.Findings.Count > 0)
        {
            problems.Add($"the agent rejected its configuration: {status.Config.Findings[0]}");
        }

        if (judged is not null && UnparsedPacketDetector.Find(judged) is { } blind)
        {
            problems.Add($"{blind}; {UnparsedPacketDetector.SuggestFix(report.Upgrade)}");
        }

        return report with
        {
            Status = status,
            Age = age,
            Problems = [.. problems, .. status.Problems.Where(problem => !FilterStatus.IsFallback(problem))],
        };
    }
}

/// <summary>Parses the files that the agent writes on a node.</summary>
internal static class AgentFiles
{
    /// <summary>Null when the text is not a status file of a known version.</summary>
    public static AgentStatus? Status(string text) => StatusJson.ReadStatus(Encoding.UTF8.GetBytes(text));

    /// <summary>Null when the text is not a tables file of a known version.</summary>
    public static AgentTables? Tables(string text) => StatusJson.ReadTables(Encoding.UTF8.GetBytes(text));
}

/// <summary>Status and tables of the filter on one node.</summary>
internal sealed record NodeFilterReport
{
    public required string Node { get; init; }

    public required string Address { get; init; }

    /// <summary>How the filter protects the node against floods. If that is unknown, <see cref="Problems"/> says why.</summary>
    public FilterProtection Protection
    {
        get => field ?? FilterProtection.Unknown(cause: null);
        init;
    }

    /// <summary>Null when there is no readable status file.</summary>
    public AgentStatus? Status { get; init; }

    /// <summary>Whether the status file exists; null if the node could not be queried.</summary>
    internal bool? HasStatusFile { get; init; }

    /// <summary>The step that installs the current extension on the node.</summary>
    internal NextStep Upgrade { get; init; } = NextStep.Run(AdvisedCommand.Up);

    /// <summary>The filter's tables; null if they were not requested or could not be read.</summary>
    public AgentTables? Tables { get; init; }

    /// <summary>
    /// A lower bound on the time since the agent wrote the status, because the reading of the node's clock may lag by 30 seconds.
    /// </summary>
    public TimeSpan Age { get; init; }

    /// <summary>All problems, including those that the agent reports.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    public bool Healthy => Status is not null && Problems.Count == 0;

    /// <summary>
    /// Lists the details behind <see cref="Protection"/>: whether guard mode is currently dropping packets, and any error of the stake
    /// source.
    /// </summary>
    public IEnumerable<string> ListNotes()
    {
        if (Protection.DropsFloods && Status?.DescribeGuard() is { } guard)
        {
            yield return $"the guard is {guard}";
        }

        if (Status?.Stake?.LastError is { } error)
        {
            yield return $"the stake source does not respond: {error}";
        }
    }
}
