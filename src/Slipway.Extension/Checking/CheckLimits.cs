namespace Slipway.Extension.Checking;

/// <summary>
/// Limits for checking an image, which protect against archive bombs. Real extensions are much smaller: the largest, with a graphics
/// driver, unpacks to 800 MB.
/// </summary>
public sealed record CheckLimits
{
    public static CheckLimits Default { get; } = new();

    /// <summary>The maximum size in bytes of an index, manifest or image configuration.</summary>
    public int Document { get; init; } = 4 * 1024 * 1024;

    /// <summary>The maximum size in bytes of an extension file whose content is checked, such as its manifest.</summary>
    public int ReadFile { get; init; } = 1024 * 1024;

    /// <summary>The maximum unpacked size in bytes of all layers together.</summary>
    public long Unpacked { get; init; } = 4L * 1024 * 1024 * 1024;

    /// <summary>The maximum number of files and directories in all layers.</summary>
    public int Entries { get; init; } = 200_000;

    /// <summary>The maximum number of images in a layout, which has one image per platform.</summary>
    public int Images { get; init; } = 32;

    /// <summary>The unpacked size in bytes above which the check warns, because extensions stay in the node's memory.</summary>
    public long Comfortable { get; init; } = 512L * 1024 * 1024;
}
