using System.ComponentModel;
using System.Globalization;
using System.Text.Json.Serialization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence;

/// <summary>A finding with the command that anybody can repeat to see the same.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Proof
{
    public required EvidenceOutcome Outcome { get; init; }

    /// <summary>Null where nothing was asked.</summary>
    public string? Command { get; init; }

    public required string Value { get; init; }

    /// <summary>Nodes that answered so; empty for what is asked of the cluster.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    /// <summary>The items that the value counts, each with its reason.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    public string? Fix { get; init; }

    /// <summary>True when the answer only repeats a setting, and its effect was not seen. The outcome is "proven" then.</summary>
    [JsonInclude]
    internal bool Configured { get; init; }

    internal bool IsSkipped { get; init; }

    internal bool IsUnanswered { get; init; }

    public static Proof From(string? command, Finding finding) => From(command, finding, [finding], []);

    /// <summary>Builds the proof for something that is asked of the cluster as a whole.</summary>
    public static Proof From<T>(Answer<T> answer, Func<T, Finding> judge)
        where T : class => From(answer.Command, Judge(answer, judge));

    /// <summary>One proof for all nodes that answered the same, in the nodes' order.</summary>
    public static IEnumerable<Proof> PerNode<T>(IEnumerable<NodeAnswers> nodes, Func<NodeAnswers, Answer<T>> answer, Func<T, Finding> judge)
        where T : class => PerNode(nodes, answer, (_, value) => judge(value));

    /// <param name="judge">By what is wanted of this very node.</param>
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

    /// <summary>An answer that could not be had, or read, is unknown.</summary>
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
