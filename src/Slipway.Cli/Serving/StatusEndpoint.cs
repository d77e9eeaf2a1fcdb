using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Core.Layouts;

namespace Slipway.Cli.Serving;

/// <summary>Answers requests for the status page. The filters are read only while somebody looks, so an idle daemon pays nothing.</summary>
internal sealed class StatusEndpoint(
    DriftWatcher watcher,
    RepairService repairs,
    DaemonLeader leader,
    WatchedCluster cluster,
    Redactor redactor,
    TimeProvider time
)
{
    /// <summary>However many people look, nodes are asked at most this often.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(4);

    /// <summary>A silent node must not hold up the page.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private static readonly string s_policy =
        $"default-src 'none'; script-src 'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(StatusPage.Script)))}'; "
        + "style-src 'unsafe-inline'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private readonly Lock _gate = new();
    private (Task<IReadOnlyList<NodeFilterReport>?> Reports, long Started)? _read;

    public async Task AnswerAsync(HttpContext http)
    {
        var filters = await Filters().WaitAsync(http.RequestAborted);
        var status = new StatusContent(watcher.Latest, watcher.Problem, repairs.State)
        {
            Filters = filters,
            OtherLeader = leader.State is { Leads: false } state ? state.Leader : null,
        };
        var page = new StatusPage(status, redactor, time.GetUtcNow()).Render();
        http.Response.ContentType = "text/html; charset=utf-8";
        http.Response.Headers.ContentSecurityPolicy = s_policy;
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.WriteAsync(page, http.RequestAborted);
    }

    private Task<IReadOnlyList<NodeFilterReport>?> Filters()
    {
        lock (_gate)
        {
            if (_read is not { } read || (read.Reports.IsCompleted && time.GetElapsedTime(read.Started) > s_fresh))
            {
                _read = read = (Task.Run(ReadFiltersAsync), time.GetTimestamp());
            }

            return read.Reports;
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
        return await new FilterReader(session.Fleet, time).ReadWithinAsync(nodes, s_patience);
    }
}
