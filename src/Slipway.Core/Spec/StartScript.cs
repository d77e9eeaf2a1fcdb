using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Reads arguments from a list, a pasted command line or a start script. It handles quotes and assignments as a shell does, but runs
/// nothing. Unlike in a shell, a line that begins with an option continues the command, so a comment or a missing backslash drops no
/// options.
/// </summary>
internal sealed partial class StartScript(IReadOnlyDictionary<string, string>? overrides)
{
    /// <summary>
    /// The size limit for the text, and for the total of its expanded variables. A few lines could otherwise double a value repeatedly.
    /// </summary>
    private const int MaxCharacters = 64 * 1024;

    private const int MaxWords = 2048;

    /// <summary>If more lines than this need a shell, they are reported together as one error.</summary>
    private const int MaxShellProblems = 2;

    private const string Name = "(?<name>[A-Za-z_][A-Za-z0-9_]*)";

    private const string Variable = @"\$(?:" + Name + @"|\{" + Name + @"\}|\(" + Name + @"\))";

    private readonly List<ArgumentWord> _words = [];
    private readonly List<ScriptProblem> _problems = [];

    /// <summary>The problems of lines that only a shell could run.</summary>
    private readonly List<ScriptProblem> _shellProblems = [];

    private readonly Dictionary<string, ArgumentWord> _assigned = [];
    private readonly HashSet<string> _exported = [];
    private readonly HashSet<string> _used = [];
    private readonly HashSet<string> _inserted = [];

    /// <summary>
    /// Possible problems that depend on the script's variables, and are therefore evaluated after the whole script is read.
    /// </summary>
    private readonly List<(ScriptProblem Problem, Func<bool> Matters)> _doubts = [];

    private bool _hasBegun;
    private bool _namesClient;
    private int _expanded;

    /// <param name="overrides">Values that replace those that the script assigns.</param>
    public static WrittenArguments Read(YamlNode node, IReadOnlyDictionary<string, string>? overrides = null) =>
        new StartScript(overrides).ReadAll(node);

    private WrittenArguments ReadAll(YamlNode node)
    {
        List<YamlScalarNode> texts = node is YamlSequenceNode list ? [.. list.OfType<YamlScalarNode>()] : [(YamlScalarNode)node];
        if (texts.Sum(text => text.Value!.Length) > MaxCharacters)
        {
            return RefuseSize(texts[0]);
        }

        foreach (var text in texts)
        {
            if (node is YamlScalarNode || ScriptLine().IsMatch(text.Value!))
            {
                ReadText(text);
            }
            else
            {
                ReadListItem(text);
            }
        }

        if (_expanded > MaxCharacters || _words.Sum(word => word.Pieces.Count()) > MaxWords)
        {
            return RefuseSize(texts[0]);
        }

        // Ignore the script's PATH, because it lists directories of the machine that the script was written for.
        _assigned.Remove("PATH");
        var exports = ReadExports();
        _shellProblems.AddRange(_doubts.Where(doubt => doubt.Matters()).Select(doubt => doubt.Problem));
        _problems.AddRange(SummarizeShellProblems());
        if (texts is [var only] && SystemdUnit.IsOne(only.Value!))
        {
            _problems.AddRange(FindSystemdPlaceholders());
        }

        return new()
        {
            Source = node,
            Texts = [.. texts.Select(text => text.Value!)],
            HasScript = node is YamlScalarNode || _words.Exists(word => word.IsOfScript),
            IsPasted = _namesClient || node is YamlScalarNode { Style: ScalarStyle.Literal },
            Words = _words,
            ExportedWords = exports,
            Locals = [.. _assigned.Keys.Except(_exported)],
            Used = _used,
            Inserted = _inserted,
            Problems = [.. _problems.DistinctBy(problem => problem.Place)],
        };
    }

    private List<ScriptProblem> SummarizeShellProblems()
    {
        var problems = _shellProblems.DistinctBy(problem => problem.Place).OrderBy(problem => problem.Place).ToList();
        if (problems.Count <= MaxShellProblems)
        {
            return problems;
        }

        var lines = ShortList.Names([.. problems.Select(problem => $"{problem.Place.Line}").Distinct()], most: 5);
        const string Hint =
            "keep only the client's options and lines of the form NAME=value. On a machine that runs this script, "
            + "'ps -ww -o args= -C agave-validator' prints a command line that you can paste instead";
        return [new(problems[0].Place, $"this script needs a shell (lines {lines}), but Slipway does not run one", Hint)];
    }

