using System.CommandLine;
using Slipway.Benchmarks.Measuring;
using Slipway.Benchmarks.Xdp;
using Slipway.Kernel.Tests.Machine;

namespace Slipway.Benchmarks.Priority;

/// <summary>Measures what honest senders lose in a flood of one queue, and how long their packets wait.</summary>
internal static class PriorityBenchmark
{
    private const int CalmPerSecond = 50_000;

    /// <summary>The flood is this many times what the unprotected node takes, which then loses half.</summary>
    private const double Overload = 2;

    /// <summary>A flood that the node bears is this share of what it takes.</summary>
    private const double Bearable = 0.6;

    /// <summary>The ring's CPU also makes the packets. Near all that it can make, any filter's loss is that of the benchmark.</summary>
    private const double ShareOfIdeal = 2.0 / 3;

    private static readonly (Protection Protection, string Name)[] s_rows =
    [
        (Protection.None, "no filter"),
        (Protection.Nft, "nft, limit per source"),
        (Protection.Guard, "guard"),
        (Protection.Ideal, "ideal filter"),
        (Protection.Enforce, "enforce"),
        (Protection.Quarantine, "guard with quarantine"),
    ];

    private static readonly (Protection Protection, string Name)[] s_bearableRows =
    [
        (Protection.None, "no filter"),
        (Protection.Guard, "guard"),
    ];

    public static Command Command()
    {
        var ring = new Option<int>("--ring") { Description = "packets that the queue's ring holds", DefaultValueFactory = _ => 4096 };
        var rounds = new Option<int>("--rounds") { Description = "for each row", DefaultValueFactory = _ => 3 };
        var start = new Option<double>("--start")
        {
            Description = "seconds of each round that do not count",
            DefaultValueFactory = _ => 2.5,
        };
        var seconds = new Option<double>("--seconds") { Description = "of each round that count", DefaultValueFactory = _ => 1.5 };
        var floods = new Option<string[]>("--flood") { Description = "only this flood; may be repeated" };
        floods.AcceptOnlyFromAmong([.. FloodKind.All.Select(flood => flood.Key)]);
        var command = new Command("priority", "loss and delay of staked and unstaked senders in a flood; as root")
        {
            ring,
            rounds,
            start,
            seconds,
            floods,
        };
        command.SetAction(parsed =>
            Run(
                new(parsed.GetValue(ring), parsed.GetValue(start), parsed.GetValue(seconds)),
                parsed.GetValue(rounds),
                parsed.GetValue(floods) ?? []
            )
        );
        return command;
    }

    private static void Run(Round round, int rounds, string[] floods)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(round.Ring, 2 * PacketGenerator.Batch);
        ArgumentOutOfRangeException.ThrowIfLessThan(rounds, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(round.Uncounted);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(round.Counted);
        Root.Require();
        Console.Out.WriteLine($"{Machine.This()}; a ring of {round.Ring} packets");
        var work = Directory.CreateTempSubdirectory("slipway-priority-");
        try
        {
            var (filter, senders) = (FilterUnderTest.Build(work.FullName), Tool.CompileBpf("Priority/priority.bpf.c", work.FullName));
            foreach (var flood in FloodKind.All.Where(flood => floods.Length == 0 || floods.Contains(flood.Key)))
            {
                using var programs = new BpfObject(senders);
                using var node = new ProtectedNode(filter, programs, flood);
                using var queue = new FloodedQueue(node.Wire, programs, flood);
                Measure(flood.Name, node, queue, round, rounds);
            }
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private static void Measure(string flood, ProtectedNode node, FloodedQueue queue, Round round, int rounds)
    {
        var brief = round with { Uncounted = 0, Counted = 0.5 };
        // The filter has heard the stranger before the flood. A newcomer would share the fate of forged sources.
        node.Flood(Protection.Enforce, queue, HonestSenders.PerSecond, brief, new Tallies());
        var unprotected = FindCapacity(Protection.None, trials: 9);
        Compare(s_rows, Math.Min(Overload * unprotected, ShareOfIdeal * FindCapacity(Protection.Ideal, trials: 5)));
        Compare(s_bearableRows, Bearable * unprotected);

        void Compare((Protection Protection, string Name)[] rows, double strength)
        {
            var (perSecond, tallies) = ((int)strength / 1000 * 1000, rows.Select(_ => new Tallies()).ToList());
            foreach (var (row, of) in Enumerable.Repeat(rows.Zip(tallies), rounds).SelectMany(turn => turn))
            {
                node.Flood(row.Protection, queue, perSecond, round, of);
            }

            Write($"{flood}, {Figures.Text(perSecond, "N0")}/s", rows.Select(row => row.Name).Zip(tallies));
        }

        // Raises the flood until it settles. These rounds also fill the table of connections, which costs more when full.
        double FindCapacity(Protection protection, int trials)
        {
            List<int> strengths = [10 * CalmPerSecond];
            while (strengths.Count <= trials)
            {
                var tallies = new Tallies();
                node.Flood(protection, queue, strengths[^1], brief, tallies);
                strengths.Add(Math.Max(CalmPerSecond, (int)(Overload * strengths[^1] * (1 - tallies[Sender.Fast].Loss)) / 1000 * 1000));
            }

            return strengths.TakeLast(3).Max() / Overload;
        }
    }

    private static void Write(string heading, IEnumerable<(string Name, Tallies Of)> rows)
    {
        var table = new Table(heading, "by stake: lost %", "median round", "P99 ms", "fast", "owners", "stranger", "flood");
        foreach (var (name, of) in rows)
        {
            var byStake = of[Sender.ByStake];
            var others = Enum.GetValues<Sender>().Skip(1).Select(sender => Percent(of[sender].Loss));
            table.Add([name, Percent(byStake.Loss), Percent(byStake.MedianLoss), Figures.Text(byStake.P99Milliseconds, "0.00"), .. others]);
        }

        Console.Out.WriteLine();
        table.Write(Console.Out);

        static string Percent(double loss) => double.IsNaN(loss) ? "" : Figures.Text(100 * loss, "0.00");
    }
}
