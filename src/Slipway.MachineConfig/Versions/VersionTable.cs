using System.Globalization;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Versions;

/// <summary>What Slipway knows about releases: the content of versions.txt. No other code spells a range of supported versions.</summary>
internal sealed class VersionTable
{
    private const string Linux = "Linux";

    /// <param name="lines">Without comments and empty ones.</param>
    /// <exception cref="FormatException">A row does not fit its section's columns.</exception>
    public VersionTable(IEnumerable<string> lines)
    {
        var rows = ReadRows(lines).ToLookup(row => row.Section, row => row.Cells);
        Date = ParseDay(rows["table"].Single()["date"]);
        Talos = Read("Talos");
        Kubernetes = Read("Kubernetes");
        Cilium = Read("Cilium");
        Agave = Read("Agave");
        Solana =
        [
            .. rows["Solana"]
                .Select(row => new SolanaFloor(
                    row["cluster"],
                    ReleaseVersion.Parse(row["oldest"]),
                    ReleaseLine.Parse(row["recommended"]),
                    row["reason"],
                    row["source"]
                )),
        ];
        Failures = [.. rows["failures"].Select(ReadFailure)];

        KnownProduct Read(string name) => new(name, [.. rows[name].Select(ReadLine)]);
    }

    /// <summary>The table of this build.</summary>
    public static VersionTable Known { get; } = new(EmbeddedTable.Lines("versions.txt"));

    /// <summary>The day on which the rows were last compared with their sources.</summary>
    public DateOnly Date { get; }

    public KnownProduct Talos { get; }

    public KnownProduct Kubernetes { get; }

    public KnownProduct Cilium { get; }

    public KnownProduct Agave { get; }

    /// <summary>One for each public cluster: mainnet, testnet and devnet.</summary>
    public IReadOnlyList<SolanaFloor> Solana { get; }

    public IReadOnlyList<KnownFailure> Failures { get; }

    /// <summary>A day as the table and messages write it: <c>2026-12-26</c>.</summary>
    public static string Format(DateOnly day) => day.ToString("O", CultureInfo.InvariantCulture);

    /// <summary>Returns the later of today and the table's date, so that a slow clock does not hide an end of life.</summary>
    public DateOnly Today(DateTimeOffset now)
    {
        var day = DateOnly.FromDateTime(now.UtcDateTime);
        return day > Date ? day : Date;
    }

    /// <summary>A clause to follow an article: <c>table of versions is from 2026-12-26 (3 days old)</c>.</summary>
    public string DescribeAge(DateTimeOffset now)
    {
        var days = Today(now).DayNumber - Date.DayNumber;
        return $"table of versions is from {Format(Date)} ({days} {(days == 1 ? "day" : "days")} old)";
    }

    /// <summary>The failures that are reported for these versions together.</summary>
    /// <param name="cilium">Null when unknown.</param>
    /// <param name="linux">The kernel that was seen; null for the one that this Talos brings.</param>
    public IEnumerable<KnownFailure> FindFailures(ReleaseVersion talos, ReleaseVersion? cilium, ReleaseVersion? linux = null)
    {
        var used = new Dictionary<string, ReleaseVersion?>
        {
            [Talos.Name] = talos,
            [Cilium.Name] = cilium,
            [Linux] = linux ?? AssumeKernel(talos),
        };
        return Failures.Where(failure => failure.Versions.All(part => used[part.Product] is { } version && part.Range.Holds(version)));
    }

    /// <summary>Finds a failure that is reported on the kernel of this Talos, with any Cilium version.</summary>
    public KnownFailure? FindKernelFailure(ReleaseVersion talos) =>
        AssumeKernel(talos) is { } kernel
            ? Failures.FirstOrDefault(failure => failure.Versions.Any(part => part.Product == Linux && part.Range.Holds(kernel)))
            : null;

    /// <summary>A Talos that is newer than the table has at least the kernel of the last known one.</summary>
    private ReleaseVersion? AssumeKernel(ReleaseVersion talos) =>
        Talos.FindNearest(talos).Linux is { } line ? new ReleaseVersion(line.Major, line.Minor, 0) : null;

    /// <summary>A section is its name in brackets, a line with the names of its columns, and rows. Dashes are left out.</summary>
    private static IEnumerable<(string Section, Dictionary<string, string> Cells)> ReadRows(IEnumerable<string> lines)
    {
        var section = "";
        string[]? columns = null;
        foreach (var line in lines)
        {
            var cells = line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (line[0] == '[')
            {
                section = line.Trim('[', ']');
                columns = null;
            }
            else if (columns is null)
            {
                columns = cells;
            }
            else if (cells.Length == columns.Length)
            {
                yield return (section, columns.Zip(cells).Where(cell => cell.Second != "-").ToDictionary());
            }
            else
            {
                throw new FormatException($"versions.txt: expected the columns {string.Join(", ", columns)}, found '{line}'");
            }
        }
    }