    private void ReadListItem(YamlScalarNode text)
    {
        List<WordPart> parts = [.. ItemTokens().Matches(text.Value!).Select(token => ToPart(token, splits: false))];
        _words.Add(new(parts, Locate(text, 0), IsOfScript: false) { IsQuoted = text.Style != ScalarStyle.Plain });
    }

    private IEnumerable<ScriptProblem> FindSystemdPlaceholders() =>
        from word in _words.Concat(_assigned.Values)
        let placeholder = SystemdUnit.FindPlaceholder(word)
        where placeholder is not null
        select new ScriptProblem(
            word.Place,
            $"only systemd fills in '{placeholder}' here",
            "write the value; a variable that has this text belongs under variables"
        );

    private static WrittenArguments RefuseSize(YamlScalarNode text)
    {
        var message = $"with its variables, this has more than {MaxCharacters / 1024} KiB or {MaxWords} words";
        return new() { HasScript = true, Problems = [new(Locate(text, 0), message, "keep only the lines that start the client")] };
    }

    private void ReadText(YamlScalarNode text)
    {
        List<ArgumentWord> line = [];
        List<WordPart> parts = [];
        var lineBreaks = 0;
        var wordStartLine = 0;
        var depth = 0;
        var isQuoted = false;
        var isUnit = SystemdUnit.IsOne(text.Value!);
        var script = $"{(isUnit ? SystemdUnit.ToScript(text.Value!) : text.Value)}\n";
        var lastClosing = script.LastIndexOf(')');
        foreach (Match token in Tokens().Matches(script))
        {
            if (parts.Count == 0)
            {
                wordStartLine = lineBreaks;
                isQuoted = token.Value is ['"' or '\'', ..];
            }

            if (!token.Groups["gap"].Success)
            {
                AddParts(parts, token, Locate(text, lineBreaks), isQuoted: false);
            }
            else if (parts.Count > 0)
            {
                line.Add(new([.. parts], Locate(text, wordStartLine), true) { IsQuoted = isQuoted });
                parts.Clear();
            }

            CheckToken(text, token, lineBreaks, isUnit);
            depth = token.Value switch
            {
                _ when token.Index > lastClosing => 0,
                "(" or "$(" => depth + 1,
                ")" when depth > 0 => depth - 1,
                _ => depth,
            };

            // Options inside a shell array belong to the array's line, and do not begin the client's command.
            if (depth == 0 && token.Value is "\n" or ";")
            {
                ReadLine(line, isUnit);
                line.Clear();
            }

            lineBreaks += token.ValueSpan.Count('\n');
        }
    }

