namespace Slipway.Core.Cilium;

/// <summary>
/// The keys that <see cref="ChartReader"/> found in one chart of each minor version, for checking values offline. A run also checks against
/// the actual chart. Do not edit chart-keys.tsv: ChartKeysTests generates it.
/// </summary>
internal static class KnownCharts
{
    /// <summary>The keys of all known charts, oldest first.</summary>
    public static IReadOnlyList<ValueKeys> All { get; } = Load();

    /// <summary>Returns the keys of this minor version, or of the nearest known version.</summary>
    public static ValueKeys Nearest(ReleaseVersion chart) =>
        All.LastOrDefault(keys => chart.IsAtLeast(keys.Chart.Major, keys.Chart.Minor)) ?? All[0];

    /// <summary>The charts that read a value, oldest first.</summary>
    public static IReadOnlyList<ReleaseVersion> Readers(string path) => [.. All.Where(keys => keys.Reads(path)).Select(keys => keys.Chart)];

    /// <summary>
    /// Formats chart-keys.tsv. The first row lists the charts. Every other row has a path, its types, and the minor versions in which it
    /// has those types.
    /// </summary>
    public static string Write(IReadOnlyList<ValueKeys> charts)
    {
        var rows =
            from path in charts.SelectMany(keys => keys.Paths).Distinct().Order(StringComparer.Ordinal)
            from same in charts.Where(keys => keys.TypesOf(path) is not null).GroupBy(keys => keys.TypesOf(path), keys => keys.Chart.Line)
            select same.Count() == charts.Count ? $"{path}\t{same.Key}\n" : $"{path}\t{same.Key}\t{string.Join(' ', same)}\n";
        return $"{string.Join('\t', charts.Select(keys => keys.Chart))}\n{string.Concat(rows)}";
    }

    private static ValueKeys[] Load()
    {
        using var reader = new StreamReader(typeof(KnownCharts).Assembly.GetManifestResourceStream("chart-keys.tsv")!);
        var charts = reader.ReadLine()!.Split('\t').Select(ReleaseVersion.Parse);
        var rows = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(row => row.Split('\t')).ToList();
        return
        [
            .. from chart in charts
            let line = chart.Line
            let own = rows.Where(row => row is not [_, _, var lines] || lines.Split(' ').Contains(line))
            select new ValueKeys(chart, own.ToDictionary(row => row[0], row => row[1], StringComparer.Ordinal)),
        ];
    }
}
