namespace Slipway.Core.Failures;

/// <summary>
/// A failure that an operator shall read. The message says what failed, what was expected and what was found; it holds no
/// secret. An unexpected error stays an ordinary exception.
/// </summary>
public sealed class SlipwayException(FailureReason reason, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    public FailureReason Reason { get; } = reason;

    /// <summary>The node that it happened on, by its name in the spec, when it happened on one.</summary>
    public string? Node { get; init; }

    /// <summary>The phase of the run, when there was one; the runner fills it in.</summary>
    public string? Phase { get; set; }

    public string? Expected { get; init; }

    public string? Found { get; init; }

    /// <summary>Suggested next step.</summary>
    public string? Hint { get; init; }

    /// <summary>No answer came in time, to a call or to the attempt to connect. The peer may only be slow: its state is unknown.</summary>
    public bool IsLate
    {
        get => field || Reason == FailureReason.TimedOut;
        init;
    }
}
