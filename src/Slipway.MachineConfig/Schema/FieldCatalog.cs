namespace Slipway.MachineConfig.Schema;

/// <summary>
/// The field catalog in schema-fields.txt, an indented tree. Each <c>KIND SINCE</c> line is followed by <c>NAME TYPE SINCE GONE</c> lines
/// for its fields.
/// </summary>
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

    /// <summary>The newest Talos minor version in the table. Later versions are unknown.</summary>
    public ReleaseLine Newest { get; }

    public IReadOnlyDictionary<string, CatalogField> Kinds => _kinds;
}

/// <summary>A field or document kind, with the Talos version that introduced it.</summary>
/// <param name="Since">
/// The first minor version whose schema contains the field. The oldest schema is 1.8, so 1.8 means 1.8 or earlier.
/// </param>
internal sealed record CatalogField(string Name, string Type, ReleaseLine Since)
{
    private readonly Dictionary<string, CatalogField> _children = new(StringComparer.Ordinal);

    /// <summary>The child fields by name; <c>*</c> matches any map key and <c>-</c> matches a list element.</summary>
    public IReadOnlyDictionary<string, CatalogField> Children => _children;

    public void Add(CatalogField child) => _children[child.Name] = child;
}
