using System.Text.Json.Nodes;
using Slipway.Core.Doctor;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Flows;
using Slipway.Core.Flows.Effects;

namespace Slipway.Core.Troubles.Effects;

/// <summary>Queries the running Cilium agents for traffic problems: unready agents, and pod traffic that policies deny.</summary>
/// <param name="values">Values of Cilium's chart.</param>
internal sealed class TrafficExaminer(IPods pods, JsonObject values)
{
    private const int MaxNamed = 5;
    private const string NoDrops = "no packet of the cluster was dropped in the last 10 minutes";

    private static readonly TimeSpan s_lookback = TimeSpan.FromMinutes(10);

    /// <returns>The check results. A node's results have the node's name as their subject.</returns>
    public async Task<IReadOnlyList<CheckLine>> ExamineAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        try
        {
            var agents = await AgentPods.FindByNodeAsync(pods, cancellationToken);
            var asked = await InParallel.SelectAsync(
                nodes,
                (node, token) => ExamineAgentAsync(node.Name, agents.GetValueOrDefault(node.Name), token),
                cancellationToken
            );
            var running = nodes.Where(node => agents.GetValueOrDefault(node.Name) is { Ready: true }).Select(node => node.Name).ToList();
            var source = new FlowSource(pods, running, s_lookback) { Values = values };
            var flows = running.Count == 0 ? null : await source.ReadAsync(cancellationToken);
            return [.. asked.SelectMany(lines => lines), .. flows is null ? [] : CheckDrops(flows, nodes)];
        }
        catch (SlipwayException error)
        {
            var verdict = Verdict.Unknown(
                $"could not ask Kubernetes: {error.Message}",
                fix: "start with the control planes: slipway doctor --brief"
            );
            return [CheckLine.From("cilium.agent", "without Kubernetes only the nodes themselves can be examined", verdict)];
        }
    }

    private async Task<IReadOnlyList<CheckLine>> ExamineAgentAsync(string node, ClusterPod? agent, CancellationToken cancellationToken)
    {
        if (agent is not { Ready: true })
        {
            var (found, fix) = agent is null
                ? ("no pod", "run 'slipway up'; if the node is new, wait until it has joined")
                : (
                    "its pod is not ready",
                    $"its log often names the cause, see above; else: kubectl -n kube-system describe pods -l {AgentQuestions.Labels}"
                );
            const string why = "without it new pods get no network, and policies stay as they were";
            return [CheckLine.From("cilium.agent", why, Verdict.Fail("a ready agent", found, fix, node))];
        }

        var queries = new AgentQueries(pods, agent, problem: null);
        var status = await queries.RunAsync(AgentQuestions.Status, ParseStatus, cancellationToken);
        var health = await queries.RunAsync(AgentQuestions.Health, HealthProbe.Read, cancellationToken);
        var statusLines = status.Value is { } report
            ? AgentStatusChecks.Judge(node, report.Status, values, report.Ipam)
            : [NoResponse("cilium.status", node, status.Problem)];
        var healthProblem = health.Problem ?? "the agent has not probed any node yet";
        var healthLine = health.Value is { Count: > 0 } probes
            ? AgentStatusChecks.Judge(node, probes)
            : NoResponse("cilium.reach", node, healthProblem);
        return [.. statusLines, healthLine];
    }

    private static StatusReport? ParseStatus(string text) =>
        CiliumAgentStatus.Read(text) is { } status ? new(status, LenientJson.Read(text, json => json["ipam"]["status"].Text)) : null;

    private static CheckLine NoResponse(string check, string node, string? problem) =>
        CheckLine.Unknown(check, problem, "an agent that does not respond may not be working either", node);

    /// <summary>Reports dropped packets. Denied external traffic is expected, but denied pod traffic may explain a failure.</summary>
    private static IEnumerable<CheckLine> CheckDrops(GatheredFlows gathered, IReadOnlyList<NodeSpec> nodes)
    {
        var gaps = gathered.Gaps.Where(gap => !gap.IsCaveat).ToList();
        foreach (var gap in gaps)
        {
            yield return Flows(Verdict.Unknown($"{gap}")) with
            {
                Expected = NoDrops,
                Got = "none",
            };
        }

        var names = NodeAddresses.Names(nodes);
        var dropped = FlowSummary.Create(gathered.Flows, names).Dropped;
        var policies = dropped.Where(row => row.IsPolicy && row.From != FlowRow.Outside).ToList();
        var others = dropped.Where(row => !row.IsPolicy).ToList();
        if (policies.Count > 0)
        {
            const string fix = "'slipway flows' has all. To try without policies set policies.audit: true, then run 'slipway up'";
            yield return Flows(Verdict.Warn(NoDrops, Name(policies), fix, "policies"));
        }

        if (others.Count > 0)
        {
            yield return Flows(Verdict.Warn(NoDrops, Name(others), "'slipway flows' has all", "losses"));
        }

        if (gaps.Count + policies.Count + others.Count == 0)
        {
            var caveat = $"none in the last {FlowCoverage.Describe(gathered.Covered)}; 'slipway flows' says what may be missing";
            yield return Flows(Verdict.Pass(NoDrops, gathered.Gaps.Count == 0 ? "none" : caveat));
        }
    }

    private static CheckLine Flows(Verdict verdict) =>
        CheckLine.From("cilium.drops", "whoever is refused sees a timeout and no reason", verdict);

    private static string Name(List<FlowRow> rows) =>
        ShortList.Sentences([.. rows.Select(row => $"{row.From} to {row.To} {row.Port} ({row.Reason})")], MaxNamed);

    private sealed record StatusReport(CiliumAgentStatus Status, string? Ipam);
}
