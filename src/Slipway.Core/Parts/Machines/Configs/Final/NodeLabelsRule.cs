using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Talos sends a worker's labels in one request, as the node. One label that Kubernetes forbids it takes all others with it, among them the
/// one by which the policies find validators.
/// </summary>
internal sealed class NodeLabelsRule : IFinalConfigRule
{
    public void Check(ValidationContext config, RenderRequest request)
    {
        if (request.Node.Role != NodeRole.Worker)
        {
            return;
        }

        foreach (
            var (labels, path) in new[]
            {
                (config.Find("KubeNodeConfig", "labels"), "KubeNodeConfig.labels"),
                (config.Find("machine.nodeLabels"), "machine.nodeLabels"),
            }
        )
        {
            foreach (var key in (labels as YamlMappingNode)?.Children.Keys.Where(key => NodeRestriction.Forbids(key.KeyText())) ?? [])
            {
                config.Error(
                    key,
                    $"{path}.{key.KeyText()}",
                    NodeRestriction.Message(key.KeyText()),
                    NodeRestriction.Expected,
                    NodeRestriction.Hint
                );
            }
        }
    }
}
