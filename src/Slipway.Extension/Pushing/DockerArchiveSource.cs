using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.Extension.Checking;
using Slipway.Extension.Oci;

namespace Slipway.Extension.Pushing;

/// <summary>
/// Presents a Docker archive, which Talos' imager writes, as an OCI layout. Such an archive has the config and the layers, but no manifest
/// that a registry accepts (google/go-containerregistry: pkg/v1/tarball/README.md).
/// </summary>
internal sealed class DockerArchiveSource : ILayoutSource
{
    private const string Contents = "manifest.json";

    private readonly ILayoutSource _archive;
    private readonly Dictionary<string, string> _stored = [];
    private readonly Dictionary<string, byte[]> _made = [];

    /// <param name="archive">The Docker archive. The caller remains responsible for closing it.</param>
    /// <exception cref="InvalidDataException">The archive does not contain exactly one image.</exception>
    public DockerArchiveSource(ILayoutSource archive)
    {
        _archive = archive;
        using var contents = Read(Contents);
        if (JsonNode.Parse(contents) is not JsonArray { Count: 1 } images || images[0] is not JsonObject image)
        {
            throw new InvalidDataException($"{Contents} does not list exactly one image");
        }

        var manifest = OciJson.Write(
            new OciManifest
            {
                SchemaVersion = 2,
                MediaType = OciMediaTypes.Manifest,
                Config = Describe(image["Config"]) with { MediaType = OciMediaTypes.Config },
                Layers = [.. (image["Layers"] as JsonArray ?? []).Select(Describe)],
            }
        );
        var descriptor = new OciDescriptor
        {
            MediaType = OciMediaTypes.Manifest,
            Digest = OciDigest.Compute(manifest),
            Size = manifest.Length,
        };
        _made[PathOf(descriptor.Digest)] = manifest;
        _made[LayoutFiles.Index] = OciJson.Write(new OciIndex { SchemaVersion = 2, Manifests = [descriptor] });
    }

    public static bool IsOne(ILayoutSource source) => !Has(source, LayoutFiles.Index) && Has(source, Contents);

    public (Stream Content, long Size)? Open(string path) =>
        _made.TryGetValue(path, out var bytes) ? (new MemoryStream(bytes), bytes.Length)
        : _stored.TryGetValue(path, out var name) ? _archive.Open(name)
        : null;

    public void Dispose() { }

    private static bool Has(ILayoutSource source, string name)
    {
        using var content = source.Open(name)?.Content;
        return content is not null;
    }

    private static string PathOf(string digest) => LayoutFiles.PathOf(digest["sha256:".Length..]);

    private OciDescriptor Describe(JsonNode? entry)
    {
        var name = TarNames.Normalize(entry?.ToString() ?? "") ?? "";
        using var head = Read(name);
        using var whole = Read(name);
        var magic = new byte[4];
        var digest = OciDigest.Text(SHA256.HashData(whole));
        head.ReadAtLeast(magic, magic.Length, throwOnEndOfStream: false);
        _stored[PathOf(digest)] = name;
        return new OciDescriptor
        {
            MediaType = magic switch
            {
                [0x1f, 0x8b, ..] => OciMediaTypes.LayerGzip,
                [0x28, 0xb5, 0x2f, 0xfd] => OciMediaTypes.LayerZstd,
                _ => OciMediaTypes.Layer,
            },
            Digest = digest,
            Size = whole.Length,
        };
    }

    private Stream Read(string name) => _archive.Open(name)?.Content ?? throw new InvalidDataException($"'{name}' is missing");
}
