using System.IO.Compression;
using System.Security.Cryptography;
using System.Text.Json;
using Slipway.Core.Files;
using Slipway.Extension.Oci;
using Slipway.MachineConfig.Versions;

namespace Slipway.Extension.Checking;

/// <summary>Reads all images of a layout, starting at its index, and verifies the digest of each blob.</summary>
internal sealed class LayoutReader(ILayoutSource source, CheckLimits limits, FindingList findings)
{
    /// <summary>Maximum nesting of indexes; real layouts need one level.</summary>
    private const int Deepest = 3;

    private long _unpacked;

    public IReadOnlyList<CheckedImage> Read(ReleaseVersion? talos)
    {
        if (source.Open(LayoutFiles.Marker) is null || Document<OciIndex>(LayoutFiles.Index, null) is not { } index)
        {
            findings.Error(
                "",
                "not an OCI layout",
                $"{LayoutFiles.Marker} and {LayoutFiles.Index} at the top",
                "convert a docker archive with 'skopeo copy docker-archive:FILE oci-archive:FILE.tar'"
            );
            return [];
        }

        var manifests = new List<OciDescriptor>();
        Collect(index, 0, manifests);
        if (manifests.Count == 0)
        {
            findings.Error("", "the layout contains no image");
        }

        return [.. manifests.Select(descriptor => Image(descriptor, talos)).OfType<CheckedImage>()];
    }

    private void Collect(OciIndex index, int depth, List<OciDescriptor> manifests)
    {
        foreach (var descriptor in index.Manifests)
        {
            if (manifests.Count >= limits.Images || depth > Deepest)
            {
                findings.Error(LayoutFiles.Index, $"more than {limits.Images} images, or indexes nested more than {Deepest} levels deep");
                return;
            }

            if (OciMediaTypes.IsIndex(descriptor.MediaType))
            {
                if (Document<OciIndex>(descriptor) is { } inner)
                {
                    Collect(inner, depth + 1, manifests);
                }
            }
            else if (!OciMediaTypes.IsManifest(descriptor.MediaType))
            {
                findings.Error(LayoutFiles.Index, $"'{descriptor.MediaType}' is not an image", OciMediaTypes.Manifest);
            }
            else if (descriptor.Platform is not { Os: "unknown" })
            {
                // Collect only real images. An entry whose OS is "unknown" is a build attestation, and is left out.
                manifests.Add(descriptor);
            }
        }
    }

    private CheckedImage? Image(OciDescriptor descriptor, ReleaseVersion? talos)
    {
        if (Document<OciManifest>(descriptor) is not { } manifest || Document<OciConfig>(manifest.Config) is not { } config)
        {
            return null;
        }

        var platform = $"{config.Os}/{config.Architecture}";
        if (config.Os != "linux" || config.Architecture is not ("amd64" or "arm64"))
        {
            findings.Error("", $"the image is for {platform}", "linux/amd64 or linux/arm64");
        }

        var tree = new FileTree(findings, limits);
        var before = _unpacked;
        var complete = config.RootFileSystem.DiffIds.Count == manifest.Layers.Count;
        if (!complete)
        {
            findings.Error(
                "",
                $"the configuration has {config.RootFileSystem.DiffIds.Count} layers, but the manifest {manifest.Layers.Count}"
            );
        }

        for (var i = 0; i < manifest.Layers.Count && complete; i++)
        {
            complete = Layer(manifest.Layers[i], config.RootFileSystem.DiffIds[i], tree);
        }

        var image = new CheckedImage
        {
            Platform = platform,
            Digest = descriptor.Digest,
            Compressed = manifest.Layers.Sum(layer => layer.Size),
            Unpacked = _unpacked - before,
        };
        // Check the image's files only if all layers were read. Otherwise the files of an unread layer would be reported as missing,
        // although the real problem is the layer.
        return complete ? new ContentCheck(tree, limits, findings).Apply(image, talos) : image;
    }

