using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slipway.MachineConfig;

namespace Slipway.Talos.Pki;

/// <summary>A private key, with its signature generator and Talos' PEM format.</summary>
internal abstract class PrivateKey : IDisposable
{
    public abstract KeyAlgorithm Algorithm { get; }

    public abstract PublicKey PublicKey { get; }

    public abstract HashAlgorithmName Hash { get; }

    public abstract X509SignatureGenerator SignatureGenerator { get; }

    /// <summary>PEM under the label that Talos uses for this kind of key (siderolabs/crypto x509/constants.go).</summary>
    public abstract Sensitive ToPem();

    public static PrivateKey Generate(KeyAlgorithm algorithm) =>
        algorithm switch
        {
            KeyAlgorithm.Ed25519 => Ed25519Key.Generate(),
            KeyAlgorithm.EcdsaP256 => new EcdsaKey(ECDsa.Create(ECCurve.NamedCurves.nistP256)),
            KeyAlgorithm.Rsa4096 => new RsaKey(RSA.Create(4096)),
            _ => throw new ArgumentOutOfRangeException(nameof(algorithm)),
        };

    public abstract void Dispose();
}

/// <summary>Key types used in a Talos cluster.</summary>
public enum KeyAlgorithm
{
    /// <summary>
    /// Default of talosctl for the Talos API. .NET cannot load such private keys: see <see cref="ClientIdentity.ToX509"/>.
    /// </summary>
    Ed25519,

    EcdsaP256,

    /// <summary>The Kubernetes service account key of clusters made for Talos 1.7 and later.</summary>
    Rsa4096,
}

internal sealed class EcdsaKey(ECDsa key) : PrivateKey
{
    /// <summary>SEC1, RFC 5915.</summary>
    public const string Label = "EC PRIVATE KEY";

    public override KeyAlgorithm Algorithm => KeyAlgorithm.EcdsaP256;

    public override PublicKey PublicKey { get; } = new(key);

    public override HashAlgorithmName Hash => HashAlgorithmName.SHA256;

    public override X509SignatureGenerator SignatureGenerator => X509SignatureGenerator.CreateForECDsa(key);

    public override Sensitive ToPem() => new(PemText.Write(Label, key.ExportECPrivateKey()));

    public override void Dispose() => key.Dispose();
}

internal sealed class RsaKey(RSA key) : PrivateKey
{
    /// <summary>PKCS#1, RFC 8017.</summary>
    public const string Label = "RSA PRIVATE KEY";

    public override KeyAlgorithm Algorithm => KeyAlgorithm.Rsa4096;

    public override PublicKey PublicKey { get; } = new(key);

    public override HashAlgorithmName Hash => HashAlgorithmName.SHA256;

    public override X509SignatureGenerator SignatureGenerator => X509SignatureGenerator.CreateForRSA(key, RSASignaturePadding.Pkcs1);

    public override Sensitive ToPem() => new(PemText.Write(Label, key.ExportRSAPrivateKey()));

    public override void Dispose() => key.Dispose();
}
