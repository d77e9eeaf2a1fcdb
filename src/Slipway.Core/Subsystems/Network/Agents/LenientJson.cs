using System.Globalization;
using System.Text.Json;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// Reads JSON leniently, because the program that wrote it may have an unexpected version. A field that is missing or has another type
/// reads as null instead of throwing.
/// </summary>
internal readonly struct LenientJson
{
    /// <summary>The maximum length of a string value. It is enough for a sentence, and limits what a malicious node can inject.</summary>
    private const int MaxTextLength = 400;

    private readonly JsonElement _element;

    private LenientJson(JsonElement element) => _element = element;

    public LenientJson this[string name] =>
        _element.ValueKind == JsonValueKind.Object && _element.TryGetProperty(name, out var field) ? new(field) : default;

    public bool IsObject => _element.ValueKind == JsonValueKind.Object;

    public bool IsList => _element.ValueKind == JsonValueKind.Array;

    /// <summary>True for an explicit null, which is how Go serializes a nil slice.</summary>
    public bool IsNull => _element.ValueKind == JsonValueKind.Null;

    /// <summary>The string value, truncated to <see cref="MaxTextLength"/>.</summary>
    public string? Text
    {
        get
        {
            var text = _element.ValueKind == JsonValueKind.String ? _element.GetString() : null;
            return text is { Length: > MaxTextLength } ? text[..MaxTextLength] + "…" : text;
        }
    }

    /// <summary>The untruncated string value, for a field that contains a nested document.</summary>
    public string Document => _element.ValueKind == JsonValueKind.String ? _element.GetString()! : "";

    /// <summary>The integer value. Also accepts a string, because Protobuf's JSON format writes large numbers as strings.</summary>
    public long? Number =>
        _element.ValueKind switch
        {
            JsonValueKind.Number when _element.TryGetInt64(out var number) => number,
            JsonValueKind.String when long.TryParse(_element.GetString(), CultureInfo.InvariantCulture, out var number) => number,
            _ => null,
        };

    public ulong? Unsigned => _element.ValueKind == JsonValueKind.Number && _element.TryGetUInt64(out var number) ? number : null;

    public bool? Flag =>
        _element.ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };

    public IEnumerable<LenientJson> Items =>
        _element.ValueKind == JsonValueKind.Array ? _element.EnumerateArray().Select(item => new LenientJson(item)) : [];

    public IEnumerable<string> Texts => Items.Select(item => item.Text).OfType<string>();

    public IEnumerable<string> Names =>
        _element.ValueKind == JsonValueKind.Object ? _element.EnumerateObject().Select(item => item.Name) : [];

    /// <summary>Parses the text; null if it is not JSON or if <paramref name="read"/> does not recognize it.</summary>
    public static T? Read<T>(string text, Func<LenientJson, T?> read)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return read(new LenientJson(document.RootElement));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // InvalidOperationException is thrown for a string with an unpaired surrogate.
            return null;
        }
    }
}
