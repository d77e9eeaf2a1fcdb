using System.CommandLine;
using System.CommandLine.Invocation;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Completion;

/// <summary>
/// Prints the completions for the last word, unquoted and one per line. Options appear only after a typed dash or if nothing else matches.
/// One-letter and DOS-style names are omitted.
/// </summary>
internal sealed class SuggestAction(Directive directive) : SynchronousCommandLineAction
{
    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var line = ReadLine(parseResult);
        var candidates = Parse(parseResult)
            .GetCompletions(line.Text.Length)
            .Select(item => TypedLine.Decode(item.Label))
            .Where(name => !name.Any(c => char.IsControl(c) || PlainText.IsControl(c)))
            .Where(name => name is not ['/' or '-', ..] || name.Length > 2)
            .ToList();
        var words = candidates.Where(name => !name.StartsWith('-')).ToList();
        foreach (var name in words.Count > 0 || line.Option.Length > 0 ? words : candidates)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(line.Option + name);
        }

        return ExitCodes.Ok;
    }

    /// <summary>Parses the line that is being completed.</summary>
    public ParseResult Parse(ParseResult request) => request.RootCommandResult.Command.Parse(ReadLine(request).Text, request.Configuration);

    private TypedLine ReadLine(ParseResult request)
    {
        var line = request.Tokens is [.., { Type: not System.CommandLine.Parsing.TokenType.Directive } last] ? last.Value : "";
        // Shells give the cursor position in code points, not in UTF-16 code units.
        return TypedLine.Parse(
            request.GetResult(directive)?.Values is [var text] && int.TryParse(text, out var cursor)
                ? string.Concat(line.EnumerateRunes().Take(cursor))
                : line
        );
    }
}
