using System.Diagnostics;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Wire;

namespace Slipway.Probe.Commands;

internal static class ConnectCommand
{
    public static ProbeReport Run(ProbeArguments args)
    {
        var target = args.EndPoint;
        var timeout = args.Number("--timeout", 3000, 1, 30_000);
        var wait = args.Number("--wait", 0, 0, 60);
        args.End(timeout / 1000 + wait);
        for (var began = Stopwatch.GetTimestamp(); ; Thread.Sleep(50))
        {
            var answer = TimedRequest.Time(() =>
            {
                using var socket = Sockets.Tcp(target, timeout);
                socket.Connect(target);
                return new AnswerReport(ProbeOutcome.Answered, 0);
            });
            if (answer.Outcome == ProbeOutcome.Answered || Stopwatch.GetElapsedTime(began).TotalSeconds >= wait)
            {
                return new ProbeReport { Command = args.Command, Answer = answer };
            }
        }
    }
}
