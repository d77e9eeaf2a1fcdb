using Slipway.MachineConfig.Diagnostics;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Slipway.MachineConfig.Yaml;

/// <summary>
/// The first pass over a YAML text. It uses the event stream, which is iterative and handles any nesting depth. It rejects input that would
/// break the node loader or later code: excessive depth, alias bombs, self-referencing collections and collections as keys. It also reports
/// duplicate keys, and records the events without their duplicate values.
/// </summary>
internal sealed class YamlScanState(string file, YamlLimits limits, ICollection<Diagnostic> findings)
{
    private readonly Stack<Level> _levels = new();
    private readonly Dictionary<string, Extent> _anchors = new(StringComparer.Ordinal);
    private readonly HashSet<string> _open = new(StringComparer.Ordinal);
    private readonly List<ParsingEvent?> _events = [];
    private long _total;
    private long _characters;
    private int _skipping;
    private int _skipTo = -1;

    public IReadOnlyList<ParsingEvent> Events => [.. _events.OfType<ParsingEvent>()];

    /// <summary>The last position scanned, for errors that carry no position.</summary>
    public Mark Reached { get; private set; } = Mark.Empty;

    /// <summary>Scans the text. Returns false, and adds a finding, if the text must not be loaded.</summary>
    public bool Run(string text)
    {
        _characters = text.Length;
        var parser = new Parser(new StringReader(text));
        while (parser.MoveNext())
        {
            if (parser.Current is not { } current)
            {
                continue;
            }

            Reached = current.End;
            var problem = current switch
            {
                DocumentStart => StartDocument(),
                SequenceStart or MappingStart => Open((NodeEvent)current),
                SequenceEnd or MappingEnd => Close(),
                Scalar scalar => Value(scalar, new Extent(1, 0, scalar.Value.Length)),
                AnchorAlias alias => Alias(alias),
                _ => null,
            };
            if (problem is not null)
            {
                findings.Add(problem);
                return false;
            }

            Record(current);
        }

        return true;
    }

    private Diagnostic? StartDocument()
    {
        // An anchor is valid only within its document (YAML 1.2, section 3.2.2.2).
        _anchors.Clear();
        return null;
    }

    private Diagnostic? Open(NodeEvent current)
    {
        if (_levels.Count >= limits.Depth)
        {
            return Finding(current, $"nested more than {limits.Depth} levels deep");
        }

        if (IsKey)
        {
            return Finding(
                current,
                "a list or mapping as a key",
                "plain text before the ':'",
                "put quotes around a key that starts with '[', '{' or '?'"
            );
        }

        if (Add(current, 1) is { } tooMany)
        {
            return tooMany;
        }

        var anchor = current.Anchor.IsEmpty ? null : current.Anchor.Value;
        // A nested collection may reuse its parent's anchor name. The name counts as open until the outermost of these collections ends.
        var isOutermost = anchor is not null && _open.Add(anchor);
        _levels.Push(new Level(current is MappingStart, anchor, isOutermost));
        return null;
    }

    private Diagnostic? Close()
    {
        var level = _levels.Pop();
        var extent = new Extent(level.Nodes + 1, level.Height + 1, level.Characters);
        if (level.Anchor is { } anchor)
        {
            _anchors[anchor] = extent;
            if (level.IsOutermost)
            {
                _open.Remove(anchor);
            }
        }

        Grow(extent);
        return null;
    }

    private Diagnostic? Value(Scalar scalar, Extent extent)
    {
        if (!scalar.Anchor.IsEmpty)
        {
            _anchors[scalar.Anchor.Value] = extent;
        }

        if (Add(scalar, extent.Nodes) is { } tooMany)
        {
            return tooMany;
        }

        if (IsKey)
        {
            NoteKey(scalar);
        }

        Grow(extent);
        return null;
    }

