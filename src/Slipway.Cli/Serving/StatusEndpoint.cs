using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Core.Layouts;
using Slipway.Core.Timing;

namespace Slipway.Cli.Serving;

/// <summary>Serves the status page. XDP filter status and switch history are read only when the page is requested.</summary>
internal sealed class StatusEndpoint(
    DriftWatcher watcher,
    RepairService repairs,
    DaemonLeader leader,
    WatchedCluster cluster,
    Redactor redactor,
    CommandPrinter commands,
    TimeProvider time
)
{
    /// <summary>The minimum time between two queries of the nodes, regardless of the number of viewers.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(4);

    /// <summary>The query timeout, so that an unreachable node does not block the page.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private static readonly string s_scriptHash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(StatusPageAssets.Script)));

    private static readonly string s_policy =
        $"default-src 'none'; script-src 'sha256-{s_scriptHash}'; "
        + "style-src 'unsafe-inline'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private readonly Lock _gate = new();
    private Reading? _read;

    public async Task AnswerAsync(HttpContext http)
    {
        var read = Read();
        await read.Whole.WaitAsync(http.RequestAborted);
        var status = new StatusContent(watcher.Latest, watcher.Problem, repairs.State)
        {
            Filters = await read.Filters,
            Pairs = await read.Pairs,
            OtherLeader = leader.State is { Leads: false } state ? state.Leader : null,
        };
        var page = new StatusPage(status, redactor, time.GetUtcNow()) { Commands = commands }.Render();
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.ContentSecurityPolicy = s_policy;
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.WriteAsync(page, http.RequestAborted);
    }

    private Reading Read()
    {
        lock (_gate)
        {
            if (_read is not { } read || (read.Whole.IsCompleted && !read.Started.IsWithin(s_fresh)))
            {
                _read = read = new(Task.Run(ReadFiltersAsync), Task.Run(ReadPairsAsync), new Moment(time));
            }

            return read;
        }
    }

    private async Task<IReadOnlyList<NodeFilterReport>?> ReadFiltersAsync()
    {
        await using var lease = cluster.Borrow();
        if (!cluster.HasKeys || lease?.Session is not { } session)
        {
            return null;
        }

        var nodes = session.Spec.Nodes.Where(node => AgentConfigJson.IsWanted(session.Spec, node));
        return await new FilterReader(session.Fleet, session.Spec, time).ReadWithinAsync(nodes, s_patience);
    }

    private async Task<FailoverStatus[]> ReadPairsAsync()
    {
        await using var lease = cluster.BorrowLastGood();
        using var patience = new CancellationTokenSource(s_patience, time);
        var kubernetes = cluster.HasKeys ? lease?.Kubernetes : null;
        var voting = lease?.Session.Spec.Validators.Where(validator => validator.VoteAccount is not null) ?? [];
        return await Task.WhenAll(voting.Select(validator => FailoverStatus.ReadAsync(validator, kubernetes, patience.Token)));
    }

    private sealed record Reading(Task<IReadOnlyList<NodeFilterReport>?> Filters, Task<FailoverStatus[]> Pairs, Moment Started)
    {
        public Task Whole { get; } = Task.WhenAll(Filters, Pairs);
    }
}
