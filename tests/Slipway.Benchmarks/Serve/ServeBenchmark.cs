using System.CommandLine;
using Slipway.Benchmarks.Measuring;

namespace Slipway.Benchmarks.Serve;

/// <summary>Cost of the published 'slipway serve' beside an idle cluster, and the time until it reports an edit.</summary>
internal static class ServeBenchmark
{
    /// <summary>The default interval, so that the idle time holds one full check.</summary>
    private static readonly TimeSpan s_idle = TimeSpan.FromMinutes(10);

    public static Command Command()
    {
        var program = new Option<string>("--program")
        {
            Description = "a published slipway; ./test leaves one",
            DefaultValueFactory = _ => "artifacts/release/slipway/slipway",
        };
        var chart = new Option<string?>("--chart") { Description = "Cilium's chart as a file; else the rehearsal's small one" };
        var validators = new Option<int>("--validators") { Description = "workers on which a validator runs" };
        var sizes = Figures.Sizes("5,50");
        var command = new Command("serve", "CPU and memory of 'slipway serve', and how soon it reports an edit")
        {
            program,
            chart,
            validators,
            sizes,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var table = new Table(
                    "nodes",
                    "% of a CPU",
                    "checks",
                    "/ polling",
                    "idle MB",
                    "peak MB",
                    "kubectl s",
                    "talosctl s",
                    "spec s"
                );
                foreach (var nodes in Figures.ParseSizes(parsed.GetValue(sizes)!))
                {
                    await Console.Error.WriteLineAsync($"{nodes} nodes, 12 minutes ...", cancellationToken);
                    await using var cluster = new WatchedCluster(Path.GetFullPath(parsed.GetValue(program)!));
                    await cluster.StartAsync(nodes, parsed.GetValue(validators), parsed.GetValue(chart), cancellationToken);
                    table.Add([$"{nodes}", .. await MeasureAsync(cluster, cancellationToken)]);
                }

                Console.Out.WriteLine(Machine.This());
                table.Write(Console.Out);
            }
        );
        return command;
    }

    /// <summary>The ratio compares with 'slipway status' every 50 seconds, which a user would run from cron instead.</summary>
    private static async Task<string[]> MeasureAsync(WatchedCluster cluster, CancellationToken cancellationToken)
    {
        // Leaves out the first checks, which load the program and open the watches.
        await cluster.WaitForQuietAsync(cancellationToken);
        var first = await cluster.ReadTotalsAsync(cancellationToken);
        var polling = cluster.MeasureStatus().TotalSeconds / 50;
        await cluster.ScrapeUntilAsync(first.Time + s_idle, cancellationToken);
        var last = await cluster.ReadTotalsAsync(cancellationToken);
        var share = (last.Cpu - first.Cpu) / (last.Time - first.Time);

        var delays = new List<string>();
        foreach (
            var (kind, edit) in new (string, Action)[]
            {
                ("edited", cluster.EditObject),
                ("pending", cluster.EditNode),
                ("pending", cluster.EditSpec),
            }
        )
        {
            delays.Add(Figures.Text((await cluster.MeasureEditAsync(kind, edit, cancellationToken)).TotalSeconds, "0.0"));
            await cluster.WaitForQuietAsync(cancellationToken);
        }

        return
        [
            Figures.Text(100 * share, "0.00"),
            Figures.Text(last.Checks - first.Checks, "0"),
            Figures.Text(share / polling, "0.00"),
            Figures.Megabytes(last.Bytes),
            Figures.Megabytes((await cluster.ReadTotalsAsync(cancellationToken)).PeakBytes),
            .. delays,
        ];
    }
}
