namespace Slipway.Core.Secrets;

/// <summary>A certificate and its private key as PEM text; the key is null where only the certificate is known.</summary>
public sealed record PemPair(string Certificate, Sensitive? Key);

/// <summary>
/// All secrets of one cluster, as <c>talosctl gen secrets</c> stores them in secrets.yaml (Talos: pkg/machinery/config/generate/secrets).
/// Nodes that are added later must use the same bundle.
/// </summary>
public sealed record SecretsBundle
{
    /// <summary>
    /// The cluster id: 32 random bytes in base64. Talos uses the URL-safe alphabet up to 1.13 and the standard alphabet from 1.14; Slipway
    /// reads both.
    /// </summary>
    public required string ClusterId { get; init; }

    /// <summary>Base64 of 32 random bytes.</summary>
    public required Sensitive ClusterSecret { get; init; }

    /// <summary>The Kubernetes bootstrap token, of the form <c>[a-z0-9]{6}.[a-z0-9]{16}</c>.</summary>
    public required Sensitive BootstrapToken { get; init; }

    /// <summary>Base64 of 32 random bytes, or null in bundles that have the older AESCBC secret.</summary>
    public Sensitive? SecretboxEncryptionSecret { get; init; }

    /// <summary>The AES-CBC encryption secret, which only very old bundles have.</summary>
    public Sensitive? AescbcEncryptionSecret { get; init; }

    /// <summary>The trustd token, which is machine.token in every config. It has the form <c>[a-z0-9]{6}.[a-z0-9]{16}</c>.</summary>
    public required Sensitive TrustdToken { get; init; }

    /// <summary>The etcd CA: ECDSA P-256, O=etcd.</summary>
    public required PemPair Etcd { get; init; }

    /// <summary>The Kubernetes CA: ECDSA P-256, O=kubernetes.</summary>
    public required PemPair Kubernetes { get; init; }

    /// <summary>The CA of the Kubernetes API aggregation layer: ECDSA P-256, with an empty subject.</summary>
    public required PemPair KubernetesAggregator { get; init; }

    /// <summary>The key that signs service account tokens, as PEM: RSA-4096 PKCS#1, or ECDSA in bundles from before Talos 1.7.</summary>
    public required Sensitive KubernetesServiceAccountKey { get; init; }

    /// <summary>The Talos API CA: Ed25519 (O=talos) as talosctl makes it, or ECDSA P-256.</summary>
    public required PemPair Os { get; init; }

    /// <summary>Everything in the bundle that must never be shown.</summary>
    public IReadOnlyList<Sensitive> Secrets =>
        [
            .. new[]
            {
                ClusterSecret,
                BootstrapToken,
                SecretboxEncryptionSecret,
                AescbcEncryptionSecret,
                TrustdToken,
                Etcd.Key,
                Kubernetes.Key,
                KubernetesAggregator.Key,
                KubernetesServiceAccountKey,
                Os.Key,
            }.OfType<Sensitive>(),
        ];
}
