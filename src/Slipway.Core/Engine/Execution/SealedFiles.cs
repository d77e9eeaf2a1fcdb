using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Secrets;

namespace Slipway.Core.Running;

/// <param name="Name">The file's path, relative to the packed directory.</param>
internal sealed record SealedFile(string Name, string Text, DateTime Written);

/// <summary>
/// Packs and encrypts files, so that only holders of the cluster's secrets can read or forge them. Previous machine configs contain the
/// cluster's keys, and a rollback sends them to nodes, so access to Kubernetes Secrets must not be enough to read or change them.
/// </summary>
internal sealed class SealedFiles(SecretsBundle secrets)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    /// <summary>
    /// The encryption key, derived from the Talos CA key, which only control planes and operators have. The HKDF label includes the format
    /// version.
    /// </summary>
    private readonly byte[] _key = HKDF.DeriveKey(
        HashAlgorithmName.SHA256,
        Encoding.UTF8.GetBytes(secrets.Os.Key!.Reveal().ReplaceLineEndings("")),
        32,
        info: "slipway sealed files 1"u8.ToArray()
    );

    public static SealedFiles For(DesiredState desired) => new(desired.ReadSecrets());

    /// <param name="name">The pack's name, which is also required to open it, so that one pack cannot be substituted for another.</param>
    public byte[] Seal(string name, IReadOnlyList<SealedFile> files)
    {
        using var packed = new MemoryStream();
        using (var writer = new BinaryWriter(new BrotliStream(packed, CompressionLevel.Optimal)))
        {
            writer.Write(files.Count);
            foreach (var file in files)
            {
                writer.Write(file.Name);
                writer.Write(file.Text);
                writer.Write(file.Written.Ticks);
            }
        }

        var plain = packed.ToArray();
        var nonce = RandomNumberGenerator.GetBytes(NonceBytes);
        var tag = new byte[TagBytes];
        var cipher = new byte[plain.Length];
        using var aes = new AesGcm(_key, TagBytes);
        aes.Encrypt(nonce, plain, cipher, tag, Encoding.UTF8.GetBytes(name));
        return [.. nonce, .. tag, .. cipher];
    }

    /// <returns>The files, or null if the pack was modified, or was sealed with other secrets or another name.</returns>
    public IReadOnlyList<SealedFile>? Open(string name, ReadOnlySpan<byte> pack)
    {
        if (pack.Length < NonceBytes + TagBytes)
        {
            return null;
        }

        var plain = new byte[pack.Length - NonceBytes - TagBytes];
        try
        {
            using var aes = new AesGcm(_key, TagBytes);
            aes.Decrypt(pack[..NonceBytes], pack[^plain.Length..], pack.Slice(NonceBytes, TagBytes), plain, Encoding.UTF8.GetBytes(name));
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }

        using var reader = new BinaryReader(new BrotliStream(new MemoryStream(plain), CompressionMode.Decompress));
        return
        [
            .. Enumerable
                .Range(0, reader.ReadInt32())
                .Select(_ => new SealedFile(reader.ReadString(), reader.ReadString(), new DateTime(reader.ReadInt64(), DateTimeKind.Utc))),
        ];
    }
}
