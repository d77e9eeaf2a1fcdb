using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Tables;

/// <summary>A list as a meta.k8s.io/v1 Table: the columns that kubectl prints.</summary>
internal static partial class ObjectTable
{
    public static JsonObject Render(
        ResourceType type,
        IReadOnlyList<StoredObject> items,
        JsonObject metadata,
        string includeObject,
        DateTimeOffset now
    )
    {
        var columns = type.Columns is { } custom ? CustomColumns(custom) : BuiltInColumns.ForType(type);
        return new JsonObject
        {
            ["kind"] = "Table",
            ["apiVersion"] = "meta.k8s.io/v1",
            ["metadata"] = metadata,
            ["columnDefinitions"] = columns
                .Select(column => new JsonObject
                {
                    ["name"] = column.Name,
                    ["type"] = column.Type,
                    ["format"] = column.Name == "Name" ? "name" : "",
                    ["description"] = "",
                    ["priority"] = column.Priority,
                })
                .ToJsonArray(),
            ["rows"] = items
                .Select(item => new JsonObject
                {
                    ["cells"] = columns.Select(column => column.Cell(item.Json, now)).ToJsonArray(),
                    ["object"] = includeObject switch
                    {
                        "Object" => item.Json.Clone(),
                        "None" => null,
                        _ => MetadataOnly(item.Json),
                    },
                })
                .ToJsonArray(),
        };
    }

    public static JsonObject MetadataOnly(JsonObject json) =>
        new()
        {
            ["kind"] = "PartialObjectMetadata",
            ["apiVersion"] = "meta.k8s.io/v1",
            ["metadata"] = json["metadata"]?.DeepClone(),
        };

    /// <summary>Returns the name column followed by a CRD's additionalPrinterColumns, or by the age if the CRD has none.</summary>
    private static IReadOnlyList<TableColumn> CustomColumns(IReadOnlyList<PrinterColumn> columns) =>
        [
            BuiltInColumns.Name,
            .. columns.Count == 0
                ? [BuiltInColumns.Age]
                : columns.Select(column => new TableColumn(
                    column.Name,
                    (json, now) =>
                        Value(json, column.JsonPath) switch
                        {
                            { } time when column.Type == "date" => HumanAge.Format(time.Text(), now),
                            var value => value is JsonObject or JsonArray ? value.ToJsonString() : value?.DeepClone(),
                        },
                    column.Type == "date" ? "string" : column.Type,
                    column.Priority
                )),
        ];

    private static JsonNode? Value(JsonNode? node, string path)
    {
        foreach (Match step in Steps().Matches(path))
        {
            var name = step.Groups[1].Value;
            var key = step.Groups[2].Value;
            var wanted = step.Groups[3].Value;
            node = name.Length > 0 ? node.At(name) : node.Items().FirstOrDefault(item => item.Text(key) == wanted);
        }

        return node;
    }

    [GeneratedRegex("""\.([A-Za-z0-9_-]+)|\[\?\(@\.([A-Za-z0-9_-]+)\s*==\s*["']([^"']*)["']\)\]""", RegexOptions.CultureInvariant)]
    private static partial Regex Steps();
}
