using System.Diagnostics;
using System.Net.Sockets;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

/// <summary>Runs and times one network request.</summary>
internal static class TimedRequest
{
    /// <param name="ask">Sends the request and returns when the peer responds.</param>
    /// <exception cref="SocketException">The local machine refused to send the request.</exception>
    public static AnswerReport Time(Func<AnswerReport> ask)
    {
        var began = Stopwatch.GetTimestamp();
        AnswerReport answer;
        try
        {
            answer = ask();
        }
        catch (SocketException error) when (Sockets.Outcome(error) is { } outcome)
        {
            answer = new AnswerReport(outcome, 0) { Detail = error.Message };
        }

        return answer with
        {
            Milliseconds = Math.Round(Stopwatch.GetElapsedTime(began).TotalMilliseconds, 3),
        };
    }
}
