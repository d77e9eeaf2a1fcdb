using System.Globalization;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Versions;

/// <summary>The release data in versions.txt. No other code may hard-code a range of supported versions.</summary>
internal sealed class VersionTable
{
    private const string Linux = "Linux";

    /// <param name="lines">The lines of the table, without comments and empty lines.</param>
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
                .Select(row => new SolanaVersionRequirement(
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

    /// <summary>The version table that is embedded in this build.</summary>
    public static VersionTable Known { get; } = new(EmbeddedTable.Lines("versions.txt"));

    /// <summary>The day on which the rows were last compared with their sources.</summary>
    public DateOnly Date { get; }

    public KnownProduct Talos { get; }

    public KnownProduct Kubernetes { get; }

    public KnownProduct Cilium { get; }

    public KnownProduct Agave { get; }

    /// <summary>The Agave requirements of each public cluster: mainnet, testnet and devnet.</summary>
    public IReadOnlyList<SolanaVersionRequirement> Solana { get; }

    public IReadOnlyList<KnownFailure> Failures { get; }

    /// <summary>Formats a date as the table and messages do: <c>2026-12-26</c>.</summary>
    public static string Format(DateOnly day) => day.ToString("O", CultureInfo.InvariantCulture);

    /// <summary>Returns the later of today and the table's date, so that a slow clock does not hide an end of life.</summary>
    public DateOnly Today(DateTimeOffset now)
    {
        var day = DateOnly.FromDateTime(now.UtcDateTime);
        return day > Date ? day : Date;
    }

    /// <summary>Describes the table's age, without a leading article: <c>table of versions is from 2026-12-26 (3 days old)</c>.</summary>
    public string DescribeAge(DateTimeOffset now)
    {
        var days = Today(now).DayNumber - Date.DayNumber;
        return $"table of versions is from {Format(Date)} ({days} {(days == 1 ? "day" : "days")} old)";
    }

    /// <summary>Returns the known failures of this combination of versions.</summary>
    /// <param name="cilium">Null when unknown.</param>
    /// <param name="linux">The observed kernel version; null to assume the kernel that ships with this Talos version.</param>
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

    /// <summary>
    /// Returns a known failure that affects the Linux kernel of this Talos version, regardless of the Cilium version; null if there is
    /// none.
    /// </summary>
    public KnownFailure? FindKernelFailure(ReleaseVersion talos) =>
        AssumeKernel(talos) is { } kernel
            ? Failures.FirstOrDefault(failure => failure.Versions.Any(part => part.Product == Linux && part.Range.Holds(kernel)))
            : null;

    /// <summary>
    /// Returns the kernel that ships with a Talos version. A version newer than the table has at least the last known kernel.
    /// </summary>
    private ReleaseVersion? AssumeKernel(ReleaseVersion talos) =>
        Talos.FindNearest(talos).Linux is { } line ? new ReleaseVersion(line.Major, line.Minor, 0) : null;

    /// <summary>
    /// Parses the table. Each section has its name in brackets, a line of column names, and rows. Cells that contain only a dash are
    /// omitted.
    /// </summary>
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

    private static KnownMinorVersion ReadLine(Dictionary<string, string> row) =>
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

/// <summary>The known minor versions of Talos, Kubernetes, Cilium or Agave.</summary>
/// <param name="Lines">The minor versions, oldest first.</param>
internal sealed record KnownProduct(string Name, IReadOnlyList<KnownMinorVersion> Lines)
{
    public KnownMinorVersion Last => Lines[^1];

    /// <summary>The range of known minor versions, for messages.</summary>
    public string Range => $"{Lines[0].Line} to {Last.Line}";

    /// <summary>Returns the entry for a version's minor version; null if the table has none.</summary>
    public KnownMinorVersion? Find(ReleaseVersion version) => Lines.FirstOrDefault(known => known.Line == ReleaseLine.ForVersion(version));

    /// <summary>Returns the entry for a version's minor version, or the closest known entry.</summary>
    public KnownMinorVersion FindNearest(ReleaseVersion version) =>
        Lines.LastOrDefault(known => known.Line <= ReleaseLine.ForVersion(version)) ?? Lines[0];

    public bool IsOlder(ReleaseVersion version) => ReleaseLine.ForVersion(version) < Lines[0].Line;

    public bool IsNewer(ReleaseVersion version) => ReleaseLine.ForVersion(version) > Last.Line;

    /// <summary>True for the minor right after the last known one.</summary>
    public bool IsNext(ReleaseVersion version) => (version.Major, version.Minor - 1) == (Last.Line.Major, Last.Line.Minor);
}

/// <summary>One minor version of a product. A null property is unknown or does not apply to the product.</summary>
internal sealed record KnownMinorVersion(ReleaseLine Line, string Source)
{
    /// <summary>The newest release of this minor version when the table was last updated.</summary>
    public ReleaseVersion? Newest { get; init; }

    /// <summary>The end-of-life date: the last day on which the version gets fixes.</summary>
    public DateOnly? Ends { get; init; }

    /// <summary>The Kubernetes versions that this Talos version supports, or that this Cilium version was tested with.</summary>
    public VersionRange? Kubernetes { get; init; }

    public ReleaseLine? Etcd { get; init; }

    public ReleaseLine? Linux { get; init; }

    public bool HasEnded(DateOnly today) => Ends < today;
}

/// <summary>The Agave version that a public Solana cluster requires.</summary>
/// <param name="Cluster">The cluster name, such as <c>mainnet</c>.</param>
/// <param name="Oldest">The oldest release that can follow the cluster.</param>
/// <param name="Reason">The reason, phrased to follow the cluster's name: <c>has run Alpenglow since 2026-10-21</c>.</param>
internal sealed record SolanaVersionRequirement(
    string Cluster,
    ReleaseVersion Oldest,
    ReleaseLine Recommended,
    string Reason,
    string Source
);

/// <summary>Versions that are reported to fail together.</summary>
/// <param name="Versions">
/// The affected products and their version ranges. To avoid the failure, change the version of the first product.
/// </param>
/// <param name="When">An additional condition for the failure; null if the versions alone cause it.</param>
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
