using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria for Hubble's flows, UI and export file, and for Prometheus metrics.</summary>
internal static class ObservabilityCriteria
{
    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("hubble.flows", "Hubble shows the flows of all nodes", JudgeRelay)
        {
            // Only warn if Cilium's pods may be missing, or if the relay is connected to every node. In the second case only flows are
            // missing, which is normal for a quiet cluster without trace events.
            AfterRun = answers =>
                answers.MayLackPods || answers.HubbleNodes.Value?.Count(node => node.IsConnected) >= answers.Nodes.Count
                    ? FailureImpact.Warns
                    : FailureImpact.Binds,
        },
        new("hubble.ui", "The Hubble UI responds", JudgeUi)
        {
            AfterRun = answers => answers.MayLackPods ? FailureImpact.Warns : FailureImpact.Binds,
        },
        new("hubble.export", "Refused flows are kept in a file on each node", JudgeExport)
        {
            // Only warn: cilium.values may export other flows.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("metrics.cilium", "Prometheus can read Cilium's metrics on all nodes", answers =>
            answers.PerNode(node => node.AgentMetrics, metrics => JudgeMetrics(metrics, AgentQuestions.Forwarded))
        )
        {
            // Only warn: cilium.values may disable this metric.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("metrics.hubble", "Prometheus can read Hubble's metrics on all nodes", CheckHubbleMetrics)
        {
            // Only warn: cilium.values may disable this metric.
            AfterRun = _ => FailureImpact.Warns,
        },
    ];

    private static IEnumerable<Proof> JudgeRelay(ClusterAnswers answers)
    {
        var values = new ValueReader(answers.Desired.CiliumValues);
        if (values.Flag("hubble/relay/tls/server/enabled") && values.Flag("hubble/relay/tls/server/mtls"))
        {
            yield return Proof.From(null, Verdict.Skipped("the relay asks for a client certificate: run 'hubble list nodes' with yours"));
            yield break;
        }

        yield return Off(answers, "hubble/relay/enabled") ?? Proof.From(answers.HubbleNodes, peers => CheckPeers(answers, peers));
    }

    private static Verdict CheckPeers(ClusterAnswers answers, IReadOnlyList<HubbleNode> peers)
    {
        var disconnected = peers.Where(peer => !peer.IsConnected).ToList();
        var connected = peers.Count - disconnected.Count;
        var summary = $"{connected} of {answers.Nodes.Count} nodes connected";
        if (connected < answers.Nodes.Count || disconnected.Count > 0)
        {
            return Verdict.Fail(
                summary + string.Concat(disconnected.Take(5).Select(peer => $"; {peer.Name}: {peer.State}")),
                "check port 4244/TCP from the relay to the node; 'kubectl -n kube-system logs deploy/hubble-relay' shows why"
            );
        }

        var hasFlows = HasTraceEvents(answers) ? peers.All(peer => peer.SeenFlows > 0) : peers.Any(peer => peer.SeenFlows > 0);
        return Verdict.PassIf(hasFlows, summary, "a node shows no flow: check 'hubble status' in its agent");
    }

    private static IEnumerable<Proof> CheckHubbleMetrics(ClusterAnswers answers)
    {
        if (Off(answers, "hubble/enabled") is { } off)
        {
            return [off];
        }

        return Proof.PerNode(answers.Nodes, node => node.HubbleMetrics, CheckNode);

        Verdict CheckNode(NodeAnswers node, IReadOnlyList<MetricSample> metrics)
        {
            var isIdle = metrics.Count == 0 && !HasTraceEvents(answers) && node.Status.Value?.Buffer is { Seen: 0 };
            return isIdle
                ? Verdict.Pass("the metrics endpoint responds; Hubble has seen no flow on this node yet")
                : JudgeMetrics(metrics, AgentQuestions.Flows);
        }
    }

    /// <summary>
    /// True if trace events are enabled. Without them, a node has no flows until it issues a policy verdict or drops a packet.
    /// </summary>
    private static bool HasTraceEvents(ClusterAnswers answers) =>
        new ValueReader(answers.Desired.CiliumValues).Flag(EventValues.Traces, true);

    private static IEnumerable<Proof> JudgeUi(ClusterAnswers answers)
    {
        yield return Off(answers, "hubble/ui/enabled") ?? Proof.From(answers.HubbleUi, CheckPage);
    }

    private static Verdict CheckPage(string page) =>
        page.Contains("<html", StringComparison.OrdinalIgnoreCase)
            ? Verdict.Pass("a web page")
            : Verdict.Fail("no web page", "'kubectl -n kube-system logs deploy/hubble-ui' shows more");

    private static IEnumerable<Proof> JudgeExport(ClusterAnswers answers) =>
        Off(answers, "hubble/export/static/enabled") is { } off ? [off] : FlowLogJudge.JudgeKept(answers);

    private static Verdict JudgeMetrics(IReadOnlyList<MetricSample> metrics, string expected) =>
        metrics.Any(sample => sample.Name == expected)
            ? Verdict.Counted(metrics.Where(sample => sample.Name == expected).Sum(sample => sample.Value), $"in {expected}")
            : Verdict.Fail($"{expected} is missing", "enable prometheus and hubble.metrics in cilium.values, then run 'slipway up'");

    /// <summary>
    /// Returns a "not applicable" result if Hubble or its feature at <paramref name="path"/> is disabled; otherwise null.
    /// </summary>
    public static Proof? Off(ClusterAnswers answers, string path)
    {
        var values = new ValueReader(answers.Desired.CiliumValues);
        var off =
            !values.Flag("hubble/enabled", true) ? "hubble/enabled"
            : path != "hubble/enabled" && !values.Flag(path) ? path
            : null;
        return off is null ? null : Proof.From(null, Verdict.NotApplicable($"{off.Replace('/', '.')} is off in cilium.values"));
    }
}
