using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Neither flannel nor kube-proxy beside Cilium. Talos creates their manifests at the bootstrap and never takes them away again, so
/// this must be right before the first control plane gets its config. Only control planes render them.
/// </summary>
internal sealed class TalosNetworkingRule : IFinalConfigRule
{
    private const string Forever = "Talos installs it during bootstrap and never removes it";

    public void Check(ValidationContext config, RenderRequest request)
    {
        if (request.Node.Role != NodeRole.ControlPlane)
        {
            return;
        }

        var flannel = config.Documents.FirstOrDefault(document => document.Kind == "KubeFlannelCNIConfig")?.Root;
        var old = config.Find("cluster.network");
        var name = config.Find("cluster.network.cni.name");
        // Without a word about the CNI Talos takes flannel, but only where the old section is there at all.
        if (flannel is not null || (old is YamlMappingNode && name.Text() != "none"))
        {
            config.Error(
                flannel ?? name ?? old,
                flannel is null ? "cluster.network.cni.name" : "KubeFlannelCNIConfig",
                $"the CNI {(flannel is null ? name.Text() ?? "flannel" : "flannel")} would run beside Cilium; {Forever}",
                "none",
                "remove it from the patch: Cilium is the cluster's CNI"
            );
        }

        var document = config.Documents.FirstOrDefault(document => document.Kind == "KubeProxyConfig")?.Root;
        var (section, field, path, off) = document is not null
            ? (document, "enabled", "KubeProxyConfig.enabled", "false")
            : (config.Find("cluster.proxy") as YamlMappingNode, "disabled", "cluster.proxy.disabled", "true");
        var setting = section?.Find(field);
        // Where nothing is said, kube-proxy is on.
        if (setting.IsNil() || Scalars.IsTrue(setting) != (off == "true"))
        {
            config.Error(
                setting ?? section,
                path,
                $"kube-proxy would run beside Cilium, which replaces it; {Forever}",
                off,
                "remove it from the patch"
            );
        }
    }
}
