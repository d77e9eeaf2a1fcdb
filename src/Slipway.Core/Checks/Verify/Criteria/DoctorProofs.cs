using Slipway.Core.Doctor;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Converts results of the doctor's node checks into evidence (proofs) for 'slipway verify'.</summary>
internal static class DoctorProofs
{
    private const string Command = "slipway doctor";

    /// <param name="checks">The IDs of the checks, such as <c>link.mtu</c>.</param>
    public static IEnumerable<Proof> Find(ClusterAnswers answers, params string[] checks) =>
        Find(answers, lines => Judge(lines, CheckOutcome.Fail, CheckOutcome.Warn), checks);

    /// <summary>Converts the results of these doctor checks into proofs, counting a warning as a pass.</summary>
    public static IEnumerable<Proof> FindWorking(ClusterAnswers answers, params string[] checks) =>
        Find(answers, lines => Judge(lines, CheckOutcome.Fail), checks);

    private static IEnumerable<Proof> Find(ClusterAnswers answers, Func<List<CheckLine>, Verdict> judge, string[] checks) =>
        Proof.Group(answers.Nodes.Select(node => (node.Node, (string?)Command, EvaluateNode(node, judge, checks))));

    private static Verdict EvaluateNode(NodeAnswers node, Func<List<CheckLine>, Verdict> judge, string[] checks)
    {
        var lines = node.Checks.Where(line => checks.Contains(line.Check)).ToList();
        var missing = checks.Except(lines.Select(line => line.Check)).ToList();
        if (missing.Count == 0)
        {
            return judge(lines);
        }

        var reason = node.Checks.FirstOrDefault(line => line.Outcome == CheckOutcome.Unknown)?.Reason;
        return Verdict.Unknown(reason ?? $"the node was not examined for {string.Join(", ", missing)}");
    }

    private static Verdict Judge(List<CheckLine> lines, params CheckOutcome[] failures)
    {
        var failed = lines.FindAll(line => failures.Contains(line.Outcome));
        if (failed.Count > 0)
        {
            var found = string.Join("; ", failed.Select(line => $"{line.Name}: {line.Got}, expected {line.Expected}"));
            return Verdict.Fail(found, failed[0].Fix ?? failed[0].Why);
        }

        var unknown = lines.FindAll(line => line.Outcome == CheckOutcome.Unknown);
        if (unknown.Count > 0)
        {
            return Verdict.Unknown(string.Join("; ", unknown.Select(line => $"{line.Name}: {line.Reason}")), fix: unknown[0].Fix);
        }

        var passed = lines.FindAll(line => line.Outcome is CheckOutcome.Pass or CheckOutcome.Warn);
        if (passed.Count > 0)
        {
            return Verdict.Pass(string.Join("; ", passed.Select(line => $"{line.Name}: {line.Got}")));
        }

        return Verdict.NotApplicable(lines[0].Reason ?? "does not apply");
    }
}
