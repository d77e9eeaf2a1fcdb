using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Reads arguments from a list, a pasted command line or a start script. It quotes and assigns as a shell does, and runs nothing. Unlike
/// in a shell, a line that begins with an option continues the command, so a comment or a lost backslash drops no options.
/// </summary>
internal sealed partial class StartScript
{
    private const string Name = "(?<name>[A-Za-z_][A-Za-z0-9_]*)";

    private const string Variable = @"\$(?:" + Name + @"|\{" + Name + @"\}|\(" + Name + @"\))";

    private readonly List<ArgumentWord> _words = [];
    private readonly List<ScriptProblem> _problems = [];
    private readonly Dictionary<string, ArgumentWord> _assigned = [];
    private readonly HashSet<string> _exported = [];
    private bool _hasBegun;

    public static WrittenArguments Read(YamlNode node)
    {
        var script = new StartScript();
        List<YamlScalarNode> texts = node is YamlSequenceNode list ? [.. list.OfType<YamlScalarNode>()] : [(YamlScalarNode)node];
        foreach (var text in texts)
        {
            if (node is YamlScalarNode || OptionAndMore().IsMatch(text.Value!))
            {
                script.ReadText(text);
            }
            else
            {
                script._words.Add(
                    new([.. ItemTokens().Matches(text.Value!).Select(token => ToPart(token, false))], Locate(text, 0), false)
                );
            }
        }

        var exports = script.ReadExports();
        return new()
        {
            Texts = [.. texts.Select(text => text.Value!)],
            HasScript = node is YamlScalarNode || script._words.Exists(word => word.IsOfScript),
            Words = script._words,
            Exports = exports,
            Problems = [.. script._problems.DistinctBy(problem => problem.Place)],
        };
    }

    private void ReadText(YamlScalarNode text)
    {
        List<ArgumentWord> line = [];
        List<WordPart> parts = [];
        var (lineBreaks, start) = (0, 0);
        foreach (Match token in Tokens().Matches($"{SystemdUnit.ToScript(text.Value!)}\n"))
        {
            start = parts.Count == 0 ? lineBreaks : start;
            if (!token.Groups["gap"].Success)
            {
                AddParts(parts, token, Locate(text, lineBreaks), isQuoted: false);
            }
            else if (parts.Count > 0)
            {
                line.Add(new([.. parts], Locate(text, start), true));
                parts.Clear();
            }

            if (token.Value is ['#', ..] && token.Groups["gap"].Success && text.Style != ScalarStyle.Literal)
            {
                _problems.Add(new(Locate(text, 0), "YAML joins these lines, so a comment would hide options", "begin the text with '|'"));
            }

            if (token.Value is "\n" or ";")
            {
                ReadLine(line);
                line.Clear();
            }

            lineBreaks += token.ValueSpan.Count('\n');
        }
    }

    private void AddParts(List<WordPart> parts, Match token, (int, int) place, bool isQuoted)
    {
        if (token.Groups["quoted"] is { Success: true } quoted)
        {
            parts.Add(new(""));
            foreach (Match inner in QuotedTokens().Matches(quoted.Value))
            {
                AddParts(parts, inner, place, isQuoted: true);
            }
        }
        else if (token.Groups["refused"].Success)
        {
            var (message, hint) = Explain(token.Value);
            _problems.Add(new(place, message, hint));
        }
        else if (_assigned.TryGetValue(token.Groups["name"].Value, out var value))
        {
            parts.AddRange(value.Parts.Select(part => part with { Splits = !isQuoted }));
            // Without a bound, a few lines that each double a variable would fill the memory.
            const int MostParts = 1024;
            if (parts.Count > MostParts)
            {
                parts.Clear();
                _problems.Add(new(place, "this word is made of too many variables", "write its value"));
            }
        }
        else if (!token.Groups["nothing"].Success)
        {
            parts.Add(ToPart(token, splits: !isQuoted));
        }
    }

    private static (string Message, string Hint) Explain(string refused) =>
        refused[0] switch
        {
            '\'' or '"' => ($"the quote {refused} is not closed", "close it"),
            '$' or '`' => ($"'{refused}' needs a shell here, and Slipway runs none", "write the value, or a variable as ${NAME}"),
            '(' or ')' => ("arrays and functions need a shell, and Slipway runs none", "write the options one below the other"),
            '|' or '&' or '<' or '>' => (
                $"'{refused}' needs a shell, and Slipway runs none",
                "remove it, since Kubernetes keeps the log; put quotes around a value that has this character"
            ),
            _ => ($"found the character U+{(int)refused[0]:X4}", "type plain quotes and hyphens"),
        };

