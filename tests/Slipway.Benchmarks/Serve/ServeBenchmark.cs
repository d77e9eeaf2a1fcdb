using System.CommandLine;
using Slipway.Benchmarks.Measuring;

namespace Slipway.Benchmarks.Serve;

/// <summary>Cost of the published 'slipway serve' beside an idle cluster, and the time until it reports an edit.</summary>
internal static class ServeBenchmark
{
    public static Command Command()
    {
        var program = new Option<string>("--program")
        {
            Description = "a published slipway; ./test leaves one",
            DefaultValueFactory = _ => "artifacts/published/slipway",
        };
        var chart = new Option<string?>("--chart") { Description = "Cilium's chart as a file; else the rehearsal's small one" };
        var sizes = Figures.Sizes("5,50");
        var command = new Command("serve", "CPU and memory of 'slipway serve', and how soon it reports an edit") { program, chart, sizes };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var table = new Table("nodes", "% of a CPU", "CPU s/check", "CPU s/status", "ratio", "peak MB", "edit seen after s");
                foreach (var nodes in Figures.ParseSizes(parsed.GetValue(sizes)!))
                {
                    await Console.Error.WriteLineAsync($"{nodes} nodes, 6 minutes ...");
                    await using var cluster = new WatchedCluster(Path.GetFullPath(parsed.GetValue(program)!));
                    await cluster.StartAsync(nodes, parsed.GetValue(chart), cancellationToken);
                    table.Add([$"{nodes}", .. await MeasureAsync(cluster, cancellationToken)]);
                }

                Console.Out.WriteLine(Machine.This());
                table.Write(Console.Out);
            }
        );
        return command;
    }

    /// <summary>Leaves out the first check, which loads the program. The edit comes right after a check: the worst time.</summary>
    private static async Task<string[]> MeasureAsync(WatchedCluster cluster, CancellationToken cancellationToken)
    {
        const int Checks = 5;
        var status = 0.0;
        var first = await cluster.WaitForCheckAsync(cancellationToken);
        var last = first;
        for (var check = 0; check < Checks; check++)
        {
            status += cluster.MeasureStatus().TotalSeconds / Checks;
            last = await cluster.WaitForCheckAsync(cancellationToken);
        }

        var seen = await cluster.MeasureEditAsync(cancellationToken);
        var cpu = (last.Cpu - first.Cpu).TotalSeconds;
        return
        [
            Figures.Text(100 * cpu / (last.Time - first.Time).TotalSeconds, "0.00"),
            Figures.Text(cpu / Checks, "0.00"),
            Figures.Text(status, "0.00"),
            Figures.Text(cpu / Checks / status, "0.00"),
            Figures.Megabytes(last.PeakBytes),
            Figures.Text(seen.TotalSeconds, "0"),
        ];
    }
}
