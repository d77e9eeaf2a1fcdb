using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>These are arguments as the spec has them: split into words, with their variables still in them.</summary>
internal sealed record WrittenArguments
{
    /// <summary>The list or the text, which is read again with the variables of each node.</summary>
    public YamlNode Source { get; init; } = new YamlSequenceNode();

    /// <summary>The items of the list, or the one text.</summary>
    public IReadOnlyList<string> Texts { get; init; } = [];

    /// <summary>A script may have more than its words: assignments and comments.</summary>
    public bool HasScript { get; init; }

    /// <summary>True for a block of lines or a text that names the client, which may have been written for another machine.</summary>
    public bool IsPasted { get; init; }

    public IReadOnlyList<ArgumentWord> Words { get; init; } = [];

    /// <summary>A start script gives these variables to the client.</summary>
    public IReadOnlyDictionary<string, string> Exports { get; init; } = new Dictionary<string, string>();

    /// <summary>The variables that a script sets and does not export.</summary>
    public IReadOnlyList<string> Locals { get; init; } = [];

    /// <summary>The variables whose values it uses.</summary>
    public IReadOnlySet<string> Used { get; init; } = new HashSet<string>();

    /// <summary>The values that the script's own variables had where it used them.</summary>
    public IReadOnlySet<string> Inserted { get; init; } = new HashSet<string>();

    public IReadOnlyList<ScriptProblem> Problems { get; init; } = [];
}

/// <summary>This is one word of a command line, with its place in cluster.yaml.</summary>
/// <param name="IsOfScript">False for an item of a list, in which a dollar sign need not begin a variable.</param>
internal sealed record ArgumentWord(IReadOnlyList<WordPart> Parts, (int Line, int Column) Place, bool IsOfScript)
{
    /// <summary>It begins with a quote.</summary>
    public bool IsQuoted { get; init; }

    public string Text => string.Concat(Parts.Select(part => part.Text));

    /// <summary>The text split at blanks: a variable may hold many options.</summary>
    public IEnumerable<string> Pieces => Text.Split().Where(piece => piece.Length > 0);
}

/// <summary>A part is plain text, or the use of a variable as it was written.</summary>
/// <param name="Splits">True for a variable outside quotes, whose value a shell splits at blanks.</param>
internal sealed record WordPart(string Text, string? Variable = null, bool Splits = false);

/// <summary>This is something in a start script that only a shell could do.</summary>
internal sealed record ScriptProblem((int Line, int Column) Place, string Message, string Hint);
