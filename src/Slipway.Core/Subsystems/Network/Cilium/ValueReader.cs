using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// Looks up helm values by path, as the chart's templates do. A value of the wrong type reads as unset, because validation reports it
/// separately.
/// </summary>
internal sealed class ValueReader(JsonObject values)
{
    private readonly List<string> _read = [];

    /// <summary>The paths that were looked up, in that order.</summary>
    public IReadOnlyList<string> Read => _read;

    /// <summary>
    /// Returns the value at a path. An extraConfig entry for the same setting takes precedence, if Slipway knows the setting's name.
    /// </summary>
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

    /// <summary>Reads a boolean. Cilium treats "true" and true alike, because the templates print booleans into a ConfigMap.</summary>
    public bool Flag(string path, bool otherwise = false) =>
        Node(path) switch
        {
            { } node when node.GetValueKind() == JsonValueKind.True => true,
            { } node when node.GetValueKind() == JsonValueKind.False => false,
            { } node when node.GetValueKind() == JsonValueKind.String && bool.TryParse(node.GetValue<string>(), out var flag) => flag,
            _ => otherwise,
        };

    /// <summary>
    /// The IP family that is disabled in Cilium, whose packets the host firewall therefore drops. Null if the host firewall is off or both
    /// families are enabled.
    /// </summary>
    public AddressFamily? DroppedFamily =>
        (Flag("hostFirewall/enabled"), Flag("ipv4/enabled", true), Flag("ipv6/enabled")) switch
        {
            (true, true, false) => AddressFamily.InterNetworkV6,
            (true, false, true) => AddressFamily.InterNetwork,
            _ => null,
        };

    /// <summary>True if IPsec encryption is enabled. IPsec is the default encryption type.</summary>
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

    /// <summary>Reads a value that is either a list or a string of items separated by spaces or commas.</summary>
    public IReadOnlyList<string> Words(string path) =>
        Node(path) switch
        {
            JsonArray list => [.. list.Select(item => $"{item}")],
            var text => $"{text}".Split([' ', ','], StringSplitOptions.RemoveEmptyEntries),
        };

    private JsonNode? Find(string path) => path.Split('/').Aggregate<string, JsonNode?>(values, (at, key) => (at as JsonObject)?[key]);
}

/// <summary>A helm value that Slipway sets for Cilium, with the reason for it.</summary>
/// <param name="Path">The keys that lead to the value, joined by '/'.</param>
/// <param name="Reason">The explanation that 'slipway cilium values' prints above the value.</param>
internal sealed record ChartValue(string Path, JsonNode Value, string Reason);