    private bool Layer(OciDescriptor descriptor, string diffId, FileTree tree)
    {
        if (Blob(descriptor) is not { } blob)
        {
            return false;
        }

        using var stored = new CountingStream(blob, long.MaxValue);
        try
        {
            Stream? plain = descriptor.MediaType switch
            {
                OciMediaTypes.LayerGzip or OciMediaTypes.DockerLayerGzip => new GZipStream(stored, CompressionMode.Decompress),
                OciMediaTypes.Layer or OciMediaTypes.DockerLayer => stored,
                _ => null,
            };
            if (plain is null)
            {
                var zstd = descriptor.MediaType == OciMediaTypes.LayerZstd;
                findings.Error(
                    descriptor.Digest,
                    $"unsupported layer type '{descriptor.MediaType}'",
                    OciMediaTypes.LayerGzip,
                    zstd ? "convert it with 'skopeo copy --dest-compress-format gzip'" : null
                );
                return false;
            }

            using var counted = new CountingStream(plain, limits.Unpacked - _unpacked);
            tree.Add(new TarScanner(counted));
            var found = counted.Finish();
            _unpacked += counted.Count;
            if (found != diffId)
            {
                findings.Error(
                    descriptor.Digest,
                    "the digest of the unpacked layer does not match the configuration",
                    diffId,
                    $"found {found}"
                );
            }

            return Matches(descriptor, stored.Finish());
        }
        catch (Exception error) when (error is InvalidDataException or IOException)
        {
            findings.Error(descriptor.Digest, $"the layer cannot be unpacked: {error.Message}");
            return false;
        }
        finally
        {
            blob.Dispose();
        }
    }

    private T? Document<T>(OciDescriptor descriptor)
        where T : class =>
        OciDigest.TryHex(descriptor.Digest, out var hex) ? Document<T>(LayoutFiles.PathOf(hex), descriptor) : NotADigest<T>(descriptor);

    private T? Document<T>(string path, OciDescriptor? descriptor)
        where T : class
    {
        using var content = descriptor is null ? source.Open(path)?.Content : Blob(descriptor);
        if (content is null)
        {
            return null;
        }

        var bytes = new byte[limits.Document + 1];
        var count = content.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        if (count > limits.Document)
        {
            findings.Error(path, $"has more than {limits.Document:N0} bytes");
            return null;
        }

        if (descriptor is not null && !Matches(descriptor, OciDigest.Compute(bytes.AsSpan(0, count))))
        {
            return null;
        }

        try
        {
            return OciJson.Read<T>(bytes.AsSpan(0, count));
        }
        catch (Exception error) when (error is JsonException or NotSupportedException)
        {
            findings.Error(path, $"has the wrong format: {error.Message}");
            return null;
        }
    }

    private Stream? Blob(OciDescriptor descriptor)
    {
        if (!OciDigest.TryHex(descriptor.Digest, out var hex))
        {
            return NotADigest<Stream>(descriptor);
        }

        if (source.Open(LayoutFiles.PathOf(hex)) is not { } found)
        {
            findings.Error(descriptor.Digest, "this part of the image is missing");
            return null;
        }

        if (found.Size != descriptor.Size)
        {
            findings.Error(descriptor.Digest, $"has {found.Size:N0} bytes", $"{descriptor.Size:N0}, as declared in the image");
        }

        return found.Content;
    }

    private bool Matches(OciDescriptor descriptor, string digest)
    {
        if (digest != descriptor.Digest)
        {
            findings.Error(
                descriptor.Digest,
                "the content does not match this digest",
                null,
                $"found {digest}: the image is damaged or was changed"
            );
        }

        return digest == descriptor.Digest;
    }

    private T? NotADigest<T>(OciDescriptor descriptor)
        where T : class
    {
        findings.Error("", $"'{descriptor.Digest}' is not a digest", "sha256 and 64 hexadecimal digits");
        return null;
    }
}

/// <summary>Counts and hashes the bytes that pass through; throws when there are more than the limit.</summary>
internal sealed class CountingStream(Stream inner, long limit) : ForwardStream
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Reads the remaining bytes and returns the digest of all.</summary>
    public string Finish()
    {
        var rest = new byte[81920];
        while (Read(rest) > 0)
        {
            // Read for the hash only.
        }

        return Oci.OciDigest.Text(_hash.GetHashAndReset());
    }

    public override int Read(Span<byte> buffer)
    {
        var got = inner.Read(buffer);
        _hash.AppendData(buffer[..got]);
        Count += got;
        return Count <= limit ? got : throw new InvalidDataException($"more than {limit:N0} bytes");
    }

    protected override void Dispose(bool disposing)
    {
        _hash.Dispose();
        base.Dispose(disposing);
    }
}
