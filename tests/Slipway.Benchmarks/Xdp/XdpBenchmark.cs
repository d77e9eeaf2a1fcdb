using System.CommandLine;
using Slipway.Benchmarks.Measuring;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Xdp;

/// <summary>The filter's programs beside others that do less or the like, on this machine's kernel, in one run.</summary>
internal static class XdpBenchmark
{
    public static Command Command()
    {
        var format = Figures.Format();
        var against = new Option<string>("--against") { Description = "another solana_xdp.bpf.o, to compare with" };
        var harden = new Option<string>("--harden")
        {
            Description = "the value of net.core.bpf_jit_harden during the run; Talos sets 2",
            DefaultValueFactory = _ => JitHardening.TalosDefault,
        }.AcceptOnlyFromAmong("0", "1", "2");
        var command = new Command("xdp", "nanoseconds a packet of the filter, xdp-filter, nft and iptables; as root")
        {
            format,
            against,
            harden,
        };
        command.SetAction(parsed =>
        {
            Root.Require();
            using var hardening = new JitHardening(parsed.GetValue(harden)!);
            var folder = Directory.CreateTempSubdirectory("slipway-xdp-");
            try
            {
                Measure(folder.FullName, parsed.GetValue(format) == "json", parsed.GetValue(against));
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        });
        return command;
    }

    private static void Measure(string folder, bool asJson, string? against)
    {
        using var contenders = new Contenders(folder);
        var built = FilterUnderTest.Build(folder);
        using var filter = new FilterUnderTest(built, Headline.Stakeholders(scattered: false));
        IReadOnlyList<XdpRow> inProgram =
        [
            .. Headline.Measure(contenders, built, scattered: false),
            .. Headline.Measure(contenders, built, scattered: true),
            .. Headline.MeasureSplit(contenders, built),
            .. new InProgram(contenders, filter).Measure(),
        ];
        var compared = against is null ? [] : InProgram.Compare(contenders, built, against);
        if (!asJson)
        {
            // At once, because the rest needs more tools and may fail.
            Console.Out.WriteLine($"{Machine.This()}, bpf_jit_harden={JitHardening.Level}");
            Write("program alone", "/ xdp-filter", inProgram);
            if (against is not null)
            {
                Console.Out.WriteLine();
                Write("beside another build", "/ other", compared);
            }
        }

        var stakeholder = Stopwatches.Together(filter.Frags, Packets.FromStakeholder);
        var stranger = Stopwatches.Together(filter.Frags, Packets.FromStranger);
        var (oneSource, manySources) = new OnTheWire(contenders, filter).Measure();
        if (asJson)
        {
            Figures.WriteJson("xdp", [.. inProgram, .. oneSource, .. manySources, .. compared]);
            return;
        }

        Console.Out.WriteLine();
        Console.Out.WriteLine($"two CPUs on one source: stakeholder {Change(stakeholder)}, stranger over its limit {Change(stranger)}");
        Console.Out.WriteLine();
        Write("frames through veth, one source", "/ ours", oneSource);
        Console.Out.WriteLine();
        Write("frames through veth, 16 M sources", "/ ours", manySources);
    }

    private static void Write(string title, string ratio, IReadOnlyList<XdpRow> rows)
    {
        var table = new Table(title, "ns", "over bare", ratio);
        foreach (var row in rows)
        {
            table.Add(
                row.Name,
                Figures.Text(row.Nanoseconds, "0.0"),
                Figures.Text(row.OverBare, "+0.0;-0.0;0"),
                row.Ratio is { } value ? Figures.Text(value, "0.00") : ""
            );
        }

        table.Write(Console.Out);
    }

    private static string Change((double Alone, double Together) found) =>
        Figures.Text(100 * (found.Together / found.Alone - 1), "+0;-0;0") + " %";
}
