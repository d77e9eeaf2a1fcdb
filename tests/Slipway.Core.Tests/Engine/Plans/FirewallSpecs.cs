using Slipway.Core.Configs.Rendering;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Configs;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>Builds a cluster with two validator nodes, and renders its real machine configs.</summary>
internal static class FirewallSpecs
{
    public static ClusterSpec CreateSpec(Func<PolicySpec, PolicySpec> change)
    {
        var spec = Sample.Desired(controlPlanes: 1, workers: 3).Spec;
        return spec with
        {
            Network = spec.Network with { OperatorCidrs = ["192.0.2.0/24"] },
            Nodes =
            [
                .. spec.Nodes.Select(node =>
                    node.Name == "w3" ? node with { Name = "plain" }
                    : node.Role == NodeRole.Worker ? node with { Profile = "agave" }
                    : node
                ),
            ],
            Policies = change(spec.Policies with { Audit = false }),
        };
    }

    public static DesiredState Desired(ClusterSpec spec, params string[] patches) =>
        Sample.Desired() with
        {
            Spec = spec,
            Policies = PolicySet.For(spec),
            Configs = spec.Nodes.ToDictionary(node => node.Name, node => new Sensitive(Render(spec, node, patches))),
        };

    public static string Render(ClusterSpec spec, NodeSpec node, params string[] patches) =>
        new Rendered(NodeRenderer.Render(Request(spec, node, patches))).Text;

    public static RenderRequest Request(ClusterSpec spec, NodeSpec node, params string[] patches) =>
        new()
        {
            Spec = spec,
            Node = node,
            Secrets = TestSecrets.Bundle,
            CiliumValues = [],
            Patches = [.. patches.Select(patch => new PatchSource("patch", patch))],
        };
}
