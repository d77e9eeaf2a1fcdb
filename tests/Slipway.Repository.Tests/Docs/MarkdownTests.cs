using System.CommandLine;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Repository.Tests.Docs;

/// <summary>What a reader clicks or copies in any Markdown file works.</summary>
public sealed partial class MarkdownTests
{
    private static readonly List<string> s_files = [.. Find(SourceTree.Root).Order(StringComparer.Ordinal)];

    [Fact]
    public void Every_relative_link_and_anchor_resolves()
    {
        var links = s_files.SelectMany(file => Links(file).Select(link => (File: file, Link: link))).ToList();

        Assert.Contains(links, found => found.Link.Contains(".md#", StringComparison.Ordinal));
        AssertNone(links.Where(found => !Resolves(found.File, found.Link)).Select(found => $"{Name(found.File)}: {found.Link}"));
    }

    [Fact]
    public void Every_page_that_the_program_or_an_alert_names_exists()
    {
        var sources = Path.Combine(SourceTree.Root, "src");
        var alerts = Path.Combine(sources, "Slipway.Cli", "Monitoring", "prometheus", "rules.yaml");
        var files = SourceTree.Files(sources).Select(file => Path.Combine(sources, file)).Append(alerts);
        var links = (
            from file in files
            from match in ManualPage().Matches(File.ReadAllText(file))
            select (File: file, Link: match.Value)
        ).ToList();
        var readme = Path.Combine(SourceTree.Root, "README.md");

        Assert.Contains(links, found => found.Link.Contains('#', StringComparison.Ordinal));
        AssertNone(links.Where(found => !Resolves(readme, found.Link)).Select(found => $"{Name(found.File)}: {found.Link}"));
    }

    [Fact]
    public void The_index_of_the_manual_links_every_page()
    {
        var linked = Links(Path.Combine(SourceTree.Root, "docs", "README.md"))
            .Append("README.md")
            .Select(link => $"docs/{link.Split('#')[0]}");

        AssertNone(s_files.Select(Name).Where(name => name.StartsWith("docs/", StringComparison.Ordinal)).Except(linked));
    }

    [Fact]
    public void Every_command_line_parses()
    {
        var root = CommandReference.BuildTree();

        AssertNone(s_files.SelectMany(file => BadCommands(root, File.ReadAllText(file)).Select(error => $"{Name(file)}: {error}")));
    }

    [Theory]
    [InlineData("    slipway up --yes > log   # --comment", true)]
    [InlineData("    slipway up 9< <(sops decrypt secrets.enc.yaml)", true)]
    [InlineData("Run `slipway etcd restore` or `kubectl --any`.", true)]
    [InlineData("    slipway etcd snapshot", false)]
    [InlineData("    $ slipway upp", false)]
    [InlineData("    cat cluster.yaml | slipway validate --quick", false)]
    [InlineData("    slipway talosconfig --renw", false)]
    [InlineData("    slipway up \\\n      --quick", false)]
    [InlineData("```\nslipway xdp mode loud\n```", false)]
    [InlineData("1. Run:\n\n   ```console\n   $ slipway up\n   $ slipway status\n   ```", true)]
    [InlineData("1. Run:\n\n   ```console\n   $ slipway etcd snapshot\n   ```", false)]
    [InlineData("Run `slipway etcd\nsave etcd.db`.", false)]
    [InlineData("Run `plan --detailed`.", false)]
    public void A_wrong_command_line_is_found(string markdown, bool isRight) =>
        Assert.Equal(isRight, !BadCommands(CommandReference.BuildTree(), markdown).Any());

