using Slipway.Core.Configs;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Rollbacks;

/// <summary>
/// The cluster as a run found it, in the form that plans are made from. Everything that the run left alone is as it is now.
/// </summary>
internal static class RollbackTarget
{
    public static DesiredState Create(DesiredState now, ObservedState seen, FormerState former)
    {
        // A node that does not answer, or lost its config, has nothing that could be put back.
        var nodes = now
            .Spec.Nodes.Where(node => seen.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured, Config: not null })
            .Select(node => node with { Talos = seen.Nodes[node.Name].Talos ?? now.Spec.TalosOf(node) })
            .ToList();
        return now with
        {
            Spec = now.Spec with
            {
                Nodes = nodes,
                Cilium = now.Spec.Cilium with { Version = former.Release?.Version ?? now.Spec.Cilium.Version },
            },
            Configs = nodes.ToDictionary(node => node.Name, node => Config(node, seen.Nodes[node.Name].Config!, former, nodes)),
            CiliumValues = former.Release?.Values ?? now.CiliumValues,
            Policies = former.Policies ?? now.Policies,
        };
    }

    /// <summary>
    /// Where the minor version of Kubernetes changed since, the images that run now stay: an older version cannot read what the newer one
    /// wrote. Nodes that have joined since stay too, so no firewall is closed to them.
    /// </summary>
    private static Sensitive Config(NodeSpec node, Sensitive live, FormerState former, IReadOnlyList<NodeSpec> nodes)
    {
        if (!former.Configs.TryGetValue(node.Name, out var config))
        {
            return live;
        }

        config = IsDowngrade(config, live, node.Talos!)
            ? new Sensitive(KubernetesImages.Replace(config.Reveal(), KubernetesImages.Compare(config.Reveal(), live.Reveal())))
            : config;
        return FirewallPlanner.Open(config, live, nodes) ?? config;
    }

    /// <summary>Whether the former config would bring an older minor version of Kubernetes back.</summary>
    internal static bool IsDowngrade(Sensitive former, Sensitive live, ReleaseVersion talos)
    {
        var before = RunningSettings.Read(former.Reveal(), talos).Kubernetes;
        return RunningSettings
            .Read(live.Reveal(), talos)
            .Kubernetes.Any(now => before.TryGetValue(now.Key, out var then) && then.Line != now.Value.Line);
    }
}
