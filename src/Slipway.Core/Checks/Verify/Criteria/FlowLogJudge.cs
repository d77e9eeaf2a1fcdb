using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Checks that Hubble and its export file show a test pod's denied connection. Unrelated flows do not prove that.</summary>
internal static class FlowLogJudge
{
    private const string EventsFix =
        "check that bpf.events.policyVerdict is on in cilium.values; 'slipway flows' says whether events were lost";

    private const string FileFix = "check hubble.export.static in cilium.values, and search the agent's log for 'export'";

    public static IEnumerable<Proof> JudgeShown(ClusterAnswers answers) =>
        ConnectivityCriteria.WithoutProbes(answers) ?? Judge(answers, trace => trace.Shown);

    public static IEnumerable<Proof> JudgeKept(ClusterAnswers answers)
    {
        if (answers.Probes is null || !answers.Desired.Spec.Policies.Enabled || FlowLogFile.Find(new(answers.Desired.CiliumValues)) is null)
        {
            return JudgeUntried(answers.Nodes);
        }

        var untried = answers.Nodes.ExceptBy(answers.Probes.Traces.Select(trace => trace.Node), node => node.Node);
        return [.. Judge(answers, trace => trace.Kept), .. JudgeUntried(untried)];
    }

    private static IEnumerable<Proof> Judge(ClusterAnswers answers, Func<DeniedFlowTrace, Answer<Flow>> place) =>
        Proof
            .Group(answers.Probes!.Traces.Select(trace => (trace.Node, (string?)place(trace).Command, Judge(answers, trace, place(trace)))))
            .DefaultIfEmpty(Proof.From(null, Verdict.Unknown("no probe pod could be placed, see above")));

    private static Verdict Judge(ClusterAnswers answers, DeniedFlowTrace trace, Answer<Flow> found) =>
        found switch
        {
            _ when trace.IsAllowed => Verdict.Skipped($"a policy lets the test pod in: {SecurityCriteria.Describe(trace.Shown.Value!)}"),
            { Value: { IsPolicy: true } flow } => Verdict.Pass(SecurityCriteria.Describe(flow)),
            { Value: { } flow } => Verdict.Fail($"no policy saw the packet: {SecurityCriteria.Describe(flow)}", "check 'slipway flows'"),
            { IsNotFound: false } => Verdict.Unknown(found.Problem),
            _ when IsUnguarded(answers, trace.Node) => Verdict.Unknown("no policy is in force on the node, see above"),
            _ when trace.Shown.Value is null => Verdict.Fail(
                "no flow shows the test pod's forbidden connection",
                VlanBypass.Describe(answers.Desired.Spec, trace.Node) ?? EventsFix
            ),
            _ => Verdict.Fail("the file lacks the test pod's connection, which Hubble shows", FileFix),
        };

    private static bool IsUnguarded(ClusterAnswers answers, string name) =>
        ValidatorNodes.Find(answers.Desired.Spec).Any(node => node.Name == name)
        && answers.Nodes.Any(node => node.Node == name && node.Host.Value is [{ JudgesIngress: false }]);

    private static IEnumerable<Proof> JudgeUntried(IEnumerable<NodeAnswers> nodes) =>
        Proof.PerNode(nodes, node => node.ExportSize, JudgeSize).Select(Proof.MarkConfigured);

    private static Verdict JudgeSize(NodeAnswers node, string size)
    {
        if (!long.TryParse(size, CultureInfo.InvariantCulture, out var bytes))
        {
            return Verdict.Unknown("the file's size cannot be read");
        }

        return bytes == 0 && node.Refused.Value is { Flows.Count: > 0 }
            ? Verdict.Fail("the file is empty, although Hubble shows refused flows", FileFix)
            : Verdict.Counted(bytes, "bytes of flows; no test connection was looked for here");
    }
}
