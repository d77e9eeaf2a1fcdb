namespace Slipway.MachineConfig.Schema;

/// <summary>The table of schema-fields.txt: a tree by indentation, <c>KIND SINCE</c> and below it <c>NAME TYPE SINCE GONE</c>.</summary>
internal sealed class FieldCatalog
{
    private static readonly Lazy<FieldCatalog> s_talos = new(() => new FieldCatalog(EmbeddedTable.Lines("schema-fields.txt")));

    private readonly Dictionary<string, CatalogField> _kinds = new(StringComparer.Ordinal);

    public FieldCatalog(IEnumerable<string> lines)
    {
        var open = new List<CatalogField>();
        foreach (var line in lines)
        {
            var depth = line.Length - line.TrimStart().Length;
            var words = line.TrimStart().Split(' ');
            open.RemoveRange(depth, open.Count - depth);
            if (depth == 0)
            {
                var kind = new CatalogField(words[0], "map", ReleaseLine.Parse(words[1]));
                _kinds[kind.Name] = kind;
                open.Add(kind);
            }
            else
            {
                var field = new CatalogField(words[0], words[1], words.Length > 2 ? ReleaseLine.Parse(words[2]) : open[^1].Since);
                open[^1].Add(field);
                open.Add(field);
            }
        }

        Newest = _kinds.Values.Max(kind => kind.Since);
    }

    public static FieldCatalog Talos => s_talos.Value;

    /// <summary>The newest line that the table knows; of what comes after it nothing can be said.</summary>
    public ReleaseLine Newest { get; }

    public IReadOnlyDictionary<string, CatalogField> Kinds => _kinds;
}

/// <summary>A field, or a whole document kind, and since when Talos knows it.</summary>
/// <param name="Since">The first line whose schema has it; the oldest schema is that of 1.8, so 1.8 means 1.8 or before.</param>
internal sealed record CatalogField(string Name, string Type, ReleaseLine Since)
{
    private readonly Dictionary<string, CatalogField> _children = new(StringComparer.Ordinal);

    /// <summary>By name; <c>*</c> is any key of a map and <c>-</c> an element of a list.</summary>
    public IReadOnlyDictionary<string, CatalogField> Children => _children;

    public void Add(CatalogField child) => _children[child.Name] = child;
}
