using Slipway.Core.Files;

namespace Slipway.Extension.Checking;

/// <summary>A layout in a .tar file; its files are read in place.</summary>
internal sealed class TarSource : ILayoutSource
{
    private readonly FileStream _file;
    private readonly Dictionary<string, (long Offset, long Size)> _places = new(StringComparer.Ordinal);

    /// <exception cref="InvalidDataException">The file is not a tar archive, or damaged.</exception>
    public TarSource(FileStream file, CheckLimits limits, FindingList findings)
    {
        _file = file;
        var tar = new TarScanner(file);
        while (tar.Next() is { } entry)
        {
            if (_places.Count >= limits.Entries)
            {
                throw new InvalidDataException($"more than {limits.Entries:N0} entries");
            }

            if (entry.Kind == TarEntryKind.File && !_places.TryAdd(TarNames.Normalize(entry.Name) ?? "", (file.Position, entry.Size)))
            {
                findings.Error(entry.Name, "is in the archive twice; which one is used depends on the tool that unpacks it");
            }
        }
    }

    public (Stream Content, long Size)? Open(string path) =>
        _places.TryGetValue(path, out var place) ? (new WindowStream(_file, place.Offset, place.Size), place.Size) : null;

    public void Dispose() => _file.Dispose();
}

/// <summary>A forward-only stream over a byte range of a file. Disposing it leaves the file open.</summary>
internal sealed class WindowStream(FileStream file, long offset, long size) : ForwardStream
{
    public override long Length => size;

    public override int Read(Span<byte> buffer)
    {
        var wanted = (int)Math.Min(buffer.Length, size - Count);
        var got = wanted > 0 ? RandomAccess.Read(file.SafeFileHandle, buffer[..wanted], offset + Count) : 0;
        Count += got;
        return got;
    }
}
