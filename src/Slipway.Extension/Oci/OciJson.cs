using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slipway.Extension.Oci;

/// <summary>Serializes to JSON reproducibly: equal values give equal bytes.</summary>
internal static partial class OciJson
{
    private static readonly JsonSerializerOptions s_options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        // Images may come from other tools: report missing required values here instead of failing later.
        RespectNullableAnnotations = true,
        MaxDepth = 32,
        TypeInfoResolver = Generated.Default,
    };

    public static byte[] Write<T>(T value) => JsonSerializer.SerializeToUtf8Bytes(value, s_options.GetTypeInfo<T>());

    /// <exception cref="JsonException">Not JSON, or not of this shape.</exception>
    public static T Read<T>(ReadOnlySpan<byte> json)
    {
        var value = JsonSerializer.Deserialize(json, s_options.GetTypeInfo<T>()) ?? throw new JsonException("null");
        // The serializer does not check for null in lists.
        var hole = value switch
        {
            OciIndex index => index.Manifests.Any(item => item is null),
            OciManifest manifest => manifest.Layers.Any(item => item is null),
            OciConfig config => config.RootFileSystem.DiffIds.Any(item => item is null),
            _ => false,
        };
        return hole ? throw new JsonException("a list contains null") : value;
    }

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(OciConfig))]
    [JsonSerializable(typeof(OciIndex))]
    [JsonSerializable(typeof(OciManifest))]
    private sealed partial class Generated : JsonSerializerContext;
}
