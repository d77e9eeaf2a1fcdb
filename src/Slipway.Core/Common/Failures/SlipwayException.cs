using System.ComponentModel;

namespace Slipway.Core.Failures;

/// <summary>
/// A failure to show to the operator. The message says what failed, what was expected and what was found, and contains no secrets.
/// Unexpected errors use ordinary exceptions.
/// </summary>
public sealed class SlipwayException(FailureReason reason, string message, Exception? innerException = null)
    : Exception(message, innerException)
{
    public FailureReason Reason { get; } = reason;

    /// <summary>The spec name of the node on which the failure occurred, if any.</summary>
    public string? Node { get; init; }

    /// <summary>The phase of the run in which the failure occurred, if any. The runner sets it.</summary>
    public string? Phase { get; set; }

    public string? Expected { get; init; }

    /// <summary>Replaces <see cref="Expected"/> in text output, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    public string? Found { get; init; }

    /// <summary>Suggested next step.</summary>
    public string? Hint
    {
        get => Step?.ToString();
        init => Step = NextStep.FromText(value);
    }

    /// <summary>The <see cref="Hint"/> in structured form. It has no options if the hint is only text.</summary>
    internal NextStep? Step { get; init; }

    /// <summary>True if the only problem is that another run is changing the cluster.</summary>
    internal bool IsBusy { get; init; }

    /// <summary>
    /// True if the run stops by design until an operator confirms something. This changes only the wording of the report.
    /// </summary>
    internal bool IsPlannedStop { get; init; }

    /// <summary>
    /// The specific kind of failure, for a component that handles its own failures. Each such component defines an enum for this.
    /// </summary>
    internal Enum? Kind { get; init; }

    /// <summary>True if a call or a connection attempt timed out. The peer may only be slow, so its state is unknown.</summary>
    public bool IsLate
    {
        get => field || Reason == FailureReason.TimedOut;
        init;
    }

    /// <summary>Returns the same failure with other advice.</summary>
    /// <param name="found">The new value of <see cref="Found"/>; null to keep it.</param>
    internal SlipwayException WithStep(NextStep? step, string? found = null) =>
        new(Reason, Message, this)
        {
            Node = Node,
            Phase = Phase,
            Expected = Expected,
            DisplayText = DisplayText,
            Found = found ?? Found,
            Step = step,
            IsPlannedStop = IsPlannedStop,
            Kind = Kind,
        };
}

/// <summary>The advice for a machine that timed out. The machine may only be slow, so no destructive step is suggested.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LateAnswer
{
    public const string Hint = "it may only be slow: try again, or wait longer with a larger --request-timeout";

    /// <summary>Returns the message, with the hint appended after a timeout.</summary>
    internal static string Describe(string? message, bool isLate) => isLate ? $"{message}; {Hint}" : message ?? "";

    /// <inheritdoc cref="Describe(string?, bool)"/>
    internal static string Describe(SlipwayException error) => Describe(error.Message, error.IsLate);
}

/// <summary>Describes a connection failure for operators. .NET's own messages refer to its classes and settings.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConnectionText
{
    public static string Describe(Exception error)
    {
        while (error.InnerException is { } inner)
        {
            error = inner;
        }

        return error switch
        {
            HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } =>
                "the connection was closed before the response was complete",
            HttpIOException { HttpRequestError: HttpRequestError.InvalidResponse } => "the response is not HTTP",
            _ => error.Message,
        };
    }
}

/// <summary>Kinds of Kubernetes API failure that the failure reason does not distinguish.</summary>
internal enum ApiFault
{
    /// <summary>The server received the request and rejected it; a retry would be rejected too.</summary>
    Refused,

    /// <summary>An admission webhook does not respond, which may be temporary.</summary>
    WebhookDown,

    /// <summary>The kubelet started the command, but the command did not finish in time.</summary>
    CommandHangs,
}
