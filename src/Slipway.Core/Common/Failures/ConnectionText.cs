namespace Slipway.Core.Failures;

/// <summary>Says in an operator's words what ended a connection: .NET tells it in terms of its own classes and settings.</summary>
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
                "the connection was closed before the answer was complete",
            HttpIOException { HttpRequestError: HttpRequestError.InvalidResponse } => "the answer is not HTTP",
            _ => error.Message,
        };
    }
}
