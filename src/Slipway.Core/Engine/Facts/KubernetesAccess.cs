using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Secrets;

namespace Slipway.Core.Access;

/// <summary>
/// Admin credentials for one Kubernetes API. They are generated from Slipway's secrets, because a kubeconfig from another source may name
/// programs to run and files to send.
/// </summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Server">Such as <c>https://10.0.0.10:6443</c>.</param>
/// <param name="Ca">The Kubernetes CA certificate as PEM, which authenticates the server.</param>
/// <param name="Client">The client certificate and key, with O=system:masters.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KubernetesAccess(string Cluster, string Server, string Ca, PemPair Client)
{
    /// <summary>
    /// The control planes' own API servers, used while <see cref="Server"/> is unreachable. They are not written to a kubeconfig.
    /// </summary>
    internal IReadOnlyList<Uri> Fallbacks { get; init; } = [];

    /// <summary>A service account token that replaces <see cref="Client"/>. It is not written to a kubeconfig.</summary>
    internal Sensitive? Token { get; init; }

    public static KubernetesAccess To(ClusterSpec spec, string ca, PemPair client) =>
        new KubernetesAccess(spec.Name, FormatEndpoint(spec.Endpoint), ca, client).WithFallbacks(
            spec.ControlPlanes.Select(node => node.Address)
        );

    /// <param name="controlPlanes">Addresses or DNS names.</param>
    internal KubernetesAccess WithFallbacks(IEnumerable<string> controlPlanes) =>
        this with
        {
            Fallbacks = [.. controlPlanes.Select(host => new UriBuilder(Uri.UriSchemeHttps, host, ClusterSpec.ApiServerPort).Uri)],
        };

    /// <summary>Returns a kubeconfig with the same names that Talos uses, so that a previously selected context still exists.</summary>
    public Sensitive ToKubeconfig() =>
        new(
            $$"""
            apiVersion: v1
            kind: Config
            clusters:
            - name: "{{Cluster}}"
              cluster:
                server: {{Server}}
                certificate-authority-data: {{SecretsYaml.Encode(Ca)}}
            users:
            - name: "admin@{{Cluster}}"
              user:
                client-certificate-data: {{SecretsYaml.Encode(Client.Certificate)}}
                client-key-data: {{SecretsYaml.Encode(Client.Key!.Reveal())}}
            contexts:
            - name: "admin@{{Cluster}}"
              context:
                cluster: "{{Cluster}}"
                namespace: default
                user: "admin@{{Cluster}}"
            current-context: "admin@{{Cluster}}"

            """
        );

    /// <summary>Formats the endpoint with an explicit port, because Talos does not add one.</summary>
    internal static string FormatEndpoint(Uri endpoint) =>
        string.Create(CultureInfo.InvariantCulture, $"{endpoint.Scheme}://{endpoint.Host}:{endpoint.Port}");
}
