using System.Text;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace Slipway.Cli.Output;

/// <param name="Text">Returns a cell's text, which may have several lines. Null is printed as a dash.</param>
internal sealed record Column<T>(string Title, Func<T, string?> Text, Func<T, Color>? Tint = null)
{
    /// <summary>True for a column that moves below its row first when the terminal is too narrow.</summary>
    public bool IsDetail { get; init; }

    /// <summary>The minimum width of a right-aligned column, so that successive tables line up. 0 leaves the column left-aligned.</summary>
    public int FigureWidth { get; init; }
}

/// <summary>
/// Prints tables without borders. On a terminal that is too narrow, long sentences are wrapped in their column, and columns that still do
/// not fit move beneath each row as <c>title: value</c>. Nothing is cut off. A pipe or a file always gets all columns in the row.
/// </summary>
internal static class Tables
{
    private const string Gap = "  ";

    /// <summary>The minimum width to which a column is wrapped. Narrower text is unreadable.</summary>
    private const int MinWrapped = 28;

    public static void Table<T>(this IAnsiConsole console, IEnumerable<T> rows, params Column<T>[] columns) =>
        console.Rows(rows, columns, heading: true);

    /// <param name="heading">False for rows that continue a table.</param>
    public static void Rows<T>(this IAnsiConsole console, IEnumerable<T> rows, Column<T>[] columns, bool heading)
    {
        var items = rows.ToList();
        var all = columns.Select(column => Measure(column, items)).ToList();
        var width = console.GetWidth();
        var kept = Fit(all, width);
        var beneath = all.Except(kept).ToList();
        var text = new TintedText();
        if (heading)
        {
            WriteRow(text, kept, column => new Cell([column.Title], Color.Default));
        }

        for (var row = 0; row < items.Count; row++)
        {
            WriteRow(text, kept, column => column.Cells[row]);
            WriteBeneath(text, beneath, row, width);
        }

        console.Write(text);
    }

    /// <summary>
    /// Measures the display width, with a fast path for ASCII. Spectre's Unicode lookup for each character dominates the time for a long
    /// table.
    /// </summary>
    private static int Size(string text) => text.AsSpan().ContainsAnyExceptInRange(' ', '~') ? text.GetCellWidth() : text.Length;

    private static ColumnLayout Measure<T>(Column<T> column, List<T> items)
    {
        List<Cell> cells = [.. items.Select(item => new Cell(Lines(column.Text(item)), column.Tint?.Invoke(item) ?? Color.Default))];
        var widest = cells.SelectMany(cell => cell.Lines).Append(column.Title).Max(Size);
        return new ColumnLayout(column.Title, cells, column.IsDetail, column.FigureWidth > 0)
        {
            Width = Math.Max(widest, column.FigureWidth),
        };

        // Escape before measuring, because the escape sequences add width.
        static string[] Lines(string? text) => Array.ConvertAll(text?.ReplaceLineEndings("\n").Split('\n') ?? [], PlainText.Escape);
    }

    /// <summary>Chooses the columns that fit in the row. The first column always stays, because it identifies the row.</summary>
    private static List<ColumnLayout> Fit(List<ColumnLayout> all, int width)
    {
        var kept = all.ToList();
        while (Excess() is > 0 and var excess)
        {
            var widest = kept.Skip(1).MaxBy(column => column.Width);
            if (kept.Skip(1).LastOrDefault(column => column.IsDetail) is { } detail)
            {
                kept.Remove(detail);
            }
            else if (widest is null)
            {
                kept[0].Width = width;
            }
            else if (widest.Width - excess >= Math.Max(MinWrapped, widest.LongestWord))
            {
                widest.Width -= excess;
            }
            else
            {
                kept.Remove(widest);
            }
        }

        return kept;

        int Excess() => kept.Sum(column => column.Width + Gap.Length) - Gap.Length - width;
    }

    private static void WriteRow(TintedText text, List<ColumnLayout> columns, Func<ColumnLayout, Cell> cellIn)
    {
        var cells = columns.ConvertAll(column => cellIn(column).WrapTo(column.Width));
        var height = cells.Max(cell => cell.Lines.Length);
        for (var line = 0; line < height; line++)
        {
            var blank = 0;
            for (var at = 0; at < cells.Count; at++)
            {
                var part = line < cells[at].Lines.Length ? cells[at].Lines[line] : "";
                var spare = columns[at].Width - Size(part);
                if (part.Length > 0)
                {
                    var lead = columns[at].IsFigure ? spare : 0;
                    text.Append(blank + lead, part, cells[at].Tint);
                    blank = -lead;
                }

                blank += spare + Gap.Length;
            }

            text.EndLine();
        }
    }

    private static void WriteBeneath(TintedText text, List<ColumnLayout> columns, int row, int width)
    {
        var told = columns.FindAll(column => column.Cells[row].Lines.Any(line => line.Length > 0));
        var room = width - Gap.Length;
        var used = 0;
        foreach (var column in told)
        {
            var cell = column.Cells[row];
            var pair = $"{column.Title.ToLowerInvariant()}: {string.Join(", ", cell.Lines)}";
            foreach (var (index, part) in Break(pair, room - Gap.Length).Index())
            {
                if (used > 0 && (index > 0 || used + Size(part) > room))
                {
                    text.EndLine();
                    used = 0;
                }

                var lead = index > 0 ? 2 * Gap.Length : Gap.Length;
                text.Append(lead, part, cell.Tint);
                used += lead + Size(part);
            }
        }

        if (told.Count > 0)
        {
            text.EndLine();
        }
    }

    /// <summary>Breaks between words, and inside a word that is wider than a line.</summary>
    private static IEnumerable<string> Break(string text, int width) =>
        Size(text) <= width
            ? [text]
            : TextWrapping.Wrap(text, 0, width).SelectMany(line => line.Chunk(width), (_, part) => new string(part));

    private sealed record Cell(string[] Lines, Color Tint)
    {
        public Cell WrapTo(int width) =>
            Lines is [var only] && Size(only) <= width
                ? this
                : this with
                {
                    Lines = [.. Lines.DefaultIfEmpty("-").SelectMany(line => Break(line, width))],
                };
    }

    /// <summary>Colored text that is already laid out. Spectre's own text types would split it into words and measure each again.</summary>
    private sealed class TintedText : Renderable
    {
        private readonly List<Segment> _segments = [];
        private readonly StringBuilder _plain = new();

        public void Append(int blanks, string text, Color tint)
        {
            _plain.Append(' ', blanks);
            if (tint == Color.Default)
            {
                _plain.Append(text);
            }
            else
            {
                Add(new Segment(text, new Style(tint)));
            }
        }

        public void EndLine() => Add(Segment.LineBreak);

        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) => _segments;

        private void Add(Segment next)
        {
            _segments.AddRange(new Segment(_plain.ToString()), next);
            _plain.Clear();
        }
    }

    /// <summary>A column with its cells, and the width that it gets.</summary>
    private sealed class ColumnLayout(string title, IReadOnlyList<Cell> cells, bool isDetail, bool isFigure)
    {
        public string Title => title;

        public IReadOnlyList<Cell> Cells => cells;

        public bool IsDetail => isDetail;

        public bool IsFigure => isFigure;

        public int Width { get; set; }

        public int LongestWord => cells.SelectMany(cell => cell.Lines).Append(title).SelectMany(line => line.Split(' ')).Max(Size);
    }
}
