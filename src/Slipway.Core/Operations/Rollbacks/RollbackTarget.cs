using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Guard;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Refusals;

namespace Slipway.Core.Rollbacks;

/// <summary>
/// The desired state of a rollback: the cluster as it was before a run. Everything that the run did not change stays as it is now.
/// </summary>
internal static class RollbackTarget
{
    public static DesiredState Create(DesiredState now, ObservedState seen, FormerState former)
    {
        // Skip nodes that are unreachable or have lost their config, because nothing can be restored on them.
        var nodes = now
            .ActiveNodes.Where(node => seen.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured, Config: not null })
            .Select(node => node with { Talos = seen.Nodes[node.Name].Talos ?? now.Spec.TalosOf(node) })
            // Pin each node to the observed machine's UUID if the spec has none, so that no other machine gets the previous config.
            .Select(node => node with { Identity = node.Identity with { Uuid = node.Identity.Uuid ?? seen.Nodes[node.Name].Uuid } })
            .ToList();
        var configs = now.Configs.ToDictionary();
        foreach (var node in nodes)
        {
            configs[node.Name] = RestoreConfig(now.Spec, node, seen, former);
        }

        return now with
        {
            LeftOut = [.. now.Spec.Nodes.ExceptBy(nodes.Select(node => node.Name), node => node.Name)],
            Spec = now.Spec with
            {
                Nodes = [.. now.Spec.Nodes.Select(node => nodes.Find(running => running.Name == node.Name) ?? node)],
                Cilium = now.Spec.Cilium with { Version = former.Release?.Version ?? now.Spec.Cilium.Version },
            },
            Configs = configs,
            CiliumValues = former.Release?.Values ?? now.CiliumValues,
            FormerValidators = former.Validators ?? [],
            Policies = AuditedPolicies.KeepSwitch(former.Policies ?? now.Policies, seen.Cluster),
        };
    }

    public static IReadOnlyList<PlannedAction> PlanCilium(FormerRelease former, DesiredState desired, ObservedState observed) =>
        [
            .. CiliumPlanner
                .Plan(desired, observed, former.Values)
                .Where(_ => observed.Cluster.Release?.Owner is null)
                .Select(action =>
                    action with
                    {
                        Summary = $"roll the release back to revision {former.Revision} ({former.Chart}) with helm",
                        Consequences = [.. action.Consequences, "Cilium's custom resource definitions keep their version"],
                    }
                ),
        ];

    /// <summary>
    /// Finds the nodes that were reinstalled since the run. Their previous config has the disks, addresses and encryption settings of the
    /// old machine.
    /// </summary>
    /// <param name="installed">Nodes that were installed or wiped in that run or later, according to the local journals.</param>
    public static IReadOnlyList<string> FindReinstalled(
        DesiredState now,
        ObservedState seen,
        FormerState former,
        IEnumerable<string> installed
    ) =>
        [
            .. now
                .ActiveNodes.Where(node =>
                    (former.Configs.ContainsKey(node.Name) || former.Talos.ContainsKey(node.Name))
                    && (installed.Contains(node.Name) || IsOtherMachine(node, seen.Nodes.GetValueOrDefault(node.Name), former))
                )
                .Select(node => node.Name),
        ];

    /// <summary>
    /// Detects a replaced machine by observation. It may have been replaced from another checkout, whose journals are not available here.
    /// </summary>
    private static bool IsOtherMachine(NodeSpec node, NodeObservation? seen, FormerState former)
    {
        if (seen is not { Mode: NodeMode.Configured, Config: { } live, Talos: { } talos })
        {
            return false;
        }

        if (DataLossRules.IsCalledOtherwise(node, seen))
        {
            return true;
        }

        if (former.Machines.GetValueOrDefault(node.Name) is { Length: > 0 } uuid && uuid != seen.Uuid)
        {
            return true;
        }

        // Journals from older releases have no UUID, but their configs identify the install disk.
        if (former.Configs.GetValueOrDefault(node.Name) is not { } config || ReadInstallDiskId(config, talos) is not { } mark)
        {
            return false;
        }

        var runsFromThatDisk = seen.Disks.Any(disk => disk.IsSystemDisk && (mark == disk.Serial || mark == disk.Wwid));
        return mark != ReadInstallDiskId(live, talos) && !runsFromThatDisk;
    }

    /// <summary>Returns the serial number or WWID of the install disk; null if the config selects it by device path.</summary>
    private static string? ReadInstallDiskId(Sensitive text, ReleaseVersion talos)
    {
        var config = new BaseConfig(talos, MachineConfigText.ReadShared(text.Reveal()));
        return config.Text(ConfigDocument.LegacyKind, "machine.install.diskSelector.serial")
            ?? config.Text(ConfigDocument.LegacyKind, "machine.install.diskSelector.wwid")
            ?? ParseDiskSelector(config.Text("UnattendedInstallConfig", "provisioning.diskSelector.match"));
    }

    private static string? ParseDiskSelector(string? expression) =>
        expression?.Split('"') is ["disk.serial == " or "disk.wwid == ", var mark, ..] ? mark : null;

    /// <summary>
    /// Returns the previous config. After a Kubernetes minor upgrade the current images stay, because an older version cannot read the
    /// newer data.
    /// </summary>
    private static Sensitive RestoreConfig(ClusterSpec spec, NodeSpec node, ObservedState seen, FormerState former)
    {
        var live = seen.Nodes[node.Name].Config!;
        if (!former.Configs.TryGetValue(node.Name, out var config))
        {
            return live;
        }

        if (KeepsKubernetes(spec, node, config, seen))
        {
            config = new Sensitive(KubernetesImages.Replace(config.Reveal(), KubernetesImages.Compare(config.Reveal(), live.Reveal())));
        }

        return config;
    }

    /// <summary>True if the node's previous config has a Kubernetes minor version that cannot be restored.</summary>
    internal static bool KeepsKubernetes(ClusterSpec spec, NodeSpec node, Sensitive former, ObservedState seen)
    {
        var machine = seen.Nodes[node.Name];
        var talos = machine.Talos ?? spec.TalosOf(node);
        var previous = RunningSettings.Read(former.Reveal(), talos);
        var live = RunningSettings.Read(machine.Config!.Reveal(), talos);
        var differs = live.Kubernetes.Any(now => previous.Kubernetes.TryGetValue(now.Key, out var then) && then.Line != now.Value.Line);
        return differs && !FailedKubernetesUpgrade.IsRevertedBy(live, previous, spec, node, seen);
    }
}
