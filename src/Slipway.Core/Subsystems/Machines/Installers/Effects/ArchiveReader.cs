using System.Globalization;
using System.Security.Cryptography;
using Slipway.Core.Files;

namespace Slipway.Core.Installers.Effects;

/// <summary>Streams an installer archive once, reports progress, and afterwards verifies that its digest matches the plan.</summary>
/// <param name="planned">The archive as observed for the plan.</param>
/// <param name="progress">Called after each tenth of the file.</param>
internal sealed class ArchiveReader(string path, ArchiveObservation planned, Action<string> progress) : ForwardStream
{
    private const int Parts = 10;

    private readonly FileStream _file = File.OpenRead(path);
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private long _told = -1;

    public override long Length => _file.Length;

    /// <exception cref="SlipwayException">
    /// LocalState: the file has changed since the plan, so it is unknown what the node received.
    /// </exception>
    public void RequireAll(NodeSpec node)
    {
        var digest = $"sha256:{Convert.ToHexStringLower(_hash.GetCurrentHash())}";
        if (digest != planned.Digest)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} changed while it was being sent to {node.Name} ({node.Address})")
            {
                Node = node.Name,
                Expected = planned.Digest,
                Found = digest,
                Hint = "the node was not upgraded; run the same command again when the file is complete",
            };
        }
    }

    public override int Read(Span<byte> buffer)
    {
        var count = _file.Read(buffer);
        Note(buffer[..count]);
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await _file.ReadAsync(buffer, cancellationToken);
        Note(buffer.Span[..count]);
        return count;
    }

    protected override void Dispose(bool disposing)
    {
        _file.Dispose();
        _hash.Dispose();
        base.Dispose(disposing);
    }

    private void Note(ReadOnlySpan<byte> bytes)
    {
        _hash.AppendData(bytes);
        Count += bytes.Length;
        var part = planned.Bytes == 0 ? Parts : Count * Parts / planned.Bytes;
        if (part != _told)
        {
            _told = part;
            progress(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"sending {Path.GetFileName(path)}: {Count / 1e6:0.#} of {planned.Bytes / 1e6:0.#} MB"
                )
            );
        }
    }
}
