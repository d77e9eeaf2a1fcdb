namespace Slipway.Extension.Oci;

/// <summary>Describes a blob by media type, digest and size in bytes (OCI image-spec, descriptor.md).</summary>
public sealed record OciDescriptor
{
    public required string MediaType { get; init; }

    /// <summary><c>sha256:</c> and 64 hexadecimal digits.</summary>
    public required string Digest { get; init; }

    public required long Size { get; init; }

    public OciPlatform? Platform { get; init; }

    public IReadOnlyDictionary<string, string>? Annotations { get; init; }
}

/// <summary>An image's platform, in Go's names such as <c>amd64</c> and <c>linux</c>.</summary>
public sealed record OciPlatform
{
    public required string Architecture { get; init; }

    public required string Os { get; init; }
}
