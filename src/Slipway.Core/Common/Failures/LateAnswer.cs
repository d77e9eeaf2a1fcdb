namespace Slipway.Core.Failures;

/// <summary>The only advice for a machine that did not answer in time: it may be slow, so nothing that destroys is suggested.</summary>
public static class LateAnswer
{
    public const string Hint = "it may only be slow: try again, or wait longer with a larger --request-timeout";

    /// <summary>The message, with the hint if the answer was late.</summary>
    internal static string Describe(string? message, bool isLate) => isLate ? $"{message}; {Hint}" : message ?? "";

    /// <inheritdoc cref="Describe(string?, bool)"/>
    internal static string Describe(SlipwayException error) => Describe(error.Message, error.IsLate);
}
