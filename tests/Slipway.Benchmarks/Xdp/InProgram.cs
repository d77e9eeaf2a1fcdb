namespace Slipway.Benchmarks.Xdp;

/// <summary>The cost of the programs alone, on packets that are in the cache.</summary>
internal sealed class InProgram(Contenders contenders, FilterUnderTest filter)
{
    public IReadOnlyList<XdpRow> Measure()
    {
        var (drop, all, udp, frags) = (contenders.Drop, contenders.AllFeatures, contenders.UdpOnly, filter.Frags);
        List<TimedCase> cases =
        [
            new("bare XDP_DROP", drop, Packets.FromStakeholder),
            new("bare XDP_PASS", contenders.Pass, Packets.FromStakeholder),
            new("a hundred instructions", contenders.Hundred, Packets.FromStakeholder),
            new("xdp-filter, all features", all, Packets.FromStakeholder),
            new("xdp-filter, UDP only", udp, Packets.FromStakeholder),
            .. FilterCases(filter),
        ];
        var forged = new List<TimedCase>
        {
            new("16 M sources: bare XDP_DROP", contenders.Forged(drop, frags: false), Packets.FromStranger),
            new("16 M sources: xdp-filter, all features", contenders.Forged(all, frags: false), Packets.FromStranger),
            new("16 M sources: ours", contenders.Forged(frags, frags: true), Packets.FromStranger),
        };
        var found = Stopwatches.Run([.. cases, .. forged]);
        return [.. Rows(cases, found, 0, 3), .. Rows(forged, found[^forged.Count..], 0, 1)];
    }

    /// <summary>
    /// Times two builds of the filter by turns. The ratio is of their whole times. Two loads of one build can differ by more than two
    /// builds do, so each row is the median of several loads.
    /// </summary>
    public static IReadOnlyList<XdpRow> Compare(Contenders contenders, string ourObject, string otherObject)
    {
        var bare = Stopwatches.Run([new("", contenders.Drop, Packets.FromStakeholder)])[0];
        var rows = Enumerable.Range(0, Headline.Loads).SelectMany(_ => LoadAndCompare());
        return [.. rows.GroupBy(row => row.Name, (_, loads) => loads.OrderBy(row => row.Ratio).ElementAt(Headline.Loads / 2))];

        List<XdpRow> LoadAndCompare()
        {
            using var ours = new FilterUnderTest(ourObject, Headline.Stakeholders(scattered: false));
            using var other = new FilterUnderTest(otherObject, Headline.Stakeholders(scattered: false));
            return [.. FilterCases(ours).Zip(FilterCases(other), Row)];
        }

        XdpRow Row(TimedCase ours, TimedCase theirs)
        {
            var (ns, ratio) = Stopwatches.Compare(ours, theirs);
            return new($"compared, {ours.Name}", ns, ns - bare, ratio);
        }
    }

    private static TimedCase[] FilterCases(FilterUnderTest build) =>
        [
            new("ours: one stakeholder's gossip, with caps", build.Frags, Packets.FromStakeholder),
            new("ours: the same, without frags", build.Plain, Packets.FromStakeholder),
            new("ours: the same in a VLAN", build.Frags, Packets.Tagged),
            new("ours: the same by IPv6", build.Frags, Packets.Ipv6Stakeholder),
            new("ours: the same by IPv6 in a VLAN", build.Frags, Packets.TaggedIpv6),
            new("ours: stakeholder over its cap, dropped", build.Frags, Packets.Vote),
            new("ours: stakeholder beyond pool and reserve", build.Frags, Packets.StakedShred),
            new("ours: malformed gossip, dropped", build.Frags, Packets.Malformed),
            new("ours: another port", build.Frags, Packets.OtherPort),
            new("ours: another host", build.Frags, Packets.OtherHost),
            new("ours: stranger over its limit, dropped", build.Frags, Packets.FromStranger),
            new("ours: stranger's shred within limits", build.Frags, Packets.Shred),
            new("ours: RPC SYN over its limit, dropped", build.Frags, Packets.Syn),
            new("ours: IPv6 stranger over its limit, dropped", build.Frags, Packets.Ipv6),
            .. SplitCases(build, "nothing linear", linear: 0),
            .. SplitCases(build, "42 bytes linear", linear: 42),
        ];

    /// <summary>At MTU 9000, mlx5 leaves nothing in the linear part, and bnxt_en the headers.</summary>
    private static TimedCase[] SplitCases(FilterUnderTest build, string layout, int linear) =>
        [
            new($"ours, {layout}: one stakeholder's gossip", build.Frags, Packets.FromStakeholder, linear),
            new($"ours, {layout}: stranger over its limit", build.Frags, Packets.FromStranger, linear),
            new($"ours, {layout}: stranger's shred", build.Frags, Packets.Shred, linear),
            new($"ours, {layout}: RPC SYN over its limit", build.Frags, Packets.Syn, linear),
        ];

    private static IEnumerable<XdpRow> Rows(List<TimedCase> cases, double[] found, int bare, int other) =>
        cases.Select(
            (one, at) =>
                new XdpRow(
                    one.Name,
                    found[at],
                    found[at] - found[bare],
                    at > other ? (found[at] - found[bare]) / (found[other] - found[bare]) : null
                )
        );
}
