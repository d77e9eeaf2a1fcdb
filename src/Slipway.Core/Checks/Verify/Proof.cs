using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Serialization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence;

/// <summary>One piece of evidence for a criterion of 'slipway verify': a result, and the command that reproduces it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Proof
{
    public required EvidenceOutcome Outcome { get; init; }

    /// <summary>The command that reproduces the finding; null if no query was made.</summary>
    public string? Command { get; init; }

    public required string Value { get; init; }

    /// <summary>The nodes with this result; empty for a cluster-wide query.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>The items that the value counts, each with its reason.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    public string? Fix { get; init; }

    /// <summary>True if the result only reflects a setting whose effect was not observed. The outcome is then "proven".</summary>
    [JsonInclude]
    internal bool Configured { get; init; }

    internal bool IsSkipped { get; init; }

    internal bool IsUnanswered { get; init; }

    public static Proof From(string? command, Finding finding) => From(command, finding, [finding], []);

    /// <summary>Builds the proof for a cluster-wide query.</summary>
    public static Proof From<T>(Answer<T> answer, Func<T, Finding> judge)
        where T : class => From(answer.Command, Judge(answer, judge));

    /// <summary>Builds one proof for each group of nodes with the same result, in the nodes' order.</summary>
    public static IEnumerable<Proof> PerNode<T>(IEnumerable<NodeAnswers> nodes, Func<NodeAnswers, Answer<T>> answer, Func<T, Finding> judge)
        where T : class => PerNode(nodes, answer, (_, value) => judge(value));

    /// <param name="judge">Evaluates a result against the desired state of its node.</param>
    public static IEnumerable<Proof> PerNode<T>(
        IEnumerable<NodeAnswers> nodes,
        Func<NodeAnswers, Answer<T>> answer,
        Func<NodeAnswers, T, Finding> judge
    )
        where T : class =>
        Group(nodes.Select(node => (node.Node, (string?)answer(node).Command, Judge(answer(node), value => judge(node, value)))));

    public static IEnumerable<Proof> Group(IEnumerable<(string Node, string? Command, Finding Finding)> findings) =>
        findings
            .GroupBy(found => (found.Command, found.Finding))
            .Select(same =>
                From(same.Key.Command, same.Key.Finding, [.. same.Select(found => found.Finding)], [.. same.Select(found => found.Node)])
            );

    /// <summary>Removes the proven results if one result leaves a gap, because "proven" would outrank that result.</summary>
    internal static IEnumerable<Proof> RequireAll(List<Proof> proofs, Predicate<Proof> leavesGap) =>
        proofs.Exists(leavesGap) ? proofs.Where(proof => proof.Outcome != EvidenceOutcome.Proven) : proofs;

    internal static Proof MarkConfigured(Proof proof) => proof with { Configured = proof.Outcome == EvidenceOutcome.Proven };

    internal static Proof From(string? command, Verdict verdict) => From(command, Finding.From(verdict));

    internal static Proof From<T>(Answer<T> answer, Func<T, Verdict> judge)
        where T : class => From(answer, value => Finding.From(judge(value)));

    internal static IEnumerable<Proof> PerNode<T>(
        IEnumerable<NodeAnswers> nodes,
        Func<NodeAnswers, Answer<T>> answer,
        Func<T, Verdict> judge
    )
        where T : class => PerNode(nodes, answer, (_, value) => judge(value));

    internal static IEnumerable<Proof> PerNode<T>(
        IEnumerable<NodeAnswers> nodes,
        Func<NodeAnswers, Answer<T>> answer,
        Func<NodeAnswers, T, Verdict> judge
    )
        where T : class => PerNode(nodes, answer, (node, value) => Finding.From(judge(node, value)));

    internal static IEnumerable<Proof> Group(IEnumerable<(string Node, string? Command, Verdict Verdict)> verdicts) =>
        Group(verdicts.Select(found => (found.Node, found.Command, Finding.From(found.Verdict))));

    /// <summary>Evaluates a query result. A missing or unreadable result is unknown.</summary>
    private static Finding Judge<T>(Answer<T> answer, Func<T, Finding> judge)
        where T : class => answer.Value is { } value ? judge(value) : Unanswered(answer);

    private static Finding Unanswered<T>(Answer<T> answer)
        where T : class => Finding.Unknown(answer.Problem ?? "no response") with { IsUnanswered = answer != Answer.NotAsked<T>() };

    private static Proof From(string? command, Finding finding, IReadOnlyList<Finding> all, IReadOnlyList<string> nodes) =>
        new()
        {
            Outcome = finding.Outcome,
            Command = command,
            Value = finding.Amount is null ? finding.Value : $"{Range([.. all.Select(one => one.Amount!.Value)])} {finding.Value}",
            Nodes = nodes,
            Details = finding.Details,
            Fix = finding.Fix,
            IsSkipped = finding.IsSkipped,
            IsUnanswered = finding.IsUnanswered,
        };

    private static string Range(IReadOnlyList<double> amounts)
    {
        var least = Text(amounts.Min());
        var most = Text(amounts.Max());
        return least == most ? least : $"{least} to {most}";

        static string Text(double amount) => amount.ToString("N0", CultureInfo.InvariantCulture);
    }
}
