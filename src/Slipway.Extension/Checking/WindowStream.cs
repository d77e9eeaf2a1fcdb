using Slipway.Core.Files;

namespace Slipway.Extension.Checking;

/// <summary>A part of a file, read from its start to its end; the file stays open.</summary>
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
