using System.ComponentModel;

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

    /// <summary>Replaces <see cref="Expected"/> for people, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    public string? Found { get; init; }

    /// <summary>Suggested next step.</summary>
    public string? Hint
    {
        get => Step?.ToString();
        init => Step = NextStep.FromText(value);
    }

    /// <summary>The <see cref="Hint"/> as a value. It has no options if the hint is only text.</summary>
    internal NextStep? Step { get; init; }

    /// <summary>Another run is changing the cluster. Nothing is wrong with this one.</summary>
    internal bool IsBusy { get; init; }

    /// <summary>Nothing has gone wrong: the run stops by design until an operator confirms something. Only the wording differs.</summary>
    internal bool IsPlannedStop { get; init; }

    /// <summary>The case of the failure, for a part that reacts to its own failures. Each such part has an enum for it.</summary>
    internal Enum? Kind { get; init; }

    /// <summary>No answer came in time, to a call or to the attempt to connect. The peer may only be slow: its state is unknown.</summary>
    public bool IsLate
    {
        get => field || Reason == FailureReason.TimedOut;
        init;
    }

    /// <summary>Returns the same failure with other advice.</summary>
    /// <param name="found">Null keeps <see cref="Found"/>.</param>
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

/// <summary>The only advice for a machine that did not answer in time: it may be slow, so nothing that destroys is suggested.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LateAnswer
{
    public const string Hint = "it may only be slow: try again, or wait longer with a larger --request-timeout";

    /// <summary>The message, with the hint if the answer was late.</summary>
    internal static string Describe(string? message, bool isLate) => isLate ? $"{message}; {Hint}" : message ?? "";

    /// <inheritdoc cref="Describe(string?, bool)"/>
    internal static string Describe(SlipwayException error) => Describe(error.Message, error.IsLate);
}

/// <summary>Says in an operator's words what ended a connection: .NET tells it in terms of its own classes and settings.</summary>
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

/// <summary>The kinds of the Kubernetes API's failures that their reason does not tell.</summary>
internal enum ApiFault
{
    /// <summary>The server has got the request, and would refuse it again.</summary>
    Refused,

    /// <summary>An admission webhook does not answer, which may pass.</summary>
    WebhookDown,

    /// <summary>A kubelet has started the command, which has not ended in time.</summary>
    CommandHangs,
}
