namespace Slipway.Core.Failures;

/// <summary>A problem, and the operator's next step.</summary>
/// <param name="Cause">One sentence, without the step.</param>
internal sealed record Advice(string Cause, NextStep Step)
{
    /// <summary>The name of the node whose state causes the problem; null if the cause is not a node.</summary>
    public string? AwayNode { get; init; }

    /// <summary>True if an operator caused this on purpose, so waiting will not change it.</summary>
    public bool IsIntentional { get; init; }

    /// <summary>The next step as a sentence, for public types that expose advice as a string.</summary>
    public string Hint => $"{Step}";

    public override string ToString() => $"{Cause}; {Step}";
}
