using System.Text.Json.Serialization;

namespace Slipway.Extension.Oci;

/// <summary>Configuration of an image, with the digests of its unpacked layers (OCI image-spec, config.md).</summary>
internal sealed record OciConfig
{
    public required string Architecture { get; init; }

    public required string Os { get; init; }

    public string? Created { get; init; }

    public OciRuntimeConfig? Config { get; init; }

    [JsonPropertyName("rootfs")]
    public required OciRootfs RootFileSystem { get; init; }
}

/// <param name="Type">Always <c>layers</c>.</param>
/// <param name="DiffIds">Digest of each layer's uncompressed tar, in the manifest's order.</param>
internal sealed record OciRootfs(
    [property: JsonPropertyName("type")] string Type,
    [property: JsonPropertyName("diff_ids")] IReadOnlyList<string> DiffIds
);

/// <summary>
/// Runtime settings of an image. Contains only labels, because extensions are never run as images. The JSON names start with a capital
/// letter, as in Docker.
/// </summary>
internal sealed record OciRuntimeConfig
{
    [JsonPropertyName("Labels")]
    public IReadOnlyDictionary<string, string>? Labels { get; init; }
}
