using Slipway.Extension.Manifests;

namespace Slipway.Extension.Checking;

/// <summary>Properties of one image in a layout, valid or not.</summary>
public sealed record CheckedImage
{
    /// <summary>The image's platform, such as <c>linux/amd64</c>.</summary>
    public required string Platform { get; init; }

    /// <summary>Digest of the image's manifest, for pinned references.</summary>
    public required string Digest { get; init; }

    /// <summary>The extension's manifest; null if it could not be read.</summary>
    public ExtensionManifest? Extension { get; init; }

    /// <summary>Bytes of all layers as they are stored.</summary>
    public required long Compressed { get; init; }

    /// <summary>Bytes of all layers as they are unpacked.</summary>
    public required long Unpacked { get; init; }

    /// <summary>Names of the extension's Talos services, including <c>ext-</c>.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];

    /// <summary>Talos versions that the extension supports, limited to those that Slipway supports.</summary>
    public IReadOnlyList<string> TalosLines { get; init; } = [];
}
