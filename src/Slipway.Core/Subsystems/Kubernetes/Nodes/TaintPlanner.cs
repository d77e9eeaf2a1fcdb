using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Registration;

/// <summary>
/// Plans taint updates for workers whose Node lacks the taints of their machine config, or still has outdated ones. Talos tries the update
/// with the node's credentials, but Kubernetes' NodeRestriction rejects it, including the labels in the same request (Talos: node_apply.go,
/// syncOnce).
/// </summary>
internal static class TaintPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        UnknownParts.Gaps(desired, observed).Kubernetes is not null && !UnknownParts.IsApiToCome(desired, observed)
            ? []
            : [.. desired.ActiveWorkers.Select(node => Plan(desired, node, observed.Cluster.NodeFor(node))).OfType<PlannedAction>()];

    /// <summary>Returns the non-transient taints in the node's desired machine config, including taints that patches add.</summary>
    public static IReadOnlyList<NodeTaint> FindWanted(DesiredState desired, NodeSpec node) =>
        Read(desired.Configs.GetValueOrDefault(node.Name));

    /// <summary>Reads a config's taints, except transient ones, which every run would otherwise add again.</summary>
    public static IReadOnlyList<NodeTaint> Read(Sensitive? config) => [.. ReadAll(config).Where(taint => !taint.IsTransient)];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.ActiveWorkers
        from taint in ReadAll(desired.Configs.GetValueOrDefault(node.Name))
        where taint.IsTransient
        select $"{node.Name}: no run sets the taint {taint}, which Kubernetes or Cilium removes; "
            + "while its Node lacks it, it gets no labels. Move it to the kubelet's registerWithTaints";

    /// <summary>Warns if no node can schedule Hubble's pods.</summary>
    public static IEnumerable<string> WarnWithoutWorkers(DesiredState desired, ObservedState observed)
    {
        var values = new ValueReader(desired.CiliumValues);
        var needsRoom = values.Flag("hubble/relay/enabled") && values.Node("hubble/relay/tolerations") is null;
        if (needsRoom && !desired.Spec.Workers.Any() && desired.Configs.Values.All(TaintsControlPlane))
        {
            yield return "there is no worker, and the control planes' taint prevents pods such as Hubble's relay and UI from being "
                + "scheduled; set 'allowSchedulingOnControlPlanes: true' in the spec, or add a worker";
        }
    }

    /// <summary>
    /// True if the config taints a control plane. From Talos 1.14 on, the taint is in the KubeNodeConfig document. Without that document,
    /// Talos adds the taint unless scheduling on control planes is allowed.
    /// </summary>
    private static bool TaintsControlPlane(Sensitive config)
    {
        var documents = MachineConfigText.ReadShared(config.Reveal());
        var cluster = documents.FirstOrDefault(document => document.IsLegacy)?.Root.Find("cluster") as YamlMappingNode;
        return documents.Any(document => document.Kind == "KubeNodeConfig")
            ? ReadAll(config).Any(taint => taint.Key == "node-role.kubernetes.io/control-plane")
            : !Scalars.IsTrue(cluster?.Find("allowSchedulingOnControlPlanes") ?? cluster?.Find("allowSchedulingOnMasters"));
    }

    /// <summary>Reads all taints of a config. Most configs have none, so a text search avoids parsing them.</summary>
    private static IReadOnlyList<NodeTaint> ReadAll(Sensitive? config) =>
        config?.Reveal() is { } text && text.Contains("taints", StringComparison.OrdinalIgnoreCase)
            ? NodeIntentReader.Read(text).Taints
            : [];

    private static PlannedAction? Plan(DesiredState desired, NodeSpec node, KubernetesNode? seen)
    {
        var wanted = FindWanted(desired, node);
        var live = seen?.Taints.Where(taint => !taint.IsTransient).ToList() ?? [];
        var keys = wanted.Select(taint => taint.Key).Concat(seen?.TaintKeysOfTalos ?? []).ToHashSet();
        var added = wanted.Except(live).ToList();
        var removed = live.Where(taint => keys.Contains(taint.Key)).Except(wanted).ToList();
        if (added.Count + removed.Count == 0)
        {
            return null;
        }

        var changes = removed.Select(taint => $"remove {taint}").Concat(added.Select(taint => $"add {taint}")).ToList();
        return PlannedAction.Update(node.Name, $"taints of its Node: {string.Join(", ", changes)}") with
        {
            Intent = new(ActionVerb.ChangeTaints, changes),
            Consequences =
            [
                .. added
                    .Where(taint => taint.Evicts && seen is not null)
                    .Select(taint => $"pods on {node.Name} that do not tolerate {taint} are evicted at once"),
            ],
        };
    }
}
