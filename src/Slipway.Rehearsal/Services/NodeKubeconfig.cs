using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Pki;

namespace Slipway.Rehearsal.Services;

/// <summary>
/// Builds the Kubeconfig response, a gzipped tar with one entry. Talos never closes its tar writer, so the archive lacks the content
/// padding and the two end blocks, which makes TarReader fail. This class reproduces that defect.
/// </summary>
internal static class NodeKubeconfig
{
    private const int HeaderSize = 512;

    public static byte[] Archive(RehearsedNode node)
    {
        var content = Encoding.UTF8.GetBytes(Text(node));
        using var tar = new MemoryStream();
        using (var writer = new TarWriter(tar, TarEntryFormat.Ustar, leaveOpen: true))
        {
            writer.WriteEntry(
                new UstarTarEntry(TarEntryType.RegularFile, "kubeconfig")
                {
                    DataStream = new MemoryStream(content),
                    Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
                    ModificationTime = node.Simulation.Clock.GetUtcNow(),
                }
            );
        }

        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(tar.GetBuffer().AsSpan(0, HeaderSize + content.Length));
        }

        return packed.ToArray();
    }

    /// <summary>Returns a kubeconfig with the config's cluster endpoint and a newly issued administrator certificate.</summary>
    private static string Text(RehearsedNode node)
    {
        if (node.Active is not { IsControlPlane: true } config)
        {
            throw SimulatedRpcException.NotServed("kubeconfig is only available on control plane nodes");
        }

        if (config.KubernetesCa is not { Key: not null } ca)
        {
            throw new SimulatedRpcException(RefusalCode.Unknown, "the config has no Kubernetes CA");
        }

        // Make the certificate valid from the start of the rehearsal, because kubectl uses the real clock and virtual time runs ahead of
        // it.
        var admin = ClientIdentity.MintKubernetesAdmin(ca, TimeSpan.FromHours(8760), node.Simulation.Clock.Start);
        var name = config.ClusterName ?? "talos";
        return $$"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: {{name}}
              cluster:
                server: {{config.Endpoint}}
                certificate-authority-data: {{Base64(ca.Certificate)}}
            users:
            - name: admin@{{name}}
              user:
                client-certificate-data: {{Base64(admin.Pair.Certificate)}}
                client-key-data: {{Base64(admin.Pair.Key!.Reveal())}}
            contexts:
            - context:
                cluster: {{name}}
                namespace: default
                user: admin@{{name}}
              name: admin@{{name}}
            current-context: admin@{{name}}

            """;
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
