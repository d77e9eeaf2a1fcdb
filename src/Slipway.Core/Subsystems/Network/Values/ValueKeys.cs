namespace Slipway.Core.Cilium;

/// <summary>The values that one release of Cilium's chart reads, with their types.</summary>
/// <param name="types">The types of each path, in the format of <see cref="TypesOf"/>.</param>
internal sealed class ValueKeys(ReleaseVersion chart, IReadOnlyDictionary<string, string> types)
{
    public const string OpenMap = "object*";

    public const string Refused = "refused";

    public ReleaseVersion Chart => chart;

    /// <summary>The paths of all values. Keys are joined by '/', because keys such as <c>kubernetes.io</c> contain dots.</summary>
    public IEnumerable<string> Paths => types.Keys;

    public static string ParentOf(string path) => path[..Math.Max(path.LastIndexOf('/'), 0)];

    /// <summary>
    /// Returns the JSON Schema types joined by '|', or a marker such as <see cref="Refused"/>; null if the chart does not read the path.
    /// </summary>
    public string? TypesOf(string path) => types.GetValueOrDefault(path);

    public ValueKinds KindsOf(string path) =>
        (TypesOf(path)?.Split('|') ?? []).Aggregate(ValueKinds.None, (all, type) => all | Parse(type));

    public bool Reads(string path) => KindsOf(path) is not (ValueKinds.None or ValueKinds.Refused);

    public IEnumerable<string> ChildrenOf(string path) =>
        Paths.Where(child => ParentOf(child) == path && Reads(child)).Select(child => child[(child.LastIndexOf('/') + 1)..]);

    private static ValueKinds Parse(string type) =>
        type switch
        {
            "string" => ValueKinds.Text,
            "integer" => ValueKinds.Integer,
            "number" => ValueKinds.Number | ValueKinds.Integer,
            "boolean" => ValueKinds.Boolean,
            "array" => ValueKinds.List,
            "object" => ValueKinds.Map,
            OpenMap => ValueKinds.Map | ValueKinds.OpenMap,
            "null" => ValueKinds.Null,
            Refused => ValueKinds.Refused,
            _ => ValueKinds.Any,
        };
}

/// <summary>Allowed types of a chart value, as a set of JSON Schema types.</summary>
[Flags]
internal enum ValueKinds
{
    None = 0,
    Text = 1,
    Integer = 2,
    Number = 4,
    Boolean = 8,
    List = 16,
    Map = 32,
    Null = 64,

    /// <summary>The chart reads the value but declares no type.</summary>
    Any = 128,

    /// <summary>
    /// A map with arbitrary keys that the chart passes to a Kubernetes object, such as annotations, affinity or resources.
    /// </summary>
    OpenMap = 256,

    /// <summary>The chart reads the value only to fail if it is set.</summary>
    Refused = 512,
}