    private Diagnostic? Alias(AnchorAlias alias)
    {
        var name = alias.Value.Value;
        if (IsKey)
        {
            return Finding(
                alias,
                $"alias *{Excerpt.Clean(name, 40)} as a key",
                "plain text before the ':'",
                "write the key out; a '*' at the start of text needs quotes"
            );
        }

        if (_open.Contains(name))
        {
            return Finding(
                alias,
                $"alias *{Excerpt.Clean(name, 40)} is inside the value that it refers to",
                null,
                "a value cannot contain itself"
            );
        }

        if (!_anchors.TryGetValue(name, out var extent))
        {
            return Finding(
                alias,
                // Omit the alias name, which may be an unquoted password.
                "an alias without an anchor",
                "an anchor of the same name before it",
                "a '*' at the start of text needs quotes"
            );
        }

        if (_levels.Count + extent.Height > limits.Depth)
        {
            return Finding(alias, $"nested more than {limits.Depth} levels deep when aliases are followed");
        }

        if (Add(alias, extent.Nodes) is { } tooMany)
        {
            return tooMany;
        }

        _characters += extent.Characters;
        if (_characters > limits.Characters)
        {
            return Finding(alias, $"more than {limits.Characters:N0} characters when aliases are followed");
        }

        Grow(extent);
        return null;
    }

    private bool IsKey => _levels.TryPeek(out var level) && level.ExpectsKey;

    private Diagnostic? Add(ParsingEvent current, long nodes)
    {
        _total += nodes;
        return _total > limits.Nodes ? Finding(current, $"more than {limits.Nodes:N0} values when aliases are followed") : null;
    }

    /// <summary>Adds a completed child to the totals of the open collection.</summary>
    private void Grow(Extent extent)
    {
        if (_levels.TryPeek(out var level))
        {
            level.Nodes += extent.Nodes;
            level.Characters += extent.Characters;
            level.Height = Math.Max(level.Height, extent.Height);
            level.Children++;
        }
    }

    private void NoteKey(Scalar scalar)
    {
        var keys = _levels.Peek().Keys;
        if (limits.LastKeyWins && keys.Remove(scalar.Value, out var earlier))
        {
            DropPair(earlier.Event);
        }

        if (keys.TryAdd(scalar.Value, ((int)scalar.Start.Line, _events.Count)))
        {
            return;
        }

        findings.Add(
            Finding(
                scalar,
                $"key {Excerpt.Quote(scalar.Value)} is given twice; first on line {keys[scalar.Value].Line}",
                "each key once",
                "keep one of the two"
            )
        );
        // This key and the next complete value are not recorded, so that the loader sees the first value only.
        _skipping = Math.Max(_skipping, 1);
        if (_skipTo < 0)
        {
            _skipTo = _levels.Count;
        }
    }

    /// <summary>Drops a recorded key and its value. Their events are set to null, so that the indexes of other keys stay valid.</summary>
    private void DropPair(int key)
    {
        var depth = 0;
        for (var at = key; at <= key + 1 || depth > 0; at++)
        {
            depth += _events[at]?.NestingIncrease ?? 0;
            _events[at] = null;
        }
    }

    private void Record(ParsingEvent current)
    {
        if (_skipTo < 0)
        {
            _events.Add(current);
            return;
        }

        // Skip the key first, then its value, which ends when the depth returns to the key's level.
        if (_skipping == 1)
        {
            _skipping = 2;
        }
        else if (_levels.Count == _skipTo)
        {
            _skipping = 0;
            _skipTo = -1;
        }
    }

    private Diagnostic Finding(ParsingEvent current, string message, string? expected = null, string? hint = null) =>
        Diagnostic.AtLine(file, (int)current.Start.Line, (int)current.Start.Column, message, expected, hint);

    /// <param name="Nodes">The number of values, including this value, with aliases expanded.</param>
    /// <param name="Height">The number of nested collection levels, including this value.</param>
    /// <param name="Characters">The total length of its keys and scalars, with aliases expanded.</param>
    private readonly record struct Extent(long Nodes, int Height, long Characters);

    private sealed class Level(bool isMapping, string? anchor, bool isOutermost)
    {
        private Dictionary<string, (int Line, int Event)>? keys;

        public string? Anchor { get; } = anchor;

        public bool IsOutermost { get; } = isOutermost;

        public long Nodes { get; set; }

        public long Characters { get; set; }

        public int Height { get; set; }

        public int Children { get; set; }

        public bool ExpectsKey => isMapping && Children % 2 == 0;

        /// <summary>The keys seen so far in this map, each with its line and the index of its parser event.</summary>
        public Dictionary<string, (int Line, int Event)> Keys => keys ??= new(StringComparer.Ordinal);
    }
}
