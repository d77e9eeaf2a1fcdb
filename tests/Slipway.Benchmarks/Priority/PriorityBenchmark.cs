using System.CommandLine;
using Slipway.Benchmarks.Agent;
using Slipway.Benchmarks.Measuring;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;
using Slipway.Testing.Simulation;

namespace Slipway.Benchmarks.Priority;

/// <summary>
/// Measures the filter's policy: whose packets a node of limited capacity loses in a flood. <see cref="XdpBenchmark"/> measures the CPU
/// cost.
/// </summary>
internal sealed class PriorityBenchmark(Func<ProtectedNode> createNode, string senders, int capacity, bool hasQueue)
{
    private const int MainnetSeconds = 30;

    public static Command Command()
    {
        var agent = AgentBenchmark.CreateAgentOption();
        var program = AgentBenchmark.CreateObjectOption();
        var capacity = CreateOption("--capacity", "packets per second that the node can handle", 125_000);
        var rate = CreateOption("--rate", "packets per second that arrive during a flood", 250_000);
        var start = CreateOption("--start", "seconds in which the agent's feedback settles", 8.0);
        var seconds = CreateOption("--seconds", "seconds that are measured after that", 4.0);
        var pulse = CreateOption("--pulse", "flood in pulses of so many seconds", (double?)null);
        var pause = CreateOption("--pause", "seconds between two pulses", 3.0);
        var queue = CreateOption("--queue", "the node reads all packets into a queue of its own", false);
        var filters = CreateOption<Protection[]>("--filter", "the filter; may be repeated", [Protection.Guard]);
        var ports = CreateOption<Target[]>("--port", "the flooded port; may be repeated", [Target.Gossip, Target.Shreds, Target.Unlearned]);
        var floodKeys = FloodKind.All.Select(flood => flood.Key).ToArray();
        var floods = CreateOption("--flood", "only this flood, or none; may be repeated", floodKeys)
            .AcceptOnlyFromAmong([.. floodKeys, FloodKind.None.Key]);
        var command = new Command("priority", "packet loss of honest senders in a flood, with the published agent; as root")
        {
            agent,
            program,
            capacity,
            rate,
            start,
            seconds,
            pulse,
            pause,
            queue,
            filters,
            ports,
            floods,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var load = new FloodLoad(parsed.GetValue(rate), parsed.GetValue(start), parsed.GetValue(seconds));
                ThrowIfInvalid(parsed.GetValue(capacity), load);
                Root.Require();
                var config = await InitialAgentConfig.RenderAsync(options: "", cancellationToken);
                using var work = new TemporaryFolder();
                var benchmark = new PriorityBenchmark(
                    () => new(Path.GetFullPath(parsed.GetValue(agent)!), Path.GetFullPath(parsed.GetValue(program)!), config.Json),
                    Tool.CompileBpf("tests/Slipway.Benchmarks/Priority/priority.bpf.c", work.Path),
                    parsed.GetValue(capacity),
                    parsed.GetValue(queue)
                );
                var chosen =
                    from port in parsed.GetValue(ports)!
                    from flood in FloodKind.All
                    where parsed.GetValue(floods)!.Contains(flood.Key) && (flood.Ports == 1 || port == Target.Unlearned)
                    select flood with
                    {
                        Target = port,
                    };
                var table = parsed.GetValue(floods)!.Contains(FloodKind.None.Key)
                    ? benchmark.MeasureWithoutFlood(parsed.GetValue(filters)!)
                    : benchmark.MeasureFloods(chosen, parsed.GetValue(filters)!, Play);
                Console.Out.WriteLine(Machine.This());
                Console.Out.WriteLine($"Packet loss in percent, on a node that handles {parsed.GetValue(capacity)} packets per second.");
                table.Write(Console.Out);

                void Play(FloodRun run)
                {
                    if (parsed.GetValue(pulse) is { } length)
                    {
                        run.RunPulses(load.Rate, length, parsed.GetValue(pause));
                    }
                    else
                    {
                        run.RunSteadily(load);
                    }
                }
            }
        );
        return command;
    }

    private static Option<T> CreateOption<T>(string name, string description, T defaultValue) =>
        new(name) { Description = description, DefaultValueFactory = _ => defaultValue };

    private static string FormatPercent(double? loss) => loss is { } share ? Figures.Text(100 * share, "0.0") : "";

    private static void ThrowIfInvalid(int capacity, FloodLoad load)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(capacity, "--capacity");
        ArgumentOutOfRangeException.ThrowIfLessThan(load.Rate, HonestSenders.PerSecond, "--rate");
        ArgumentOutOfRangeException.ThrowIfLessThan(load.SettleSeconds, FloodLoad.FirstSeconds, "--start");
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(load.MeasuredSeconds, "--seconds");
    }

    private Table MeasureFloods(IEnumerable<FloodKind> floods, Protection[] protections, Action<FloodRun> play)
    {
        var table = new Table("flood", "port", "filter", "staked, at first", "staked", "fast", "spoofed", "unknown", "flood");
        foreach (var (flood, protection) in floods.SelectMany(_ => protections, (flood, protection) => (flood, protection)))
        {
            Measure(flood, protection, capacity, (_, run) =>
            {
                play(run);
                var losses = Enum.GetValues<Sender>().Select(sender => run.GetLoss(Phase.Settled, sender));
                table.Add([
                    flood.Key,
                    $"{flood.Target}",
                    $"{protection}",
                    .. losses.Prepend(run.GetLoss(Phase.FirstSeconds, Sender.ByStake)).Select(FormatPercent),
                ]);
            });
        }

        return table;
    }

    private Table MeasureWithoutFlood(Protection[] protections)
    {
        var seconds = Enumerable.Range(0, MainnetSeconds).ToList();
        var spikes = seconds.Select(second => second % 10 == 8 ? HonestSenders.MainnetSpikePerSecond : HonestSenders.MainnetPerSecond);
        var table = new Table("traffic", "filter", "dropped by the filter", "lost in all");
        foreach (var protection in protections)
        {
            Add("spikes overload the node", protection, capacity, spikes);
            Add("3 times mainnet; the node keeps up", protection, int.MaxValue, seconds.Select(_ => 3 * HonestSenders.MainnetPerSecond));
        }

        return table;

        void Add(string name, Protection protection, int handled, IEnumerable<int> rates) =>
            Measure(FloodKind.None, protection, handled, (node, run) =>
            {
                run.RunMainnet(rates);
                table.Add(name, $"{protection}", $"{node.CountDropped()}", FormatPercent(run.GetLoss(Phase.Settled, Sender.ByStake)));
            });
    }

    /// <summary>Starts a new node for one run.</summary>
    private void Measure(FloodKind flood, Protection protection, int handled, Action<ProtectedNode, FloodRun> measure)
    {
        using var programs = new BpfObject(senders);
        using var node = createNode();
        node.Start(protection, programs);
        using var socket = new ValidatorSocket(node.Wire.Node, (ushort)flood.Target);
        using var run = new FloodRun(node.Wire, programs, flood, new Client(socket, handled, hasQueue));
        measure(node, run);
    }
}
