using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Org.BouncyCastle.Asn1;
using Org.BouncyCastle.Asn1.Pkcs;
using Org.BouncyCastle.Crypto.Parameters;
using Org.BouncyCastle.Crypto.Signers;
using Slipway.MachineConfig;

namespace Slipway.Talos.Pki;

/// <summary>Ed25519 keys (RFC 8032, RFC 8410). Talos stores private keys as PKCS#8, but with its own PEM label.</summary>
internal sealed class Ed25519Key(Ed25519PrivateKeyParameters key) : PrivateKey
{
    public const string Label = "ED25519 PRIVATE KEY";

    public const string ObjectIdentifier = "1.3.101.112";

    public override KeyAlgorithm Algorithm => KeyAlgorithm.Ed25519;

    public override PublicKey PublicKey { get; } =
        PublicKey.CreateFromSubjectPublicKeyInfo([.. PublicPrefix, .. key.GeneratePublicKey().GetEncoded()], out _);

    /// <summary>The key in the form that BouncyCastle's TLS needs.</summary>
    public Ed25519PrivateKeyParameters Parameters => key;

    // This value is ignored because Ed25519 has a fixed hash, but .NET's certificate builder requires one.
    public override HashAlgorithmName Hash => HashAlgorithmName.SHA512;

    public override X509SignatureGenerator SignatureGenerator => new Ed25519SignatureGenerator(key, PublicKey);

    public override Sensitive ToPem()
    {
        // Version 0 without the public key: the 48 bytes that Go's crypto/x509 writes.
        var der = new byte[16 + Ed25519PrivateKeyParameters.KeySize];
        Prefix.CopyTo(der);
        key.Encode(der, 16);
        var pem = new Sensitive(PemText.Write(Label, der));
        CryptographicOperations.ZeroMemory(der);
        return pem;
    }

    public static Ed25519Key Generate() =>
        new(new Ed25519PrivateKeyParameters(RandomNumberGenerator.GetBytes(Ed25519PrivateKeyParameters.KeySize), 0));

    /// <summary>
    /// Parses a PKCS#8 key without BouncyCastle's key factories, which would link all of its algorithms into the program.
    /// </summary>
    public static Ed25519Key FromPkcs8(PrivateKeyInfo info) =>
        new(new Ed25519PrivateKeyParameters(Asn1OctetString.GetInstance(info.ParsePrivateKey()).GetOctets()));

    public override void Dispose()
    {
        // BouncyCastle offers no way to wipe the seed.
    }

    private static ReadOnlySpan<byte> PublicPrefix => [0x30, 0x2a, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x03, 0x21, 0x00];

    private static ReadOnlySpan<byte> Prefix =>
        [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20];
}

/// <summary>Adds Ed25519 signatures to .NET's certificate builder.</summary>
internal sealed class Ed25519SignatureGenerator(Ed25519PrivateKeyParameters key, PublicKey publicKey) : X509SignatureGenerator
{
    public override byte[] GetSignatureAlgorithmIdentifier(HashAlgorithmName hashAlgorithm) => [.. AlgorithmIdentifier];

    public override byte[] SignData(byte[] data, HashAlgorithmName hashAlgorithm)
    {
        var signer = new Ed25519Signer();
        signer.Init(forSigning: true, key);
        signer.BlockUpdate(data, 0, data.Length);
        return signer.GenerateSignature();
    }

    protected override PublicKey BuildPublicKey() => publicKey;

    /// <summary>SEQUENCE { 1.3.101.112 }, without parameters (RFC 8410 section 3).</summary>
    private static ReadOnlySpan<byte> AlgorithmIdentifier => [0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70];
}
