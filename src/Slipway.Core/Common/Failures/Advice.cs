namespace Slipway.Core.Failures;

/// <summary>A problem, and the operator's next step.</summary>
/// <param name="Cause">One sentence, without the step.</param>
internal sealed record Advice(string Cause, NextStep Step)
{
    /// <summary>The node whose condition is the cause; null for any other cause.</summary>
    public string? AwayNode { get; init; }

    /// <summary>True if an operator caused this on purpose, so waiting will not change it.</summary>
    public bool IsIntentional { get; init; }

    /// <summary>The step as a sentence, for the public types that hold text.</summary>
    public string Hint => $"{Step}";

    public override string ToString() => $"{Cause}; {Step}";
}
