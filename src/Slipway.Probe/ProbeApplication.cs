using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Slipway.Core.Probes.Reports;
using Slipway.Probe.Commands;

namespace Slipway.Probe;

/// <summary>Runs one command within its time limit and prints one JSON object.</summary>
internal static class ProbeApplication
{
    private const int Output = 1;
    private const int Errors = 2;

    private const int Measured = 0;
    private const int NotAnswered = 1;
    private const int BadArguments = 2;
    private const int NotMeasured = 3;

    private const string Usage = """
        slipway-probe COMMAND [--option value ...]: small network measurements, each one bounded. Prints one JSON object.

          serve                     answers the commands below, and reports at its end or at SIGTERM: --port 8001 --seconds 30
          connect ADDRESS:PORT      opens a TCP connection: --timeout 3000 (ms); with --wait it tries again for so long
          syn ADDRESS:PORT          sends a TCP SYN from a raw socket, and expects a SYN-ACK; with --wait it retries for that long
          health ADDRESS:PORT       asks a validator's RPC for its health once, and reads the answer: --timeout 3000
          resolve NAME              asks a DNS server for addresses: --server ADDRESS --timeout 3000
          datagram ADDRESS          sends one packet that must not be split: --size 1500 --port 0 (0: ICMP echo) --timeout 1000
          rate ADDRESS:PORT         sends UDP packets to 'serve': --size 1232 --packets 100000 --rate 0 (a second; 0: no limit) --seconds 5
          latency ADDRESS:PORT      opens TCP connections to 'serve', one echo each: --count 1500 --seconds 20
          throughput ADDRESS:PORT   sends TCP streams to 'serve': --streams 4 --seconds 5
          rpc ADDRESS:PORT          asks a validator's RPC for its health, each time by a new connection: --count 1500 --seconds 20
          knock ADDRESS:PORT        begins TCP connections and completes none: --rate 400 (a second) --seconds 5
          send ADDRESS:PORT         sends UDP packets of one byte, and expects no answer: --rate 1000 (a second) --seconds 5
          overflow                  loses 1,500 datagrams at a socket of its own, on a free port: --first-port 0 --last-port 0
          bpf                       measures the run time of the node's BPF programs: --seconds 5
          nftables                  lists the nftables tables that have a NAT chain

        --key NUMBER must be the same on both sides: 'serve' ignores everybody else. --wait SECONDS waits until 'serve' answers.
        Exit codes: 0 answered or measured, 1 not answered, 2 bad arguments, 3 could not measure.

        """;

    public static int Run(IReadOnlyList<string> args)
    {
        if (args is [] or ["--help" or "-h"])
        {
            Libc.Print(Output, Encoding.UTF8.GetBytes(Usage));
            return args.Count == 0 ? BadArguments : Measured;
        }

        ProbeReport report;
        try
        {
            report = Run(new ProbeArguments(args));
        }
        catch (ArgumentException error)
        {
            Libc.Print(Errors, Encoding.UTF8.GetBytes($"slipway-probe: {error.Message}\n"));
            return BadArguments;
        }
        catch (Exception error) when (error is SocketException or IOException or UnauthorizedAccessException or InvalidDataException)
        {
            report = new ProbeReport { Command = args[0], Problem = error.Message };
        }

        Libc.Print(Output, [.. JsonSerializer.SerializeToUtf8Bytes(report, ProbeJson.Default.ProbeReport), (byte)'\n']);
        return report.Problem is not null ? NotMeasured
            : report.Answer is { Outcome: not ProbeOutcome.Answered } ? NotAnswered
            : Measured;
    }

    private static ProbeReport Run(ProbeArguments args) =>
        args.Command switch
        {
            "serve" => ServeCommand.Run(args),
            "connect" => ConnectCommand.Run(args),
            "syn" => SynCommand.Run(args),
            "health" => HealthCommand.Run(args),
            "resolve" => ResolveCommand.Run(args),
            "datagram" => DatagramCommand.Run(args),
            "rate" => RateCommand.Run(args),
            "latency" => LatencyCommand.RunEcho(args),
            "rpc" => LatencyCommand.RunRpc(args),
            "knock" => GuardCommands.Knock(args),
            "send" => GuardCommands.Send(args),
            "overflow" => GuardCommands.Overflow(args),
            "bpf" => BpfCommand.Run(args),
            "nftables" => NftablesCommand.Run(args),
            "throughput" => ThroughputCommand.Run(args),
            _ => throw new ArgumentException($"unknown command '{args.Command}'; see slipway-probe --help"),
        };
}
