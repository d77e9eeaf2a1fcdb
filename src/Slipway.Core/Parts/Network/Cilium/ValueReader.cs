using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>Looks values up by path as the chart's templates do: a wrong type reads as unset, for the type rule tells of it.</summary>
internal sealed class ValueReader(JsonObject values)
{
    private readonly List<string> _read = [];

    /// <summary>The paths that were looked up, in that order.</summary>
    public IReadOnlyList<string> Read => _read;

    /// <summary>An entry of extraConfig wins over the value for the same setting, as far as Slipway knows the setting.</summary>
    public JsonNode? Node(string path)
    {
        if (ChartDefaults.Setting(path) is { } setting && $"{Find($"extraConfig/{setting}")}".Length > 0)
        {
            path = $"extraConfig/{setting}";
        }

        _read.Add(path);
        return Find(path);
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

    /// <summary>The address family that the host firewall drops, because it is off for the pods; null for none.</summary>
    public AddressFamily? DroppedFamily =>
        (Flag("hostFirewall/enabled"), Flag("ipv4/enabled", true), Flag("ipv6/enabled")) switch
        {
            (true, true, false) => AddressFamily.InterNetworkV6,
            (true, false, true) => AddressFamily.InterNetwork,
            _ => null,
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

    /// <summary>The items of a value that may be a list, or one text with spaces or commas.</summary>
    public IReadOnlyList<string> Words(string path) =>
        Node(path) switch
        {
            JsonArray list => [.. list.Select(item => $"{item}")],
            var text => $"{text}".Split([' ', ','], StringSplitOptions.RemoveEmptyEntries),
        };

    private JsonNode? Find(string path) => path.Split('/').Aggregate<string, JsonNode?>(values, (at, key) => (at as JsonObject)?[key]);
}

/// <summary>A value that Slipway sets for Cilium's chart, beside its reason.</summary>
/// <param name="Path">Its keys, joined by '/'.</param>
/// <param name="Reason">For operators: 'slipway cilium values' prints it above the value.</param>
internal sealed record ChartValue(string Path, JsonNode Value, string Reason);
