using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Looks values up by path as the chart's templates do: a wrong type reads as unset, for the type rule tells of it.</summary>
internal sealed class ValueReader(JsonObject values)
{
    private readonly List<string> _read = [];

    /// <summary>The paths that were looked up, in that order.</summary>
    public IReadOnlyList<string> Read => _read;

    public JsonNode? Node(string path)
    {
        _read.Add(path);
        JsonNode? at = values;
        foreach (var key in path.Split('/'))
        {
            at = at is JsonObject map ? map[key] : null;
        }

        return at;
    }

    public string? Text(string path) =>
        Node(path) is { } node && node.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : null;

    /// <summary>Templates print booleans into a ConfigMap, so "true" and true are the same to Cilium.</summary>
    public bool Flag(string path, bool otherwise = false) =>
        Node(path) switch
        {
            { } node when node.GetValueKind() == JsonValueKind.True => true,
            { } node when node.GetValueKind() == JsonValueKind.False => false,
            { } node when node.GetValueKind() == JsonValueKind.String && bool.TryParse(node.GetValue<string>(), out var flag) => flag,
            _ => otherwise,
        };

    /// <summary>Encryption that is on without a type is IPsec.</summary>
    public bool HasIpsec => Flag("encryption/enabled") && (Text("encryption/type") ?? "ipsec") == "ipsec";

    public long? Integer(string path) =>
        Node(path) switch
        {
            { } node when node.GetValueKind() == JsonValueKind.Number && long.TryParse(node.ToJsonString(), out var integer) => integer,
            { } node when node.GetValueKind() == JsonValueKind.String && long.TryParse(node.GetValue<string>(), out var integer) => integer,
            _ => null,
        };

    public IEnumerable<string> List(string path) =>
        Node(path) is JsonArray list
            ? list.Where(item => item?.GetValueKind() == JsonValueKind.String).Select(item => item!.GetValue<string>())
            : [];
}

/// <summary>A value that Slipway sets for Cilium's chart, beside its reason.</summary>
/// <param name="Path">Its keys, joined by '/'.</param>
/// <param name="Reason">For operators: 'slipway cilium values' prints it above the value.</param>
internal sealed record ChartValue(string Path, JsonNode Value, string Reason);
