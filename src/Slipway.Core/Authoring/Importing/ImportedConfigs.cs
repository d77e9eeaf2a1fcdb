using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Importing;

/// <summary>The configs that one spec gives the nodes of a living cluster. Shared parts are built once.</summary>
internal sealed class ImportedConfigs(LiveCluster cluster, SpecTree tree, ClusterSpec spec)
{
    private readonly JsonObject _values = CiliumValues.For(spec);

    private readonly string? _stake = tree.StakeList;

    private readonly FirewallPatches _firewall = new();

    /// <summary>Null when the config has errors.</summary>
    public Sensitive? Render(LiveNode node, IReadOnlyList<PatchSource> patches)
    {
        var stanza = spec.Nodes.First(other => other.Name == node.Name);
        return NodeRenderer
            .Render(
                new RenderRequest
                {
                    Spec = spec.For(stanza),
                    Node = stanza,
                    Secrets = cluster.Secrets,
                    CiliumValues = _values,
                    StakeList = _stake,
                    Firewall = _firewall,
                    Patches = patches,
                }
            )
            .Config;
    }
}
