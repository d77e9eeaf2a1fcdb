using System.Security.Cryptography;
using Slipway.Core.Files;

namespace Slipway.Extension.Checking;

/// <summary>Counts and hashes the bytes that pass through; throws when there are more than the limit.</summary>
internal sealed class CountingStream(Stream inner, long limit) : ForwardStream
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    /// <summary>Reads the remaining bytes and returns the digest of all.</summary>
    public string Finish()
    {
        var rest = new byte[81920];
        while (Read(rest) > 0)
        {
            // Read for the hash only.
        }

        return Oci.OciDigest.Text(_hash.GetHashAndReset());
    }

    public override int Read(Span<byte> buffer)
    {
        var got = inner.Read(buffer);
        _hash.AppendData(buffer[..got]);
        Count += got;
        return Count <= limit ? got : throw new InvalidDataException($"more than {limit:N0} bytes");
    }

    protected override void Dispose(bool disposing)
    {
        _hash.Dispose();
        base.Dispose(disposing);
    }
}
