using Slipway.Core.Failures;

namespace Slipway.Core.Running;

/// <summary>Retries a request that must not take effect twice: after a lost answer, the node is asked whether it arrived.</summary>
internal static class Resend
{
    /// <summary>A connection that breaks this often is not going to carry the request.</summary>
    public const int Attempts = 3;

    /// <param name="hasArrived">Checks on the node, after each lost attempt but the last.</param>
    /// <param name="giveUp">Gives the run's failure from that of the last attempt.</param>
    /// <param name="alsoLost">One more reason that counts as a lost connection.</param>
    /// <returns>True when the request arrived but its answer was lost; false when the node answered.</returns>
    public static async Task<bool> UntilArrivedAsync(
        Func<Task> send,
        Func<SlipwayException, Task<bool>> hasArrived,
        Func<SlipwayException, SlipwayException> giveUp,
        FailureReason? alsoLost = null
    )
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await send();
                return false;
            }
            catch (SlipwayException error)
                when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut || error.Reason == alsoLost)
            {
                if (attempt == Attempts)
                {
                    throw giveUp(error);
                }

                if (await hasArrived(error))
                {
                    return true;
                }
            }
        }
    }
}