    private static KnownLine ReadLine(Dictionary<string, string> row) =>
        new(ReleaseLine.Parse(row["line"]), row["source"])
        {
            Newest = row.TryGetValue("newest", out var newest) ? ReleaseVersion.Parse(newest) : null,
            Ends = row.TryGetValue("ends", out var ends) ? ParseDay(ends) : null,
            Kubernetes = row.TryGetValue("kubernetes", out var kubernetes) ? VersionRange.Parse(kubernetes) : null,
            Etcd = row.TryGetValue("etcd", out var etcd) ? ReleaseLine.Parse(etcd) : null,
            Linux = row.TryGetValue("linux", out var linux) ? ReleaseLine.Parse(linux) : null,
        };

    private static KnownFailure ReadFailure(Dictionary<string, string> row) =>
        new(
            [.. row["versions"].Split(", ").Select(part => part.Split(' ')).Select(words => (words[0], VersionRange.Parse(words[1])))],
            row.GetValueOrDefault("when"),
            row["effect"],
            row["fix"],
            row["source"]
        );

    private static DateOnly ParseDay(string text) => DateOnly.ParseExact(text, "O", CultureInfo.InvariantCulture);
}

/// <summary>The known release lines of Talos, Kubernetes, Cilium or Agave.</summary>
/// <param name="Lines">From old to new.</param>
internal sealed record KnownProduct(string Name, IReadOnlyList<KnownLine> Lines)
{
    public KnownLine Last => Lines[^1];

    /// <summary>For messages: the first line, "to", and the last.</summary>
    public string Range => $"{Lines[0].Line} to {Last.Line}";

    /// <summary>Null when the table lacks the version's line.</summary>
    public KnownLine? Find(ReleaseVersion version) => Lines.FirstOrDefault(known => known.Line == ReleaseLine.ForVersion(version));

    /// <summary>The version's line, or the known one that is closest to it.</summary>
    public KnownLine FindNearest(ReleaseVersion version) =>
        Lines.LastOrDefault(known => known.Line <= ReleaseLine.ForVersion(version)) ?? Lines[0];

    public bool IsOlder(ReleaseVersion version) => ReleaseLine.ForVersion(version) < Lines[0].Line;

    public bool IsNewer(ReleaseVersion version) => ReleaseLine.ForVersion(version) > Last.Line;

    /// <summary>True for the minor right after the last known one.</summary>
    public bool IsNext(ReleaseVersion version) => (version.Major, version.Minor - 1) == (Last.Line.Major, Last.Line.Minor);
}

/// <summary>One release line of a product. Null means that nobody knows, or that the product has no such column.</summary>
internal sealed record KnownLine(ReleaseLine Line, string Source)
{
    /// <summary>The newest release that was seen.</summary>
    public ReleaseVersion? Newest { get; init; }

    /// <summary>The last day with fixes.</summary>
    public DateOnly? Ends { get; init; }

    /// <summary>The lines that this Talos takes, or that this Cilium was tested with.</summary>
    public VersionRange? Kubernetes { get; init; }

    public ReleaseLine? Etcd { get; init; }

    public ReleaseLine? Linux { get; init; }

    public bool HasEnded(DateOnly today) => Ends < today;
}

/// <summary>The Agave that a public Solana cluster needs.</summary>
/// <param name="Cluster"><c>mainnet</c></param>
/// <param name="Oldest">An older release cannot follow the cluster.</param>
/// <param name="Reason">Follows the cluster's name in a sentence: <c>has run Alpenglow since 2026-10-21</c>.</param>
internal sealed record SolanaFloor(string Cluster, ReleaseVersion Oldest, ReleaseLine Recommended, string Reason, string Source);

/// <summary>Versions that are reported to fail together.</summary>
/// <param name="Versions">The first product is the one to change.</param>
/// <param name="When">A condition that versions do not show; null when they are enough.</param>
internal sealed record KnownFailure(
    IReadOnlyList<(string Product, VersionRange Range)> Versions,
    string? When,
    string Effect,
    string Fix,
    string Source
)
{
    /// <summary>One sentence: the versions, the condition and the effect.</summary>
    public override string ToString() =>
        $"{string.Join(" with ", Versions.Select(part => $"{part.Product} {part.Range}"))} is reported to fail"
        + $"{(When is null ? "" : $" when {When}")}: {Effect}";
}
