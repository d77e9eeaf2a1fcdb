using System.Diagnostics;
using System.Runtime.InteropServices;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Serving;

namespace Slipway.Probe.Commands;

/// <summary>
/// The server for the 'datagram', 'rate', 'latency' and 'throughput' commands. Listens on one port for both UDP and TCP, and responds only
/// to clients that send the shared key.
/// </summary>
internal static class ServeCommand
{
    public static ProbeReport Run(ProbeArguments args)
    {
        var port = args.Number("--port", 8001, 1, 65_535);
        var seconds = args.Number("--seconds", 30, 1, 600);
        var key = args.Key;
        args.End(seconds, hasTarget: false);
        using var stop = new CancellationTokenSource();
        using var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, context =>
        {
            context.Cancel = true;
            stop.Cancel();
        });
        using var datagrams = new DatagramServer(port, key);
        using var connections = new ConnectionServer(port, key);
        connections.Start();
        var began = Stopwatch.GetTimestamp();
        datagrams.Run(TimeSpan.FromSeconds(seconds), stop.Token);
        return new ProbeReport
        {
            Command = args.Command,
            RealTime = connections.RealTime,
            Served = new ServeReport(
                port,
                datagrams.Packets,
                datagrams.Bytes,
                datagrams.Echoed,
                connections.Count,
                Math.Round(Stopwatch.GetElapsedTime(began).TotalSeconds, 3)
            ),
        };
    }
}
