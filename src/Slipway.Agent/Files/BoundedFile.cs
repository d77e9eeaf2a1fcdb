namespace Slipway.Agent.Files;

/// <summary>Reads externally written files with a size limit.</summary>
internal static class BoundedFile
{
    /// <param name="most">The size limit. One extra byte is read, so that the caller can detect and reject a longer file.</param>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static byte[] Read(string path, int most)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        var buffer = new byte[Math.Min(file.Length, most) + 1];
        var held = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        return buffer[..held];
    }
}
