using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Arguments as written in the spec: split into words, with their variables not yet expanded.</summary>
internal sealed record WrittenArguments
{
    /// <summary>The YAML list or text, which is parsed again with each node's variables.</summary>
    public YamlNode Source { get; init; } = new YamlSequenceNode();

    /// <summary>The list's items, or the text as a single item.</summary>
    public IReadOnlyList<string> Texts { get; init; } = [];

    /// <summary>True if the arguments include script text, which may also contain assignments and comments.</summary>
    public bool HasScript { get; init; }

    /// <summary>
    /// True for a literal block, or for text that names the client's program. Such text may have been written for another machine.
    /// </summary>
    public bool IsPasted { get; init; }

    public IReadOnlyList<ArgumentWord> Words { get; init; } = [];

    /// <summary>The variables that the start script exports to the client.</summary>
    public IReadOnlyDictionary<string, ArgumentWord> ExportedWords { get; init; } = new Dictionary<string, ArgumentWord>();

    /// <summary>The text of <see cref="ExportedWords"/>, with their references to the spec's variables.</summary>
    public IReadOnlyDictionary<string, string> Exports => FillExports(new Dictionary<string, string>());

    /// <summary>The variables that a script sets and does not export.</summary>
    public IReadOnlyList<string> Locals { get; init; } = [];

    /// <summary>The variables that the arguments reference.</summary>
    public IReadOnlySet<string> Used { get; init; } = new HashSet<string>();

    /// <summary>The values that were substituted for references to the script's own variables.</summary>
    public IReadOnlySet<string> Inserted { get; init; } = new HashSet<string>();

    public IReadOnlyList<ScriptProblem> Problems { get; init; } = [];

    public Dictionary<string, string> FillExports(IReadOnlyDictionary<string, string> variables) =>
        ExportedWords.ToDictionary(
            export => export.Key,
            export => string.Concat(export.Value.Parts.Select(part => variables.GetValueOrDefault(part.Variable ?? "", part.Text)))
        );
}

/// <summary>One word of a command line, with its position in cluster.yaml.</summary>
/// <param name="IsOfScript">True if the word comes from script text. False for a list item, in which a dollar sign can be literal.</param>
internal sealed record ArgumentWord(IReadOnlyList<WordPart> Parts, (int Line, int Column) Place, bool IsOfScript)
{
    /// <summary>True if the word begins with a quote.</summary>
    public bool IsQuoted { get; init; }

    public string Text => string.Concat(Parts.Select(part => part.Text));

    /// <summary>The text split at whitespace, because one variable may contain many options.</summary>
    public IEnumerable<string> Pieces => Text.Split().Where(piece => piece.Length > 0);

    public Diagnostic ToError(string file, string message) => Diagnostic.AtLine(file, Place.Line, Place.Column, message);
}

/// <summary>A part of a word: plain text, or a variable reference as it was written.</summary>
/// <param name="Splits">True for a variable outside quotes, whose value a shell splits at blanks.</param>
internal sealed record WordPart(string Text, string? Variable = null, bool Splits = false);

/// <summary>A problem in a start script, such as a construct that requires a shell.</summary>
internal sealed record ScriptProblem((int Line, int Column) Place, string Message, string Hint);
