using System.CommandLine;
using Slipway.Benchmarks.Agent;
using Slipway.Benchmarks.Measuring;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

/// <summary>
/// Measures the filter's policy: whose packets a node of limited capacity loses in a flood. <see cref="XdpBenchmark"/> measures the CPU
/// cost.
/// </summary>
internal sealed class PriorityBenchmark(string agentPath, string objectPath, FloodLoad load)
{
    public static Command Command()
    {
        var agent = AgentBenchmark.CreateAgentOption();
        var program = AgentBenchmark.CreateObjectOption();
        var capacity = CreateOption("--capacity", "packets per second that the node can handle", 125_000);
        var rate = CreateOption("--rate", "packets per second that arrive during a flood", 250_000);
        var start = CreateOption("--start", "seconds in which the agent's feedback settles", 20.0);
        var seconds = CreateOption("--seconds", "seconds that are measured after that", 10.0);
        var filters = CreateOption("--filter", "only this filter; may be repeated", Enum.GetValues<Protection>());
        var floodKeys = FloodKind.All.Select(flood => flood.Key).ToArray();
        var floods = CreateOption("--flood", "only this flood; may be repeated", floodKeys).AcceptOnlyFromAmong(floodKeys);
        var command = new Command("priority", "packet loss of honest senders in a flood, with the published agent; as root")
        {
            agent,
            program,
            capacity,
            rate,
            start,
            seconds,
            filters,
            floods,
        };
        command.SetAction(parsed =>
        {
            var load = new FloodLoad(parsed.GetValue(capacity), parsed.GetValue(rate), parsed.GetValue(start), parsed.GetValue(seconds));
            var benchmark = new PriorityBenchmark(
                Path.GetFullPath(parsed.GetValue(agent)!),
                Path.GetFullPath(parsed.GetValue(program)!),
                load
            );
            benchmark.Run(FloodKind.All.Where(flood => parsed.GetValue(floods)!.Contains(flood.Key)), parsed.GetValue(filters)!);
        });
        return command;
    }

    private static Option<T> CreateOption<T>(string name, string description, T defaultValue) =>
        new(name) { Description = description, DefaultValueFactory = _ => defaultValue };

    private static string FormatPercent(double? loss) => loss is { } share ? Figures.Text(100 * share, "0.0") : "";

    private void Run(IEnumerable<FloodKind> floods, Protection[] protections)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(load.Capacity, "--capacity");
        ArgumentOutOfRangeException.ThrowIfLessThan(load.Rate, HonestSenders.PerSecond, "--rate");
        ArgumentOutOfRangeException.ThrowIfLessThan(load.SettleSeconds, FloodLoad.FirstSeconds, "--start");
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(load.MeasuredSeconds, "--seconds");
        Root.Require();
        Console.Out.WriteLine(Machine.This());
        Console.Out.WriteLine($"Packet loss in percent, when {load.Rate} packets per second arrive and the node handles {load.Capacity}.");
        Console.Out.WriteLine("This measures the filter's policy. The benchmark 'xdp' measures its CPU cost.");
        var work = Directory.CreateTempSubdirectory("slipway-priority-");
        try
        {
            var senders = Tool.CompileBpf("tests/Slipway.Benchmarks/Priority/priority.bpf.c", work.FullName);
            foreach (var flood in floods)
            {
                var table = flood.IsNone ? MeasureWithoutFlood(senders, flood, protections) : MeasureFlood(senders, flood, protections);
                Console.Out.WriteLine();
                table.Write(Console.Out);
            }
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private Table MeasureFlood(string senders, FloodKind flood, Protection[] protections)
    {
        var table = new Table(flood.Name, $"staked, first {FloodLoad.FirstSeconds} s", "staked", "fast", "spoofed", "unknown", "flood");
        foreach (var protection in protections)
        {
            table.Add([protection.ToString(), .. Measure(senders, flood, protection).Select(FormatPercent)]);
        }

        return table;
    }

    /// <summary>The stake list is missing at first. It then lists the node and omits the node in turn.</summary>
    private Table MeasureWithoutFlood(string senders, FloodKind none, Protection[] protections)
    {
        const int secondsPerList = 7;
        var table = new Table(none.Name, "dropped by the filter", "lost in all");
        foreach (var protection in protections.Intersect([Protection.Guard, Protection.Enforce, Protection.NoStake]))
        {
            using var programs = new BpfObject(senders);
            using var node = new ProtectedNode(agentPath, objectPath, none);
            node.Start(protection, programs);
            using var run = new FloodRun(node.Wire, programs, none, load);
            run.RunFirstMinute(second =>
            {
                if (second > 0 && second % secondsPerList == 0)
                {
                    node.WriteStakeList(listsNode: second / secondsPerList % 2 == 1);
                }
            });
            table.Add([
                protection.ToString(),
                Figures.Text(100 * node.MeasureDropped(), "0.000"),
                FormatPercent(run.GetLoss(Phase.Settled, Sender.ByStake)),
            ]);
        }

        return table;
    }

    /// <summary>Floods a new node, and returns the losses in the order of the table's columns.</summary>
    private double?[] Measure(string senders, FloodKind flood, Protection protection)
    {
        using var programs = new BpfObject(senders);
        using var node = new ProtectedNode(agentPath, objectPath, flood);
        node.Start(protection, programs);
        var hasFeedback = protection is not (Protection.None or Protection.Nft or Protection.Ideal);
        using var run = new FloodRun(node.Wire, programs, flood, hasFeedback ? load : load with { SettleSeconds = FloodLoad.FirstSeconds });
        run.Run();
        return
        [
            run.GetLoss(Phase.FirstSeconds, Sender.ByStake),
            .. Enum.GetValues<Sender>().Select(sender => run.GetLoss(Phase.Settled, sender)),
        ];
    }
}
