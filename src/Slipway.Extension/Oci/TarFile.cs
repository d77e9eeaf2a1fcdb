namespace Slipway.Extension.Oci;

/// <summary>A file or empty folder for a tar archive; parent folders are added automatically.</summary>
/// <param name="Path">The relative path, with forward slashes and no leading slash.</param>
internal sealed record TarFile(string Path, ReadOnlyMemory<byte> Content)
{
    /// <summary>True for file mode 0755 instead of 0644.</summary>
    public bool IsExecutable { get; init; }

    public bool IsFolder { get; init; }

    public static TarFile Folder(string path) => new(path, default) { IsFolder = true };
}
