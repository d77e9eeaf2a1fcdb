namespace Slipway.Agent.Files;

/// <summary>Writes files that a reader finds complete or not at all, even if the writer is killed.</summary>
internal static class AtomicFile
{
    /// <param name="path">Its folder is made if it is missing.</param>
    /// <param name="write">Writes the whole content.</param>
    /// <param name="mode">By default everybody may read the file.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Write(string path, Action<Stream> write, UnixFileMode mode = DraftFile.WorldReadable)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var draft = new DraftFile(path, mode, isOnlyWriter: true);
        write(draft.Stream);
        draft.Commit();
    }
}
