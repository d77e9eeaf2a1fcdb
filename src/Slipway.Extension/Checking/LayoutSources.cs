using Slipway.Core.Failures;

namespace Slipway.Extension.Checking;

/// <summary>Opens an OCI image layout that has already been validated.</summary>
internal static class LayoutSources
{
    /// <exception cref="SlipwayException">LocalState: the layout cannot be read.</exception>
    public static ILayoutSource Open(string path)
    {
        try
        {
            return Directory.Exists(path)
                ? new FolderSource(path)
                : new TarSource(
                    new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read),
                    CheckLimits.Default,
                    new FindingList(path)
                );
        }
        catch (Exception error) when (error is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be read: {error.Message}", error);
        }
    }
}

/// <summary>Reads files of an OCI layout, from a folder or a .tar file.</summary>
internal interface ILayoutSource : IDisposable
{
    /// <summary>Content and size of the file; null when it does not exist.</summary>
    /// <param name="path">A path from <see cref="Oci.LayoutFiles"/>, never a path taken from the image itself.</param>
    (Stream Content, long Size)? Open(string path);
}