    /// <summary>Reports a token that YAML or systemd would read differently from a shell.</summary>
    private void CheckToken(YamlScalarNode text, Match token, int lineBreaks, bool isUnit)
    {
        var isComment = token.Groups["comment"].Success;
        if (isComment && text.Style != ScalarStyle.Literal)
        {
            _problems.Add(new(Locate(text, 0), "YAML joins these lines, so a comment would hide options", "begin the text with '|'"));
        }
        else if (isUnit && !isComment && SystemdUnit.ReadsDifferently(token.Value))
        {
            _problems.Add(new(Locate(text, lineBreaks), "systemd has its own rules for '\\' and ';'", "write the plain value in quotes"));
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
            var isShellSyntax = token.Value[0] is '$' or '`' or '{' or '(' or ')' or '|' or '&' or '<' or '>';
            (isShellSyntax ? _shellProblems : _problems).Add(new(place, message, hint));
        }
        else if (_expanded <= MaxCharacters && _assigned.TryGetValue(token.Groups["name"].Value, out var value))
        {
            _used.Add(token.Groups["name"].Value);
            _inserted.Add(value.Text);
            _expanded += value.Parts.Sum(part => part.Text.Length + 1);
            parts.AddRange(value.Parts.Select(part => part with { Splits = !isQuoted }));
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
            '$' or '`' => ($"'{refused}' needs a shell here, but Slipway does not run one", "write the value, or a variable as ${NAME}"),
            '{' => ("these braces need a shell or a template engine, but Slipway runs neither", "write each value"),
            ';' => ("';' ends the command before this option", "remove it, or put the comment on a separate line"),
            '(' or ')' => ("arrays and functions need a shell, but Slipway does not run one", "write one option per line"),
            '|' or '&' when refused.Length > 1 => ($"'{refused}' needs a shell, but Slipway does not run one", "remove this condition"),
            '|' or '&' or '<' or '>' => (
                $"'{refused}' needs a shell, but Slipway does not run one",
                "remove it, since Kubernetes keeps the log; put quotes around a value that has this character"
            ),
            _ => ($"found the character U+{(int)refused[0]:X4}", "type plain quotes and hyphens"),
        };

    private void ReadLine(List<ArgumentWord> line, bool isUnit)
    {
        var words = string.Join(' ', line.Select(word => word.Text));
        if (line is [] || HarmlessSet().IsMatch(words))
        {
            return;
        }

        var isOptionLine = line[0].Text is ['-' or '$', ..] && !Program().IsMatch(line[0].Text);
        if (isOptionLine)
        {
            _words.AddRange(line);
            _hasBegun = true;
            return;
        }

        // TryAssign records each assignment before the command as it is skipped.
        var rest = line.SkipWhile(word => word.Text is "export" or "exec" or "env" || TryAssign(word)).ToList();
        var isExport = line[0].Text == "export";
        var resetsExports = isUnit && isExport && line.Count == 1 && _exported.Count > 0;
        var mayExport = isExport && !_hasBegun && !resetsExports;
        if (mayExport && rest.TrueForAll(word => TryAssign(word) || BareName().IsMatch(word.Text)))
        {
            Export(line.Skip(1));
            return;
        }

        var startsClient = !isExport && !_hasBegun && rest is [var program, ..] && Program().IsMatch(program.Text);
        if (startsClient)
        {
            Export(line.SkipLast(rest.Count));
            _words.AddRange(rest.Skip(1));
            _hasBegun = true;
            _namesClient = true;
            return;
        }

        if (rest.Count > 0 || _hasBegun || resetsExports)
        {
            var (message, hint) = ExplainCommand(line);
            _doubts.Add((new(line[0].Place, message, hint), () => Matters(words)));
        }
    }

    private void Export(IEnumerable<ArgumentWord> words) => _exported.UnionWith(words.Select(word => word.Text.Split('=')[0]));

    /// <summary>
    /// True if the command affects the script's variables. 'set -a' has no effect if all variables are already exported, and neither does
    /// unsetting a variable that is never set.
    /// </summary>
    private bool Matters(string command) =>
        command.Split('=', ' ') switch
        {
            ["set", ..] when PlainSet().IsMatch(command) => _assigned.Keys.Except(_exported).Any(),
            ["UnsetEnvironment", .. var names] => names.Any(_assigned.ContainsKey),
            _ => true,
        };

    private (string Message, string Hint) ExplainCommand(List<ArgumentWord> line) =>
        line[0].Text.Split('=') switch
        {
            ["if" or "then" or "elif" or "else" or "fi" or "case" or "esac"] => (
                "a condition needs a shell, but Slipway does not run one",
                "keep only the lines of the branch that applies"
            ),
            ["EnvironmentFile", _] => ("the pod does not have this file", "set its variables under variables, or in variablesFrom"),
            ["UnsetEnvironment", ..] or ["ExecStart", ""] or ["export"] when line.Count == 1 => (
                "this line undoes other lines",
                "remove both"
            ),
            [var first, ..] when _hasBegun && (first == "export" || Assignment().IsMatch(line[0].Text)) => (
                "this variable is set after the command",
                "move the line to the top"
            ),
            ["set" or "export"] => (
                "Slipway reads only 'export NAME=VALUE', and a 'set' that changes no variables",
                "write one export per line instead, in a text that begins with '|'"
            ),
            _ when !_hasBegun && line.Exists(word => Program().IsMatch(word.Text)) => (
                "another program starts the client here, but Slipway runs only agave-validator",
                "remove the words before agave-validator"
            ),
            _ when line.Exists(word => Program().IsMatch(word.Text)) => (
                "the client or one of its options already appears above this line",
                "name agave-validator once, before all options"
            ),
            ["ExecStart", ..] when !_hasBegun => (
                "this unit starts a script or another program, which Slipway cannot read",
                "paste the script that has the options of agave-validator instead"
            ),
            _ => ("this is another command, but Slipway runs only agave-validator", "keep only variables, agave-validator and its options"),
        };

    private bool TryAssign(ArgumentWord word)
    {
        // Quoted text begins with an empty part, as in export "NAME=value".
        List<WordPart> parts = [.. word.Parts.SkipWhile(part => part.Text.Length == 0)];
        if (parts is [] || Assignment().Match(parts[0].Text) is not { Success: true } match)
        {
            return false;
        }

        var name = match.Groups["name"].Value;

        // Do not apply the override again to a variable that was already assigned and used, because this assignment may append to it.
        var value = _assigned.ContainsKey(name) && _used.Contains(name) ? null : overrides?.GetValueOrDefault(name);
        _assigned[name] = word with { Parts = value is not null ? [new(value)] : [new(parts[0].Text[match.Length..]), .. parts.Skip(1)] };
        return true;
    }

    private Dictionary<string, ArgumentWord> ReadExports()
    {
        var exports = _assigned.Where(variable => _exported.Contains(variable.Key)).ToDictionary();
        _problems.AddRange(
            from variable in exports
            where variable.Value.Parts.Any(part => part.Variable is not null && !VariableReference.MayBeIn(part.Text))
            // Do not name the variable: in a password such as "Pa$sword", its name is a part of the secret.
            select new ScriptProblem(
                variable.Value.Place,
                $"{variable.Key} uses a variable that the script does not set",
                "write a variable of the spec as ${name}; single quotes keep a literal '$'"
            )
        );
        return exports;
    }

    private WordPart ToPart(Match token, bool splits)
    {
        if (token.Groups["name"] is not { Success: true } name)
        {
            return new(token.Groups["text"].Value);
        }

        _used.Add(name.Value);
        return new(token.Value, name.Value, splits);
    }

    /// <summary>Maps a line of the text to its position in the file. Only a literal block ('|') preserves line breaks.</summary>
    private static (int Line, int Column) Locate(YamlScalarNode text, int lineBreaks) =>
        text.Style == ScalarStyle.Literal ? ((int)text.Start.Line + 1 + lineBreaks, 1) : ((int)text.Start.Line, (int)text.Start.Column);

    [GeneratedRegex(
        $$"""
            (?<gap> \s | (?<comment> (?<!\S)\#.* | ;(?<=(?:^|\n)[ \t]*;).* )
              | ;(?!(?=[ \t]*-)(?<=--.*[ \t];))                     # between options it may be meant as a comment
              | \\[ \t]+\n(?!\z) | \\(?=\s*\z) | (?<!\S)\\[ \t] )  # a backslash that ended a line before it was pasted
            | (?<nothing> \\\n | "\$@" | \$@ | (?<=^|\n)\$[ ] )     # a script has no arguments here; the last is a prompt
            | '(?<text>[^']*)'
            | "(?<quoted>(?>[^"\\]|\\[\s\S])*)"
            | \\(?<text>.)
            | {{Variable}}
            | (?<refused> \{[{%] | \{[\w.-]*(?:,|\.\.) )            # a template, or a list such as {2,3}
            | (?<text>[^\s'"\\$`|&;<>(){\u2013\u2014\u2018-\u201f\p{C}]+ | \{)
            | (?<refused>\$[({]?|\|\||&&|.)
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Tokens();

    [GeneratedRegex($$"""(?<nothing>\\\n)|\\(?<text>[$`"\\])|{{Variable}}|(?<refused>`|\$[({@*\d])|(?<text>[^\\$`]+|.)""")]
    private static partial Regex QuotedTokens();

    [GeneratedRegex(Variable + @"|(?<text>[^$]+|\$\$?)")]
    private static partial Regex ItemTokens();

    /// <summary>Matches a list item that is a whole script line rather than a single word.</summary>
    [GeneratedRegex(
        """
            ^--?[A-Za-z][\w-]* (?: \s | =(?:".*"|'.*')(?:\s|$) | =\S*\s+--[a-z] | (?:=.*)?\\$ )
            | \s\\\s*$
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex ScriptLine();

    /// <summary>Matches a 'set' that neither exports all variables nor sets positional arguments.</summary>
    [GeneratedRegex(@"^set( [-+][b-zA-Z]+| \+a| (?!allexport)[a-z]+)*$")]
    private static partial Regex HarmlessSet();

    /// <summary>Matches a 'set' that sets no positional arguments.</summary>
    [GeneratedRegex(@"^set( [-+][a-zA-Z]+| [a-z]+)*$")]
    private static partial Regex PlainSet();

    [GeneratedRegex($"^{Name}$")]
    private static partial Regex BareName();

    /// <summary>Matches a variable assignment. The excluded names are systemd keys, not variables.</summary>
    [GeneratedRegex("^(?!ExecStart|EnvironmentFile=|UnsetEnvironment=)" + Name + "=")]
    private static partial Regex Assignment();

    [GeneratedRegex("^(?!-)(.*[/=])?(agave|solana)-validator$")]
    private static partial Regex Program();
}
