using System.Text.RegularExpressions;

namespace Slipway.Tests.Architecture;

public sealed partial class PlainWordsTests
{
    private static readonly string s_sources = Path.Combine(SourceTree.Root, "src");

    [Fact]
    public void No_docstring_starts_with_a_clause_in_place_of_a_noun() => Assert.Empty(FindLines(LeadingClause()));

    [Fact]
    public void No_type_or_method_has_a_vague_name() => Assert.Empty(FindLines(VagueName()));

    [Fact]
    public void No_phrase_that_readers_stumbled_over_comes_back() => Assert.Empty(FindLines(Dialect()));

    private static IEnumerable<string> FindLines(Regex pattern) =>
        from file in SourceTree.Files(s_sources)
        from line in File.ReadLines(Path.Combine(s_sources, file)).Index()
        where pattern.IsMatch(line.Item)
        select $"{file}:{line.Index + 1}";

    [GeneratedRegex(@"by (its|Talos'|the [\w']+) (own )?word\b|cannot stand (in|here)|operators sit|not told""|between two looks""")]
    private static partial Regex Dialect();

    [GeneratedRegex("/// (<[^>]*>)?(What|Who|Whom|Whoever|That) ")]
    private static partial Regex LeadingClause();

    [GeneratedRegex(
        @"\b(public|internal|protected|private) [^=""]* ((Of|Take|Looks|Words?|Telling|Said)(Async)?|(Tells?|Look|Say|Demand)([A-Z]\w*)?)\("
            + @"|\b(class|record|struct|enum) [A-Z]\w*(Words|Moment|Wish)\b"
    )]
    private static partial Regex VagueName();
}
