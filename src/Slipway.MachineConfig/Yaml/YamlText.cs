using Slipway.MachineConfig.Diagnostics;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// Parses YAML into nodes that preserve key order, scalar text and style. Invalid input produces findings with line and column, never an
/// exception or a stack overflow. The nodes are safe to walk: every mapping key is a scalar, no node contains itself, and expanded aliases
/// stay within the limits.
/// </summary>
public static class YamlText
{
    /// <summary>
    /// The parser events of valid texts, because a patch is read once for each node and scanning dominates the cost. Events are immutable,
    /// and each caller builds separate nodes from them.
    /// </summary>
    private static readonly TextCache<Tuple<YamlLimits, IReadOnlyList<ParsingEvent>>> s_scanned = new();

    /// <summary>The roots of all non-empty documents in <paramref name="text"/>; none when there are error findings.</summary>
    /// <param name="file">The file name to use in findings.</param>
    public static IReadOnlyList<YamlNode> Load(string file, string text, ICollection<Diagnostic> findings, YamlLimits? limits = null)
    {
        var own = new List<Diagnostic>();
        var roots = LoadLeniently(file, text, own, limits);
        own.ForEach(findings.Add);
        return own.Count == 0 ? roots : [];
    }

    /// <summary>
    /// Like <see cref="Load"/>, but continues with the first value of a duplicate key, so that the caller can report further problems. The
    /// duplicate is still reported as an error.
    /// </summary>
    internal static IReadOnlyList<YamlNode> LoadLeniently(
        string file,
        string text,
        ICollection<Diagnostic> findings,
        YamlLimits? limits = null
    )
    {
        limits ??= YamlLimits.Default;
        var own = new List<Diagnostic>();
        var roots = Parse(file, text, own, limits);
        var causes = own.Count == 0 || text.Length > limits.Characters ? [] : TypedText.FindCauses(file, text, own, mended =>
                {
                    var left = new List<Diagnostic>();
                    Parse(file, mended, left, limits);
                    return left;
                });
        foreach (var finding in causes.Count > 0 ? causes : own)
        {
            findings.Add(finding);
        }

        return causes.Count > 0 ? [] : roots;
    }

    private static List<YamlNode> Parse(string file, string text, List<Diagnostic> findings, YamlLimits limits)
    {
        if (text.StartsWith('\uFEFF'))
        {
            text = text[1..];
        }

        if (YamlCharacters.FirstProblem(file, text, limits) is { } problem)
        {
            findings.Add(problem);
            return [];
        }

        if (SopsFile.Finding(file, text) is { } encrypted)
        {
            findings.Add(encrypted);
            return [];
        }

        var scan = new YamlScanState(file, limits, findings);
        try
        {
            var events = s_scanned.Find(text) is { } kept && kept.Item1 == limits ? kept.Item2 : null;
            if (events is null)
            {
                if (!scan.Run(text))
                {
                    return [];
                }

                events = scan.Events;
                if (findings.Count == 0)
                {
                    s_scanned.Add(text, Tuple.Create(limits, events));
                }
            }

            var stream = new YamlStream();
            stream.Load(new YamlReplay(events));
            return [.. stream.Documents.Select(document => document.RootNode).Where(root => !IsEmpty(root))];
        }
        catch (YamlException error)
        {
            // When the parser wraps an exception, the inner message is the useful one.
            var message = (error.InnerException ?? error).Message;
            var line = text.Split('\n').ElementAtOrDefault((int)error.Start.Line - 1) ?? "";
            var hint = line.Contains("${", StringComparison.Ordinal)
                ? "inside brackets, put quotes around a value with a variable: \"${name}\""
                : "check the indentation, quotes and brackets before this place";
            findings.Add(
                line.TrimStart().StartsWith("```", StringComparison.Ordinal)
                    ? Unreadable(file, error.Start, "this line is a Markdown code fence", "delete the lines with ```")
                    : Unreadable(file, error.Start, message, hint)
            );
        }
        catch (Exception error)
            when (error is InvalidOperationException or ArgumentException or FormatException or OverflowException or EndOfStreamException)
        {
            // For some input, such as an unclosed '[' before 'b:', the scanner throws a generic exception without a position.
            findings.Add(
                Unreadable(
                    file,
                    scan.Reached,
                    "the rest of the text cannot be parsed",
                    "look for an unclosed bracket or quote near this place"
                )
            );
        }

        return [];
    }

    /// <summary>True for the root node of an empty document, or for an explicit null.</summary>
    public static bool IsEmpty(YamlNode node) => node is YamlScalarNode scalar && YamlScalars.KindOf(scalar) == YamlScalarKind.Null;

    private static Diagnostic Unreadable(string file, Mark at, string message, string hint) =>
        Diagnostic.AtLine(
            file,
            Math.Max((int)at.Line, 1),
            Math.Max((int)at.Column, 1),
            $"not valid YAML: {Excerpt.Clean(message.TrimEnd('.'), 160)}",
            hint: hint
        );
}

/// <summary>Plays recorded events to YamlDotNet's node loader.</summary>
internal sealed class YamlReplay(IReadOnlyList<ParsingEvent> events) : IParser
{
    private int _next;

    public ParsingEvent? Current { get; private set; }

    public bool MoveNext()
    {
        Current = _next < events.Count ? events[_next++] : null;
        return Current is not null;
    }
}