    private void ReadLine(List<ArgumentWord> line)
    {
        if (line is [] or [{ Text: "set" }, ..])
        {
            return;
        }

        if (line[0].Text is ['-' or '$', ..] && !Program().IsMatch(line[0].Text))
        {
            _words.AddRange(line);
            _hasBegun = true;
            return;
        }

        var rest = line.SkipWhile(word => word.Text is "export" or "exec" or "env" || TryAssign(word)).ToList();
        if (line[0].Text == "export" && !_hasBegun)
        {
            _exported.UnionWith(line.Skip(1).Select(word => word.Text.Split('=')[0]));
        }
        else if (rest is [var program, ..] && Program().IsMatch(program.Text) && !_hasBegun)
        {
            _exported.UnionWith(line.SkipLast(rest.Count).Select(word => word.Text.Split('=')[0]));
            _words.AddRange(rest.Skip(1));
            _hasBegun = true;
        }
        else if (rest.Count > 0 || _hasBegun)
        {
            var (message, hint) = ExplainCommand(line);
            _problems.Add(new(line[0].Place, message, hint));
        }
    }

    private (string Message, string Hint) ExplainCommand(List<ArgumentWord> line) =>
        line[0].Text.Split('=') switch
        {
            ["if" or "then" or "elif" or "else" or "fi" or "case" or "esac"] => (
                "a condition needs a shell, and Slipway runs none",
                "keep only the lines of the branch that applies"
            ),
            ["EnvironmentFile", _] => ("the pod does not have this file", "set its variables under variables, or in variablesFrom"),
            [var first, ..] when _hasBegun && (first == "export" || Assignment().IsMatch(line[0].Text)) => (
                "this variable is set after the command",
                "move the line to the top"
            ),
            _ when !_hasBegun && line.Exists(word => Program().IsMatch(word.Text)) => (
                "another program starts the client here, and Slipway runs none",
                "remove the words before agave-validator"
            ),
            _ => ("this is another command, and Slipway runs none", "keep only variables, agave-validator and its options"),
        };

    private bool TryAssign(ArgumentWord word)
    {
        // A quote begins with an empty part, as in export "NAME=value".
        List<WordPart> parts = [.. word.Parts.SkipWhile(part => part.Text.Length == 0)];
        if (parts is [] || Assignment().Match(parts[0].Text) is not { Success: true } match)
        {
            return false;
        }

        _assigned[match.Groups["name"].Value] = word with { Parts = [new(parts[0].Text[match.Length..]), .. parts.Skip(1)] };
        return true;
    }

    /// <summary>Lists the exported variables but PATH, which names the folders of another machine.</summary>
    private Dictionary<string, string> ReadExports()
    {
        var exports = _assigned.Where(variable => _exported.Contains(variable.Key) && variable.Key != "PATH").ToList();
        _problems.AddRange(
            from variable in exports
            from part in variable.Value.Parts
            where part.Variable is not null
            select new ScriptProblem(
                variable.Value.Place,
                $"{variable.Key} is made of {part.Text}, which the script does not set",
                $"remove the line, and set {variable.Key} under variables or in a Secret of variablesFrom"
            )
        );
        return exports.ToDictionary(variable => variable.Key, variable => variable.Value.Text);
    }

    private static WordPart ToPart(Match token, bool splits) =>
        token.Groups["name"] is { Success: true } name ? new(token.Value, name.Value, splits) : new(token.Groups["text"].Value);

    /// <summary>Finds a line of the text in the file. Only a text after '|' keeps its lines.</summary>
    private static (int Line, int Column) Locate(YamlScalarNode text, int lineBreaks) =>
        text.Style == ScalarStyle.Literal ? ((int)text.Start.Line + 1 + lineBreaks, 1) : ((int)text.Start.Line, (int)text.Start.Column);

    [GeneratedRegex(
        $$"""
            (?<gap> \s | ; | (?<!\S)\#.*
              | \\[ \t]+\n(?!\z) | \\(?=\s*\z) | (?<!\S)\\[ \t] )  # a backslash that ended a line before it was pasted
            | (?<nothing> \\\n | "\$@" | \$@ | (?<=^|\n)\$[ ] )     # a script has no arguments here; the last is a prompt
            | '(?<text>[^']*)'
            | "(?<quoted>(?>[^"\\]|\\[\s\S])*)"
            | \\(?<text>.)
            | {{Variable}}
            | (?<text>[^\s'"\\$`|&;<>()\u2013\u2014\u2018-\u201f\p{C}]+)
            | (?<refused>\$[({]?|.)
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Tokens();

    [GeneratedRegex($$"""(?<nothing>\\\n)|\\(?<text>[$`"\\])|{{Variable}}|(?<refused>`|\$[({@*\d])|(?<text>[^\\$`]+|.)""")]
    private static partial Regex QuotedTokens();

    [GeneratedRegex(Variable + @"|(?<text>[^$]+|\$\$?)")]
    private static partial Regex ItemTokens();

    [GeneratedRegex(@"^--?[A-Za-z][\w-]*\s")]
    private static partial Regex OptionAndMore();

    /// <summary>A unit of systemd names programs and files with these keys, which are no variables.</summary>
    [GeneratedRegex("^(?!ExecStart|EnvironmentFile=)" + Name + "=")]
    private static partial Regex Assignment();

    [GeneratedRegex("^(?!-)(.*[/=])?(agave|solana)-validator$")]
    private static partial Regex Program();
}
