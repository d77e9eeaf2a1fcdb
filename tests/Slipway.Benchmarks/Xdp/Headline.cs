using System.Net;

namespace Slipway.Benchmarks.Xdp;

/// <summary>3,000 stakeholders in turn. Each load of the filter draws another hash, so the figure is the median of five loads.</summary>
internal static class Headline
{
    public const int Loads = 5;

    /// <param name="scattered">The stakeholders' addresses are spread like random ones; otherwise they follow each other.</param>
    public static IReadOnlyList<XdpRow> Measure(Contenders contenders, string filterObject, bool scattered)
    {
        var filters = Enumerable.Range(0, Loads).Select(_ => new FilterUnderTest(filterObject, Stakeholders(scattered))).ToList();
        try
        {
            var found = Stopwatches.Run([
                .. new[] { contenders.Drop, contenders.AllFeatures, contenders.UdpOnly }
                    .Select(program => contenders.InTurn(program, frags: false, scattered))
                    .Concat(filters.Select(filter => contenders.InTurn(filter.Frags, frags: true, scattered)))
                    .Select(program => new TimedCase("", program, Packets.FromStakeholder)),
            ]);
            var ours = found[^Loads..].Order().ToList();
            var title = scattered ? "3,000 scattered stakeholders" : "3,000 stakeholders in turn";
            return
            [
                Row("bare XDP_DROP", found[0]) with
                {
                    Ratio = null,
                },
                Row("xdp-filter", found[1]) with
                {
                    Ratio = null,
                },
                Row("xdp-filter, UDP only", found[2]),
                Row("ours, with caps", ours[Loads / 2]),
                Row("ours, best of 5 loads", ours[0]),
                Row("ours, worst of 5 loads", ours[^1]),
            ];

            XdpRow Row(string name, double ns) => new($"{title}: {name}", ns, ns - found[0], (ns - found[0]) / (found[1] - found[0]));
        }
        finally
        {
            filters.ForEach(filter => filter.Dispose());
        }
    }

    /// <summary>Measures split frames. xdp-filter cannot read those, so the ratio is to its cost for linear frames.</summary>
    public static IReadOnlyList<XdpRow> MeasureSplit(Contenders contenders, string filterObject)
    {
        using var filter = new FilterUnderTest(filterObject, Stakeholders(scattered: true));
        var empty = contenders.InTurn(contenders.Drop, frags: false, scattered: true);
        var xdpFilter = contenders.InTurn(contenders.AllFeatures, frags: false, scattered: true);
        var ours = contenders.InTurn(filter.Frags, frags: true, scattered: true);
        return [MeasureLayout("nothing linear", linear: 0), MeasureLayout("42 bytes linear", linear: 42)];

        XdpRow MeasureLayout(string layout, int linear)
        {
            var found = Stopwatches.Run([
                new("empty", empty, Packets.FromStakeholder),
                new("xdp-filter", xdpFilter, Packets.FromStakeholder),
                new("empty, split", empty, Packets.FromStakeholder, linear),
                new("ours, split", ours, Packets.FromStakeholder, linear),
            ]);
            var xdpFilterCost = found[1] - found[0];
            var ourCost = found[3] - found[2];
            return new($"3,000 scattered stakeholders: ours, {layout}", found[3], ourCost, ourCost / xdpFilterCost);
        }
    }

    /// <summary>As next_stakeholder of contenders.bpf.c makes them.</summary>
    public static IEnumerable<IPAddress> Stakeholders(bool scattered) =>
        from turn in Enumerable.Range(0, 3000)
        let number = scattered ? (2 * turn + 1) * 97 * turn & 0xffff : turn
        select new IPAddress([198, 18, (byte)(number >> 8), (byte)number]);
}
