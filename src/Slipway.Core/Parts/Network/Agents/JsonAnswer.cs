using System.Globalization;
using System.Text.Json;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// JSON of a program that may have another version than expected: a field that is missing, or of another kind, is null and never an
/// exception.
/// </summary>
internal readonly struct JsonAnswer
{
    /// <summary>Enough for a sentence; longer text is malicious.</summary>
    private const int MaxTextLength = 400;

    private readonly JsonElement _element;

    private JsonAnswer(JsonElement element) => _element = element;

    public JsonAnswer this[string name] =>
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

    /// <summary>The whole text, for a field that holds a document of its own.</summary>
    public string Document => _element.ValueKind == JsonValueKind.String ? _element.GetString()! : "";

    /// <summary>Protobuf's JSON writes large numbers as text.</summary>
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

    public IEnumerable<JsonAnswer> Items =>
        _element.ValueKind == JsonValueKind.Array ? _element.EnumerateArray().Select(item => new JsonAnswer(item)) : [];

    public IEnumerable<string> Texts => Items.Select(item => item.Text).OfType<string>();

    public IEnumerable<string> Names =>
        _element.ValueKind == JsonValueKind.Object ? _element.EnumerateObject().Select(item => item.Name) : [];

    /// <summary>Null when the text is no JSON, or <paramref name="read"/> does not know it.</summary>
    public static T? Read<T>(string text, Func<JsonAnswer, T?> read)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return read(new JsonAnswer(document.RootElement));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // The latter for half a surrogate pair in a text.
            return null;
        }
    }
}
