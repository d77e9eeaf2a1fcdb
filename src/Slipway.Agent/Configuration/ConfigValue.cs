using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace Slipway.Agent.Configuration;

/// <summary>Parses one value. If the value is invalid, records a finding and returns false.</summary>
internal delegate bool ValueReader<T>(ConfigValue value, [MaybeNullWhen(false)] out T result);

/// <summary>A JSON value with its path in the file.</summary>
internal sealed record ConfigValue(JsonElement Json, string Path, ConfigText File)
{
    private const int MaxShown = 60;

    /// <summary>The text of a string. Empty for any other value, so that no parser accepts it.</summary>
    public string Text => Json.ValueKind == JsonValueKind.String ? Json.GetString()! : "";

    /// <summary>The value's JSON text, shortened for error messages.</summary>
    public string Found =>
        Json.ValueKind switch
        {
            JsonValueKind.Object => "an object",
            JsonValueKind.Array => "a list",
            _ when Json.GetRawText() is { Length: > MaxShown } text => $"{text[..MaxShown]}…",
            _ => Json.GetRawText(),
        };

    public void Report(string message, string? expected = null, string? hint = null) =>
        File.Findings.Add(File.At(JsonMarshal.GetRawUtf8Value(Json), Path, message) with { Expected = expected, Hint = hint });

    /// <returns>Always false, so that a value reader can return the result directly.</returns>
    public bool Refuse(string expected, string? hint = null)
    {
        Report($"found {Found}", expected, hint);
        return false;
    }
}
