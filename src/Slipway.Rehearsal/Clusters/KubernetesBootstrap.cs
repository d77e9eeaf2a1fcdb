using Slipway.Core.Policies;
using Slipway.Core.Secrets;
using Slipway.Rehearsal.Kubernetes.Security;

namespace Slipway.Rehearsal.Clusters;

/// <summary>Inputs for starting an API server.</summary>
/// <param name="Endpoint">The endpoint from the machine config, such as <c>https://10.0.0.1:6443</c>.</param>
/// <param name="Names">Additional DNS names and addresses for the API server's certificate.</param>
/// <param name="Ca">The CA that signs the server certificate and all client certificates.</param>
/// <param name="PodCidr">The first IPv4 range; null for Talos' default.</param>
/// <param name="ServiceCidr">The first IPv4 range; null for Talos' default.</param>
/// <param name="PodSecurity">Defaults from the admission plugin's configuration.</param>
internal sealed record KubernetesBootstrap(
    Uri Endpoint,
    IReadOnlyList<string> Names,
    PemPair Ca,
    string? PodCidr,
    string? ServiceCidr,
    PodSecurityDefaults PodSecurity
)
{
    public IReadOnlyList<string> NetworkDaemonSets { get; init; } = [];

    public IReadOnlyList<Manifest> Manifests { get; init; } = [];
}
