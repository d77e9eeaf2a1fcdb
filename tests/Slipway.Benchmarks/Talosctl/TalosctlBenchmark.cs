using System.CommandLine;
using Slipway.Benchmarks.Connections;
using Slipway.Benchmarks.Measuring;

namespace Slipway.Benchmarks.Talosctl;

/// <summary>The published slipway beside talosctl, on the same work. They take turns, so a busy machine slows both alike.</summary>
internal static class TalosctlBenchmark
{
    public static Command Command()
    {
        var program = new Option<string>("--program")
        {
            Description = "a published slipway; ./test leaves one",
            DefaultValueFactory = _ => "artifacts/release/slipway/slipway",
        };
        var talosctl = new Option<string>("--talosctl")
        {
            Description = "the talosctl to compare with; ./test leaves one",
            DefaultValueFactory = _ => ".tools/bin/talosctl",
        };
        var rounds = new Option<int>("--rounds") { Description = "runs of each command", DefaultValueFactory = _ => 41 };
        var only = new Option<string>("--only") { Description = "only the rows that begin so", DefaultValueFactory = _ => "" };
        var (sizes, format) = (Figures.Sizes("5,50"), Figures.Format());
        var command = new Command("talosctl", "time and memory of everyday commands, beside talosctl's")
        {
            program,
            talosctl,
            rounds,
            only,
            sizes,
            format,
        };
        command.SetAction(
            async (parsed, cancellationToken) =>
            {
                var rows = new List<TalosctlRow>();
                foreach (var (index, nodes) in Figures.ParseSizes(parsed.GetValue(sizes)!).Index())
                {
                    using var bench = new Workbench(
                        Path.GetFullPath(parsed.GetValue(program)!),
                        Path.GetFullPath(parsed.GetValue(talosctl)!)
                    );
                    await using var standing = Child.Start(StandingNodes.Name, bench.Folder, $"{nodes}");
                    await standing.AnswerAsync<int>(cancellationToken);
                    Errand[] errands = index == 0 ? [.. bench.Offline(nodes), .. bench.Online()] : [.. bench.Online()];
                    foreach (
                        var errand in errands.Where(errand => errand.Name.StartsWith(parsed.GetValue(only)!, StringComparison.Ordinal))
                    )
                    {
                        await Console.Error.WriteLineAsync($"{errand.Name} ...", cancellationToken);
                        rows.Add(bench.Compare(errand, parsed.GetValue(rounds)));
                    }
                }

                if (parsed.GetValue(format) == "json")
                {
                    Figures.WriteJson("talosctl", rows);
                }
                else
                {
                    Write(rows, Console.Out);
                }
            }
        );
        return command;
    }

    private static void Write(List<TalosctlRow> rows, TextWriter output)
    {
        output.WriteLine(Machine.This());
        var table = new Table("command", "wall ms", "talosctl", "ratio", "CPU ms", "talosctl", "ratio", "peak MB", "talosctl", "ratio");
        foreach (var (name, ours, theirs) in rows)
        {
            table.Add([
                name,
                .. Cells(ours.WallMilliseconds, theirs.WallMilliseconds),
                .. Cells(ours.CpuMilliseconds, theirs.CpuMilliseconds),
                .. Cells(ours.PeakMegabytes, theirs.PeakMegabytes),
            ]);
        }

        table.Write(output);

        static string[] Cells(double ours, double theirs) =>
            [Figures.Text(ours, "0"), Figures.Text(theirs, "0"), Figures.Text(ours / theirs, "0.00")];
    }
}

internal sealed record TalosctlRow(string Command, RunCost Slipway, RunCost Talosctl);
