using Slipway.Core.Configs.Rendering;
using Slipway.Core.KubernetesUpgrades;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Versions;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Warns when a patch makes the kubelet's minor version newer than the API server's (kubernetes.io/releases/version-skew-policy). It is no
/// error: such a cluster may be running and must be importable, and a worker's config does not show the patches of the control planes.
/// </summary>
internal sealed class KubeletVersionRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        var kubelet = FindImage(config, KubernetesPart.Kubelet);
        var server = config.IsControlPlane ? FindImage(config, KubernetesPart.ApiServer) : default;
        var limit = server.Version ?? request.Spec.Kubernetes;
        if (kubelet.Version is { } version && !limit.IsAtLeast(version.Major, version.Minor))
        {
            var at = config.Written(kubelet.Node, server.Node);
            config.Warning(
                at,
                ReferenceEquals(at, kubelet.Node) ? kubelet.Path : server.Path,
                $"the kubelet {version} would be newer than the API server {limit}; Kubernetes does not support that",
                $"a kubelet of Kubernetes {limit.Line} or older",
                "set kubernetes.version in the spec and remove the image from the patch"
            );
        }
    }

    private static (YamlNode? Node, string Path, ReleaseVersion? Version) FindImage(ValidationContext config, KubernetesPart part)
    {
        var (node, path) = config.Setting(part.Kind, "image", $"{part.Field}.image");
        return (node, path, ReleaseVersion.FromImage(node.TextOrNothing()));
    }
}
