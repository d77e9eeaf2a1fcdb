using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Core.Failures;

namespace Slipway.Integration.Tests.Cli;

/// <summary>Every command that advice can print is one that the command line takes.</summary>
public sealed partial class AdvisedCommandsTests
{
    private const string Hole = "1";

    [Fact]
    public void Each_typed_command_parses_with_all_its_options()
    {
        var makers = typeof(AdvisedCommand)
            .GetMethods(BindingFlags.Public | BindingFlags.Static)
            .Where(method => method.ReturnType == typeof(AdvisedCommand));
        var printer = new CommandPrinter { SpecFile = "testnet.yaml", StateFolder = "state" };
        var lines = (
            from maker in makers
            from values in Combine(maker.GetParameters())
            select printer.Complete($"'{maker.Invoke(null, values)}'").Trim('\'')
        ).ToList();

        Assert.Contains("slipway validator switch w1 --switched-off --to w1 -f testnet.yaml --state-dir state", lines);
        Assert.All(lines, line => Assert.Empty(Parse(line).Errors));
        Assert.All(lines, line => Assert.Null(FindUnknownWord(line)));
    }

    /// <summary>A sentence may name a command without its arguments, so only unknown words count.</summary>
    [Fact]
    public void Each_command_in_a_sentence_exists_with_its_options()
    {
        var lines = (
            from file in Directory.EnumerateFiles(Path.Combine(SourceTree.Root, "src"), "*.cs", SearchOption.AllDirectories)
            where !file.Contains("/obj/", StringComparison.Ordinal)
            from Match found in InSentence().Matches(Joints().Replace(File.ReadAllText(file), ""))
            select (File: Path.GetFileName(file), Line: Fill(found.Groups["line"].Value))
        )
            .Distinct()
            .ToList();

        Assert.InRange(lines.Count, 300, int.MaxValue);
        Assert.Equal("", string.Join('\n', lines.Where(one => FindUnknownWord(one.Line) is not null)));
    }

    [Theory]
    [InlineData("slipway validator swich main")]
    [InlineData("slipway reprovision w1 --dead")]
    [InlineData("slipway status w1")]
    public void A_wrong_command_is_found(string line) => Assert.NotNull(FindUnknownWord(line));

    private static ParseResult Parse(string line)
    {
        var root = CommandTree.Build();
        new GlobalOptions().AddTo(root);
        root.Subcommands.OfType<SlipwayCommand>().ToList().ForEach(command => command.SetAction(_ => 0));
        return root.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..], new() { ResponseFileTokenReplacer = null });
    }

    private static string? FindUnknownWord(string line) =>
        Parse(line) is { CommandResult.Command: not RehearsalCommand } parsed
            ? parsed.UnmatchedTokens.FirstOrDefault(word => word is not (Hole or "…" or "<command>")) ?? MistypedOption.Find(parsed)
            : null;

    /// <summary>A hole at the end of a word holds further options, if any. What follows a pipe is for the shell.</summary>
    private static string Fill(string line) =>
        Holes().Replace(line, hole => hole.Index > 0 && line[hole.Index - 1] is ' ' or '=' ? Hole : "").Split(" | ")[0].Split(" > ")[0];

    private static IEnumerable<object?[]> Combine(ParameterInfo[] parameters) =>
        parameters is [var first, .. var others]
            ? from value in Try(first)
            from rest in Combine(others)
            select (object?[])[value, .. rest]
            :
            [
                [],
            ];

    private static object?[] Try(ParameterInfo parameter) =>
        parameter.ParameterType.Name switch
        {
            nameof(Boolean) => [false, true],
            nameof(String) when new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable => ["w1", null],
            nameof(String) => ["w1"],
            _ => [Array.Empty<string>(), (string[])["cp2", "cp3"]],
        };

    /// <summary>Comments, and the seams of a text that goes over several lines.</summary>
    [GeneratedRegex("""(?m)^\s*//.*|"\s*\+\s*\$?"(?!")""")]
    private static partial Regex Joints();

    [GeneratedRegex(
        """'(?<line>slipway (?:\{(?:[^{}]|\{[^{}]*\})*\}|[^'"{\n])*)'|: (?<line>slipway (?:\{(?:[^{}]|\{[^{}]*\})*\}|[^'";{\n])*)[";]"""
    )]
    private static partial Regex InSentence();

    [GeneratedRegex(@"\{(?:[^{}]|\{[^{}]*\})*\}")]
    private static partial Regex Holes();
}
