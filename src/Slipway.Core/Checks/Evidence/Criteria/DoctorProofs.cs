using Slipway.Core.Doctor;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Proofs taken from the doctor's existing node results.</summary>
internal static class DoctorProofs
{
    private const string Command = "slipway doctor";

    /// <param name="checks">Ids, such as <c>link.mtu</c>.</param>
    public static IEnumerable<Proof> Find(ClusterAnswers answers, params string[] checks) =>
        Find(answers, lines => Judge(lines, CheckOutcome.Fail, CheckOutcome.Warn), checks);

    /// <summary>For what works, though it might work better: a warning is no failure.</summary>
    public static IEnumerable<Proof> FindWorking(ClusterAnswers answers, params string[] checks) =>
        Find(answers, lines => Judge(lines, CheckOutcome.Fail), checks);

    private static IEnumerable<Proof> Find(ClusterAnswers answers, Func<List<CheckLine>, Verdict> judge, string[] checks) =>
        Proof.Group(
            answers.Nodes.Select(node =>
            {
                var lines = node.Checks.Where(line => checks.Contains(line.Check)).ToList();
                var isComplete = checks.All(check => lines.Exists(line => line.Check == check));
                var silent = node.Checks.FirstOrDefault(line => line.Outcome == CheckOutcome.Unknown)?.Reason
                    ?? $"the node was not examined for {string.Join(", ", checks.Except(lines.Select(line => line.Check)))}";
                return (node.Node, (string?)Command, isComplete ? judge(lines) : Verdict.Unknown(silent));
            })
        );

    private static Verdict Judge(List<CheckLine> lines, params CheckOutcome[] failures)
    {
        var unknown = lines.FindAll(line => line.Outcome == CheckOutcome.Unknown);
        var bad = lines.FindAll(line => failures.Contains(line.Outcome));
        var good = lines.FindAll(line => line.Outcome is CheckOutcome.Pass or CheckOutcome.Warn);
        return bad.Count > 0
                ? Verdict.Fail(
                    string.Join("; ", bad.Select(line => $"{line.Name}: {line.Got}, expected {line.Expected}")),
                    bad[0].Fix ?? bad[0].Why
                )
            : unknown.Count > 0
                ? Verdict.Unknown(string.Join("; ", unknown.Select(line => $"{line.Name}: {line.Reason}")), fix: unknown[0].Fix)
            : good.Count > 0 ? Verdict.Pass(string.Join("; ", good.Select(line => $"{line.Name}: {line.Got}")))
            : Verdict.NotApplicable(lines[0].Reason ?? "does not apply");
    }
}
