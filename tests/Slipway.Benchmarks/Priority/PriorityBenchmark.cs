using System.CommandLine;
using Slipway.Benchmarks.Measuring;
using Slipway.Benchmarks.Xdp;
using Slipway.Kernel.Tests.Machine;

namespace Slipway.Benchmarks.Priority;

/// <summary>Measures what a staked and an unstaked sender lose in a flood of one queue, and how long their packets wait.</summary>
internal static class PriorityBenchmark
{
    private const int CalmPerSecond = 50_000;

    /// <summary>The flood is this many times what the unprotected node takes, which then loses half.</summary>
    private const double Overload = 2;

    /// <summary>The ring's CPU also makes the packets. Near all that it can make, any filter's loss is that of the benchmark.</summary>
    private const double ShareOfIdeal = 2.0 / 3;

    private static readonly (Protection Protection, string Name)[] s_rows =
    [
        (Protection.None, "no filter"),
        (Protection.Nft, "nft, limit per source"),
        (Protection.Filter, "ours"),
        // Between our two rows, so that each begins with rested buckets.
        (Protection.Ideal, "ideal filter"),
        (Protection.Quarantine, "ours with quarantine"),
    ];

    public static Command Command()
    {
        var ring = new Option<int>("--ring") { Description = "packets that the queue's ring holds", DefaultValueFactory = _ => 4096 };
        var rounds = new Option<int>("--rounds") { Description = "of half a second, for each row", DefaultValueFactory = _ => 8 };
        var lasting = new Option<bool>("--lasting") { Description = "leave out the start of the flood in each round" };
        var floods = new Option<string[]>("--flood") { Description = "only this flood; may be repeated" };
        floods.AcceptOnlyFromAmong([.. FloodKind.All.Select(flood => flood.Key)]);
        var command = new Command("priority", "loss and delay of staked and unstaked senders in a flood; as root")
        {
            ring,
            rounds,
            lasting,
            floods,
        };
        command.SetAction(parsed =>
            Run(parsed.GetValue(ring), parsed.GetValue(rounds), parsed.GetValue(lasting), parsed.GetValue(floods) ?? [])
        );
        return command;
    }

    private static void Run(int ring, int rounds, bool isLasting, string[] floods)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(ring, 2 * PacketGenerator.Batch);
        ArgumentOutOfRangeException.ThrowIfLessThan(rounds, 1);
        Root.Require();
        Console.Out.WriteLine($"{Machine.This()}; a ring of {ring} packets");
        var work = Directory.CreateTempSubdirectory("slipway-priority-");
        try
        {
            var (filter, senders) = (FilterUnderTest.Build(work.FullName), Tool.CompileBpf("Priority/priority.bpf.c", work.FullName));
            foreach (var flood in FloodKind.All.Where(flood => floods.Length == 0 || floods.Contains(flood.Key)))
            {
                using var programs = new BpfObject(senders);
                using var node = new ProtectedNode(filter, programs, flood);
                using var queue = new FloodedQueue(node.Wire, programs, flood);
                Console.Out.WriteLine();
                Measure(flood.Name, node, queue, ring, rounds, isLasting).Write(Console.Out);
            }
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private static Table Measure(string flood, ProtectedNode node, FloodedQueue queue, int ring, int rounds, bool isLasting)
    {
        // The filter has heard the unstaked sender before the flood. A newcomer would share the fate of forged sources.
        node.Protect(Protection.Filter);
        queue.Flood(CalmPerSecond, ring, new Tallies());
        node.Protect(Protection.None);
        var unprotected = FindCapacity(queue, ring, rounds: 9);
        node.Protect(Protection.Ideal);
        var perSecond = (int)Math.Min(Overload * unprotected, ShareOfIdeal * FindCapacity(queue, ring, rounds: 5)) / 1000 * 1000;
        var rows = s_rows.Select(row => (row.Protection, row.Name, Tallies: new Tallies())).ToList();
        for (var round = 0; round < rounds; round++)
        {
            foreach (var (protection, _, tallies) in rows)
            {
                node.Protect(protection);
                queue.Flood(perSecond, ring, tallies, isLasting);
            }
        }

        var heading = $"{flood}, {Figures.Text(perSecond, "N0")}/s";
        var table = new Table(heading, "staked: lost %", "P99 ms", "clean rounds", "unstaked: lost %", "P99 ms", "flood: lost %");
        foreach (var (_, name, of) in rows)
        {
            var clean = $"{of.Staked.CleanRounds} of {rounds}";
            table.Add(name, Loss(of.Staked), Delay(of.Staked), clean, Loss(of.Unstaked), Delay(of.Unstaked), Loss(of.Flood));
        }

        return table;

        static string Loss(Tally tally) => Figures.Text(100 * tally.Loss, "0.00");
        static string Delay(Tally tally) => Figures.Text(tally.P99Milliseconds, "0.00");
    }

    /// <summary>Raises the flood until it settles. These rounds also fill the table of connections, which costs more when full.</summary>
    private static double FindCapacity(FloodedQueue queue, int ring, int rounds)
    {
        List<int> strengths = [10 * CalmPerSecond];
        while (strengths.Count <= rounds)
        {
            var tallies = new Tallies();
            queue.Flood(strengths[^1], ring, tallies);
            strengths.Add(Math.Max(CalmPerSecond, (int)(Overload * strengths[^1] * (1 - tallies.Staked.Loss)) / 1000 * 1000));
        }

        return strengths.TakeLast(3).Max() / Overload;
    }
}
