using Slipway.Core.Access;
using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Warns when a patch gives a node another endpoint than the spec's. It is no error: a second address may lead to the same API, and an
/// imported cluster may use one.
/// </summary>
internal sealed class EndpointRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        var (node, path) = config.Setting("KubeClusterConfig", "endpoint", "cluster.controlPlane.endpoint");
        if (Uri.TryCreate(node.Text(), UriKind.Absolute, out var found) && found != request.Spec.Endpoint)
        {
            var expected = KubernetesAccess.FormatEndpoint(request.Spec.Endpoint);
            config.Warning(
                node,
                path,
                $"the endpoint is {node.Text()} here, but {expected} in the spec: the cluster's API must answer at both",
                expected,
                "set endpoint in the spec and remove it from the patch"
            );
        }
    }
}
