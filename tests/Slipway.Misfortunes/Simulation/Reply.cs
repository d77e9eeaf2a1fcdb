using Slipway.Core.Failures;

namespace Slipway.Misfortunes.Simulation;

internal static class Reply
{
    /// <summary>As from a real connection, a failure comes in the task and not from the call.</summary>
    public static Task<T> WithAsync<T>(Func<T> answer, CancellationToken killed, CancellationToken cancellationToken)
    {
        if (killed.IsCancellationRequested || cancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled<T>(killed.IsCancellationRequested ? killed : cancellationToken);
        }

        try
        {
            return Task.FromResult(answer());
        }
        catch (SlipwayException error)
        {
            return Task.FromException<T>(error);
        }
    }
}