    private static IEnumerable<string> BadCommands(RootCommand root, string markdown)
    {
        var blocks = CodeBlock().Matches(markdown.Replace("\\\n", " ", StringComparison.Ordinal)).Select(match => match.Value);
        // In a sentence a command may stand without "slipway", and without the values that it requires.
        var spans = CodeSpan()
            .Matches(CodeBlock().Replace(markdown, ""))
            .Select(match => match.Groups[1].Value.ReplaceLineEndings(" "))
            .Select(span =>
                span.Contains(" --", StringComparison.Ordinal) && root.Subcommands.Any(command => command.Name == span.Split(' ')[0])
                    ? $"slipway {span}"
                    : span
            );
        return blocks
            .SelectMany(block => Errors(root, block, isWhole: true))
            .Concat(spans.SelectMany(span => Errors(root, span, isWhole: false)));
    }

    private static IEnumerable<string> Errors(RootCommand root, string code, bool isWhole) =>
        from match in CommandLine().Matches(code)
        let words = match.Groups["word"].Captures.Select(word => word.Value.Trim('\'', '"')).ToList()
        let parsed = root.Parse(words, new ParserConfiguration { ResponseFileTokenReplacer = null })
        from error in parsed.Errors.Select(error => error.Message).Append(MistypedOption.Find(parsed))
        where error is not null && (isWhole || !error.Contains("required", StringComparison.OrdinalIgnoreCase))
        select $"slipway {string.Join(' ', words)}: {error}";

    private static IEnumerable<string> Links(string file) =>
        Link()
            .Matches(CodeSpan().Replace(CodeBlock().Replace(File.ReadAllText(file), ""), "code"))
            .Select(match => match.Groups[1].Value)
            .Where(link => !link.Contains("://", StringComparison.Ordinal));

    private static bool Resolves(string file, string link)
    {
        var parts = link.Split('#', 2);
        var target = parts[0].Length == 0 ? file : Path.GetFullPath(parts[0], Path.GetDirectoryName(file)!);
        return parts is [_, var anchor] ? File.Exists(target) && Anchors(target).Contains(anchor) : Path.Exists(target);
    }

    /// <summary>Anchors as GitHub makes them: lower case, without punctuation, and dashes for spaces.</summary>
    private static IEnumerable<string> Anchors(string file) =>
        CodeBlock()
            .Replace(File.ReadAllText(file), "")
            .Split('\n')
            .Where(line => line.StartsWith('#'))
            .Select(line => line.TrimStart('#').Trim().Replace(' ', '-'))
            .Select(title => string.Concat(title.Where(c => char.IsLetterOrDigit(c) || c is '-' or '_').Select(char.ToLowerInvariant)));

    private static IEnumerable<string> Find(string folder) =>
        Directory
            .EnumerateDirectories(folder)
            .Where(below => Path.GetFileName(below) is not ("bin" or "obj" or "artifacts" or ['.', ..]))
            .SelectMany(Find)
            .Concat(Directory.EnumerateFiles(folder, "*.md"));

    private static string Name(string file) => Path.GetRelativePath(SourceTree.Root, file);

    private static void AssertNone(IEnumerable<string> problems) => Assert.True(!problems.Any(), string.Join('\n', problems));

    /// <summary>A fenced block, which is indented inside a list item, or indented lines after an empty one.</summary>
    [GeneratedRegex(@"^ *```[\s\S]*?^ *```|(?<=\A|\n\n)(?:    .*(?:\n|\z))+", RegexOptions.Multiline)]
    private static partial Regex CodeBlock();

    /// <summary>The path of one of our pages. Another project's page follows its repository's name and a colon.</summary>
    [GeneratedRegex(@"(?<!/[\w-]+: )\bdocs/[\w/-]+\.md(?:#[\w-]+)?")]
    private static partial Regex ManualPage();

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex CodeSpan();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex Link();

    /// <summary>The words of a call, up to a comment, a redirection or the next command of the shell.</summary>
    [GeneratedRegex(
        """(?:^ *|\$ |[|;&(] *|=\S+ )slipway(?: +(?!#|\d[<>])(?<word>(?:'[^'\n]*'|"[^"\n]*"|[^\s'"|;&<>()\\])+))+""",
        RegexOptions.Multiline
    )]
    private static partial Regex CommandLine();
}
