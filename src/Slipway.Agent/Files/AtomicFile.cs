namespace Slipway.Agent.Files;

/// <summary>Writes files atomically, so a reader never sees partial content, even if the writer is killed.</summary>
internal static class AtomicFile
{
    /// <param name="path">The target file. Its directory is created if it is missing.</param>
    /// <param name="write">Writes the whole content.</param>
    /// <param name="mode">The file's permissions; world-readable by default.</param>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Write(string path, Action<Stream> write, UnixFileMode mode = DraftFile.WorldReadable)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var draft = new DraftFile(path, mode, isOnlyWriter: true);
        write(draft.Stream);
        draft.Commit();
    }
}
