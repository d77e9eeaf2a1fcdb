using Slipway.Core.Cilium;
using Slipway.Core.Doctor;
using Slipway.Core.Fit;
using Slipway.Core.Installers;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses changes that would cut pods or nodes off the network, such as changing the kind of pod network or adding a second CNI.
/// </summary>
internal static class PodNetworkRefusals
{
    private const string Replace = "slipway up --allow-pod-network-outage";

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [
            .. Outages(desired, observed),
            .. OwnerRules.FindRefusals(desired, observed.Cluster),
            .. SecondNetwork(desired, observed.Cluster),
            .. MissingKubePrism(desired, observed),
            .. CutOffNodes(desired, observed),
            .. MtuRefusals.Find(desired, observed),
        ];

    /// <summary>
    /// Refuses to replace the CNI if the running configs lack KubePrism. Cilium is installed before the nodes get new configs, so its
    /// agents depend on the running configs.
    /// </summary>
    private static IEnumerable<ChangeRefusal> MissingKubePrism(DesiredState desired, ObservedState observed)
    {
        var usesKubePrism = desired.CiliumValues["k8sServiceHost"]?.ToString() is "localhost" or "127.0.0.1";
        if (!usesKubePrism || CniReplacement.PlanInstall(desired, observed, planLaterReboots: () => []).Count == 0)
        {
            yield break;
        }

        var port = desired.CiliumValues["k8sServicePort"]?.ToString();
        var lacking = desired
            .ActiveNodes.Where(node =>
                observed.Nodes.GetValueOrDefault(node.Name)?.Config is { } config
                && $"{NodeIntentReader.Read(config.Reveal()).KubePrismPort}" != port
            )
            .ToList();
        if (lacking.Count > 0)
        {
            var addresses = string.Join(',', lacking.Select(node => node.Address));
            yield return new ChangeRefusal(
                [.. lacking.Select(node => node.Name)],
                "Cilium is installed before the new machine configs, and its agents could not reach the Kubernetes API",
                $"KubePrism on port {port} in the running config",
                "KubePrism off, or on another port",
                $"enable KubePrism on that port with 'talosctl -n {addresses} edit machineconfig', which needs no reboot"
            );
        }
    }

    /// <summary>
    /// Refuses Cilium values that would cut the nodes off. A cluster that already runs with such values is exempt: it is evidently
    /// reachable, and must stay manageable.
    /// </summary>
    private static IEnumerable<ChangeRefusal> CutOffNodes(DesiredState desired, ObservedState observed)
    {
        if (HostFamilyFit.Find(desired.Spec, new(desired.CiliumValues)) is not { IsFatal: true } cut)
        {
            yield break;
        }

        var running = observed.Cluster.RunningRelease;
        var runsWithSuchValues = running is not null && HostFamilyFit.Find(desired.Spec, new(running.Values)) is { IsFatal: true };
        if (!runsWithSuchValues && CiliumPlanner.Plan(desired, observed).Count > 0)
        {
            yield return new([], cut.Message, cut.Expected, "values that cut the nodes off", cut.Hint);
        }
    }

    private static IEnumerable<ChangeRefusal> Outages(DesiredState desired, ObservedState observed) =>
        desired.AllowsPodNetworkOutage
        || !CiliumPlanner.NeedsHelm(desired, observed.Cluster)
        || CiliumPlanner.Plan(desired, observed).Count == 0
            ? []
            : PodNetworkChange
                .Find(observed.Cluster, desired.CiliumValues)
                .Select(change => new ChangeRefusal(
                    [],
                    $"{change}",
                    change.Before,
                    change.After,
                    $"keep the running {change.Subject} with {change.Keys}, or accept the outage with " + "--allow-pod-network-outage"
                ));

    private static IEnumerable<ChangeRefusal> SecondNetwork(DesiredState desired, ClusterObservation cluster)
    {
        var others = cluster
            .OtherNetworking.Where(id => id.Name != OtherNetworking.KubeProxy || !OtherNetworking.KeepsKubeProxy(desired))
            .ToList();
        if (cluster.DeployedRelease is not null || others.Count == 0)
        {
            yield break;
        }

        var found = OtherNetworking.Describe(others);
        var foreign = others.FindAll(id => !CniReplacement.IsFromTalos(id));
        if (foreign.Count > 0)
        {
            yield return new ChangeRefusal(
                [],
                $"Cilium cannot be installed alongside {found}: both would handle the same packets",
                "no other CNI than Talos' own flannel",
                found,
                SuggestRemoval(desired, foreign, hasTalosDaemonSets: others.Count > foreign.Count)
            );
        }
        else if (!desired.AllowsPodNetworkOutage || !desired.Concerns(CiliumPlanner.Target))
        {
            // Refuse a run for selected nodes too: it does not install Cilium, so its nodes would wait for Cilium in vain.
            var chosen = desired.Scope is null ? [] : desired.Spec.Nodes.Select(node => node.Name).Where(desired.Concerns);
            yield return new ChangeRefusal(
                [.. chosen],
                $"Cilium replaces {found}, and pods have no working network until their node has rebooted",
                "approval of the outage, in a run for the whole cluster",
                found,
                $"accept the outage for the whole cluster with '{Replace}'"
            );
        }
    }

    private static string SuggestRemoval(DesiredState desired, List<ManifestId> foreign, bool hasTalosDaemonSets)
    {
        if (foreign.Exists(id => id.Name == CiliumPlanner.Release))
        {
            return "to leave a Cilium in kube-system as it is, set cilium.owner: other. To let Slipway manage it, make it the release "
                + "cilium in kube-system ('helm upgrade --install --take-ownership' with its values), remove it from Talos' "
                + "manifests, and run 'slipway import' again";
        }

        // Start with 'slipway kubeconfig', because the state folder has no kubeconfig right after an import.
        var commands = foreign
            .Select(id => $"'kubectl --kubeconfig admin.kubeconfig -n {id.Namespace} delete daemonset {id.Name}'")
            .Prepend("'slipway kubeconfig admin.kubeconfig'");
        var buildsInstaller = desired.Spec.Nodes.Any(node => NodeImage.Select(desired.Spec, node).IsBuiltByUp);
        var prepare = buildsInstaller ? "first check that Docker or Podman runs, because 'up' builds an installer. Then " : "";
        var finish = hasTalosDaemonSets
            ? $"'{Replace}'. Pods have no working network until that run has rebooted their node"
            : "'slipway up'. Pods have no working network until you also reboot the nodes with 'slipway reboot --all'";
        return $"to switch to Cilium, {prepare}run {string.Join(", then ", commands)}, then {finish}";
    }
}
