namespace Slipway.Repository.Tests.Released;

/// <summary>
/// Compares what the product offers today with a file of what it has offered. Each line reads <c>owner: fact</c>. A fact that starts
/// with <c>requires</c> is a demand on the user: it may go, but it may not be added to an owner that is recorded. Every other fact stays.
/// </summary>
internal static class Snapshot
{
    /// <summary>With this set to 1, the tests rewrite the files, so that a break shows in the diff.</summary>
    public const string RecordVariable = "SLIPWAY_RECORD_RELEASED";

    public static readonly string Folder = Path.Combine(SourceTree.Root, "tests", "Slipway.Repository.Tests", "Released");

    public static void AssertHolds(string file, IEnumerable<string> today)
    {
        var path = Path.Combine(Folder, file);
        if (Environment.GetEnvironmentVariable(RecordVariable) == "1")
        {
            File.WriteAllLines(path, today.Distinct().Order(StringComparer.Ordinal));
            return;
        }

        var (breaks, added) = Compare(File.Exists(path) ? File.ReadAllLines(path) : [], today);
        string[] problems =
        [
            .. Section($"These changes break users of {file}. If that is intended, write the upgrade step and record them:", breaks),
            .. Section($"These lines are not in {file}. If users need them for good, run this test with {RecordVariable}=1:", added),
        ];
        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    public static (List<string> Breaks, List<string> Added) Compare(IReadOnlyCollection<string> recorded, IEnumerable<string> today)
    {
        var lines = today.ToHashSet();
        var owners = recorded.Select(Owner).ToHashSet();
        var gone = recorded.Where(line => !IsDemand(line) && !lines.Contains(line));
        var added = lines.Except(recorded).Order(StringComparer.Ordinal).ToLookup(line => IsDemand(line) && owners.Contains(Owner(line)));
        return ([.. gone.Select(line => $"gone: {line}"), .. added[true].Select(line => $"new demand: {line}")], [.. added[false]]);
    }

    public static string Owner(string line) => line.Split(": ", 2)[0];

    private static bool IsDemand(string line) => line.Contains(": requires ", StringComparison.Ordinal);

    private static IEnumerable<string> Section(string title, List<string> lines) =>
        lines.Count == 0 ? [] : lines.Select(line => "  " + line).Prepend(title);
}
