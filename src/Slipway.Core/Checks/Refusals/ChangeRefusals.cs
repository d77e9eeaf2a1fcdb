using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>
/// Finds changes that would break a running cluster. Talos applies most of them without a reboot, but that says nothing about their effect
/// on Kubernetes. Unobserved parts are not checked here.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ChangeRefusals
{
    private static readonly (string Description, string Key, Func<RunningSettings, string> Read)[] s_fixedSettings =
    [
        ("the pod range", "network.podCIDRs", settings => string.Join(", ", settings.PodRanges)),
        ("the service range", "network.serviceCIDRs", settings => string.Join(", ", settings.ServiceRanges)),
        ("the DNS domain", "network.dnsDomain", settings => settings.DnsDomain),
    ];

    public static IReadOnlyList<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [.. FindAll(desired, observed).Where(refusal => IsInScope(desired, refusal) || Spreads(refusal, desired, observed))];

    /// <summary>
    /// True if the refusal concerns something that this run may change. A run for selected nodes ignores all other refusals.
    /// </summary>
    private static bool IsInScope(DesiredState desired, ChangeRefusal refusal)
    {
        if (desired.Scope is null)
        {
            return true;
        }

        var changesMoreThanNodes = desired.Scope.Except(desired.Spec.Nodes.Select(node => node.Name)).Any();
        return refusal.Nodes.Count > 0 ? refusal.Nodes.Any(desired.Concerns) : changesMoreThanNodes;
    }

    /// <summary>
    /// True if the refusal concerns a cluster-wide value on all running control planes, and the run would apply a config to any node. A run
    /// for selected nodes would otherwise spread the refused value to them.
    /// </summary>
    private static bool Spreads(ChangeRefusal refusal, DesiredState desired, ObservedState observed)
    {
        var running = desired.Spec.ControlPlanes.Where(node => observed.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured);
        return refusal.IsOfCluster
            && running.Any()
            && running.All(node => refusal.Nodes.Contains(node.Name))
            && ConfigPlanner.ControlPlanes(desired, observed).Concat(ConfigPlanner.Workers(desired, observed)).Any();
    }

    private static IEnumerable<ChangeRefusal> FindAll(DesiredState desired, ObservedState observed) =>
        [
            .. GroupByMessage(
                ListChangingNodes(desired, observed)
                    .SelectMany(node => FindForNode(desired, observed, node.Node, node.Before, node.After))
                    .Concat(TrustRefusals.FindBehindRotation(desired, observed))
                    .Concat(SpecErrorRefusals.FindRefusals(desired, observed))
                    .Concat(CredentialRefusals.Find(desired, observed))
                    .Concat(NewerVersions.Find(desired.Spec))
                    .Concat(NameRules.Find(desired, observed))
                    .Concat(DataLossRules.FindForInstalls(desired.Spec, observed))
                    .Concat(MemoryBootRefusals.Find(desired, observed))
                    .Concat(DataDiskRefusals.Find(desired, observed))
                    .Concat(ImageRefusals.Find(desired, observed))
                    .Concat(FindForCilium(desired, observed))
                    .Concat(PodNetworkRefusals.Find(desired, observed))
                    .Concat(UpgradeRefusals.Find(desired, observed).Select(refusal => refusal with { EndsWithWipe = true }))
                    .Concat(EtcdVersions.Find(desired, observed))
                    .Concat(KubeletRefusals.Find(desired, observed))
                    .Concat(AddressRefusals.Find(desired, observed))
                    .Concat(LeaseRefusals.Find(desired, observed))
                    .Concat(FirewallRefusals.Find(desired, observed))
                    .Concat(NetworkRefusals.Find(desired, observed))
                    .Concat(EndpointRefusals.FindUnraised(desired, observed))
                    .Concat(EndpointRefusals.FindTaken(desired, observed))
                    .Concat(WithoutCluster(desired, observed))
                    .Concat(EvenControlPlanes(desired, observed))
                    .Concat(FindJoinBesideStaleMember(desired, observed))
                    .Concat(PolicyRefusals.Find(desired, observed))
                    .Concat(ValidatorPortRefusals.Find(desired, observed))
                    .Concat(AuditModeRefusals.Find(desired, observed))
                    .Concat(ValidatorRefusals.Find(desired, observed))
                    .Concat(IdentitySecrets.FindRefusals(desired, observed))
                    .Concat(XdpSlotRefusals.Find(desired, observed))
                    .Concat(TaintRefusals.Find(desired, observed))
            ),
            .. Removed(desired, observed),
        ];

    /// <summary>
    /// Refuses an even number of control planes in a new cluster. A running cluster may have an even number until a lost control plane is
    /// replaced.
    /// </summary>
    private static IEnumerable<ChangeRefusal> EvenControlPlanes(DesiredState desired, ObservedState observed)
    {
        var count = desired.Spec.ControlPlanes.Count();
        if (count > 0 && count % 2 == 0 && EtcdBootstrap.HasHappened(desired.Spec, observed) == false)
        {
            yield return new(
                [],
                $"a new cluster with {count} control planes tolerates no more failures than one with {count - 1}",
                "an odd number: 1, 3 or 5",
                $"{count} control planes",
                "add a control plane or make one a worker"
            );
        }
    }

    /// <summary>
    /// Refuses to join nodes while a stale etcd member runs an API server. KubePrism may send a new kubelet to that server, where it never
    /// registers.
    /// </summary>
    private static IEnumerable<ChangeRefusal> FindJoinBesideStaleMember(DesiredState desired, ObservedState observed)
    {
        var joining = desired.NodesInScope.Select(node => node.Name).Where(name => FindMode(name) == NodeMode.Maintenance).ToList();
        var stale = observed.Cluster.StaleMembers.FirstOrDefault(name => FindMode(name) == NodeMode.Configured);
        if (joining.Count > 0 && stale is not null)
        {
            var advice = EtcdAdvice.ForStaleMember(stale);
            yield return new(
                joining,
                $"no node can join while {stale} runs an API server outside the cluster's etcd",
                "only control planes that are members of etcd",
                advice.Cause,
                advice.Step
            );
        }

        NodeMode? FindMode(string name) => observed.Nodes.GetValueOrDefault(name)?.Mode;
    }

    /// <summary>Refuses a run for selected nodes before the cluster exists. The first run needs all nodes.</summary>
    private static IEnumerable<ChangeRefusal> WithoutCluster(DesiredState desired, ObservedState observed) =>
        desired.Scope is { } scope && EtcdBootstrap.HasHappened(desired.Spec, observed) == false
            ?
            [
                new ChangeRefusal(
                    [.. scope],
                    "no cluster runs yet, so its nodes cannot be changed one by one",
                    "a running cluster",
                    "machines without etcd",
                    "build the whole cluster first: run 'slipway up' without --node"
                ),
            ]
            : [];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) => Find(desired, observed).Select(ToWarning);

    internal static string ToWarning(ChangeRefusal refusal) => $"{PlanWarning.RefusalPrefix}{refusal}; {refusal.Hint}";

    /// <summary>Lists the running nodes whose config differs from the wanted one.</summary>
    private static IEnumerable<(NodeSpec Node, RunningSettings Before, RunningSettings After)> ListChangingNodes(
        DesiredState desired,
        ObservedState observed
    )
    {
        foreach (var node in desired.Spec.Nodes)
        {
            var wanted = desired.Configs[node.Name];
            if (
                observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured } seen
                && ConfigPlanner.Start(seen, wanted) is { } live
                && live != wanted.Reveal()
            )
            {
                var talos = desired.Spec.TalosOf(node);
                yield return (node, RunningSettings.Read(live, talos), RunningSettings.Read(wanted.Reveal(), talos));
            }
        }
    }

    private static IEnumerable<ChangeRefusal> FindForNode(
        DesiredState desired,
        ObservedState observed,
        NodeSpec node,
        RunningSettings before,
        RunningSettings after
    )
    {
        var isWorker = node.Role == NodeRole.Worker;
        if (FindKubernetesStep(desired.Spec, observed, node, before, after) is { } version)
        {
            yield return version with
            {
                IsOfCluster = true,
                EndsWithWipe = isWorker,
            };
        }

        if (FindNodeRename(node, before, after, observed) is { } rename)
        {
            yield return rename;
        }

        foreach (var refusal in TrustRefusals.Find(desired, observed, node, before.Trust, after.Trust))
        {
            yield return refusal with
            {
                IsOfCluster = true,
                EndsWithWipe = isWorker,
            };
        }

        foreach (var refusal in VolumeRefusals.Find(node, before, after))
        {
            yield return refusal;
        }

        if (EndpointRefusals.Find(desired, observed, node, before.Trust, after.Trust) is { } endpoint)
        {
            yield return endpoint with
            {
                IsOfCluster = true,
            };
        }

        if (!isWorker)
        {
            foreach (var refusal in FindFixedSettingChanges(node, before, after))
            {
                yield return refusal with
                {
                    IsOfCluster = true,
                };
            }
        }
    }

    /// <summary>Finds changes to the settings that are fixed when a cluster is created.</summary>
    private static IEnumerable<ChangeRefusal> FindFixedSettingChanges(NodeSpec node, RunningSettings before, RunningSettings after)
    {
        if (before.ClusterName is { } cluster && after.ClusterName is { } renamed && cluster != renamed)
        {
            yield return ClusterRenamed([node.Name], cluster, renamed, $"set name to {cluster} in the spec");
        }

        foreach (var (what, setting, read) in s_fixedSettings)
        {
            var old = read(before);
            var wanted = read(after);
            if (old != wanted)
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    $"{what} of a running cluster cannot change from {old} to {wanted}: "
                        + "existing nodes, services and pods would lose contact",
                    old,
                    wanted,
                    $"set {setting} to {old} in the spec; other values need a new cluster"
                );
            }
        }
    }

    private static ChangeRefusal? FindNodeRename(NodeSpec node, RunningSettings before, RunningSettings after, ObservedState observed)
    {
        var name = before.Hostname ?? observed.Cluster.NodeFor(node)?.Name;
        var wanted = after.Hostname ?? node.Name;
        if (name is null || name == wanted)
        {
            return null;
        }

        // Without a hostname in the config, only the name of the Node is known, which is derived from the hostname.
        if (before.Hostname is null && name == Hostnames.NodeName(wanted))
        {
            return null;
        }

        // Allow restoring the name of the machine's own Node after its hostname was changed manually.
        var binding = new NodeBinding(node, observed.Nodes[node.Name], observed.Cluster);
        if (wanted == node.Name && binding is { HasSameUuid: true, HasOtherAddresses: false })
        {
            return null;
        }

        // If another machine already has the wanted name, the spec has the wrong address for this node, so do not report a rename.
        return NameRules.FindHolder(node, observed) is null ? NodeRenamed(node, name, wanted) : null;
    }

    private static ChangeRefusal NodeRenamed(NodeSpec node, string name, string wanted) =>
        new(
            [node.Name],
            $"the node {name} cannot be renamed to {wanted}: its pods, volumes and certificates would keep the old name",
            name,
            wanted,
            SuggestForRename(node, name, wanted)
        );

    private static NextStep SuggestForRename(NodeSpec node, string name, string wanted)
    {
        var keep = NextStep.Do(new ManualStep.EditSpec(node.Name, "name", name), $"keep the name {name} in the spec");
        var remove = new NextStep("or run", AdvisedCommand.RemoveNode(name));
        return node.Role == NodeRole.Worker
            ? keep.Or(remove).Append($", which wipes the machine, and 'slipway up' lets it join as {wanted}")
            : keep;
    }

    private static ChangeRefusal ClusterRenamed(IReadOnlyList<string> nodes, string runs, string wanted, string hint) =>
        new(
            nodes,
            $"the running cluster {runs} cannot be renamed to {wanted}: Cilium identities and the operators' access files contain the name",
            runs,
            wanted,
            $"{hint}; another name needs a new cluster"
        );

    private static ChangeRefusal? FindKubernetesStep(
        ClusterSpec spec,
        ObservedState observed,
        NodeSpec node,
        RunningSettings before,
        RunningSettings after
    )
    {
        if (FailedKubernetesUpgrade.IsRevertedBy(before, after, spec, node, observed))
        {
            return null;
        }

        var runs = before.Kubernetes;
        if (runs.Count == 0 && ReleaseVersion.TryParse(observed.Cluster.NodeFor(node)?.KubeletVersion, out var kubelet))
        {
            // Without a configured image, Talos runs its default kubelet. Allow a downgrade if that kubelet is too new for the API servers.
            if (KubeletRefusals.IsAheadOfApiServers(kubelet, spec, observed))
            {
                return null;
            }

            runs = new Dictionary<string, ReleaseVersion> { ["kubelet"] = kubelet };
        }

        return runs.Select(component =>
                after.Kubernetes.TryGetValue(component.Key, out var wanted)
                    ? RefuseVersionStep("Kubernetes", "kubernetes.version", component.Value, wanted, [node.Name])
                    : null
            )
            .FirstOrDefault(refusal => refusal is not null);
    }

    private static IEnumerable<ChangeRefusal> Removed(DesiredState desired, ObservedState observed) =>
        RemovedControlPlanes.Find(desired, observed) is { } refusal ? [refusal] : [];

    private static IEnumerable<ChangeRefusal> FindForCilium(DesiredState desired, ObservedState observed)
    {
        if (desired.Concerns(CiliumPlanner.Target) && RunningHelm.FindRefusal(observed.Cluster) is { } busy)
        {
            yield return busy;
        }

        // If another tool manages the release, that tool is responsible for its version and name.
        if (observed.Cluster.Release?.Owner is not null || observed.Cluster.RunningRelease is not { } deployed)
        {
            yield break;
        }

        if (
            deployed.Version is { } runs
            && RefuseVersionStep("Cilium", "cilium.version", runs, desired.Spec.Cilium.Version, []) is { } refusal
        )
        {
            yield return refusal;
        }

        var runsAs = ClusterName(deployed.Values);
        var wanted = ClusterName(desired.CiliumValues);
        if (runsAs != wanted)
        {
            yield return ClusterRenamed([], runsAs, wanted, $"set cluster.name to {runsAs} in Cilium's values");
        }
    }

    private static string ClusterName(JsonObject values) => (values["cluster"] as JsonObject)?["name"]?.ToString() ?? "default";

    /// <summary>Merges equal refusals of several nodes into one that names them all.</summary>
    private static IEnumerable<ChangeRefusal> GroupByMessage(IEnumerable<ChangeRefusal> refusals) =>
        refusals
            .GroupBy(refusal => refusal.Message)
            .Select(group => group.First() with { Nodes = [.. group.SelectMany(refusal => refusal.Nodes).Distinct()] });

    /// <summary>
    /// Refuses a downgrade or a skipped minor version. Kubernetes and Cilium upgrade one minor version at a time: the API server reads only
    /// data that the previous version wrote (kubernetes.io/releases/version-skew-policy, docs.cilium.io "Upgrade Guide"). Patch releases
    /// may change in either direction.
    /// </summary>
    /// <param name="setting">The field of the spec, such as <c>kubernetes.version</c>.</param>
    /// <returns>Null when the step is allowed.</returns>
    private static ChangeRefusal? RefuseVersionStep(
        string product,
        string setting,
        ReleaseVersion runs,
        ReleaseVersion wanted,
        IReadOnlyList<string> nodes
    )
    {
        var steps =
            wanted.Major == runs.Major ? wanted.Minor - runs.Minor
            : wanted.Major > runs.Major ? 2
            : -1;
        var next = $"v{runs.Major}.{runs.Minor + 1}";
        return steps switch
        {
            < 0 => new ChangeRefusal(
                nodes,
                $"{product} cannot be downgraded from {runs} to {wanted}: the older version may not read the newer data",
                $"{runs} or later",
                wanted.ToString(),
                NextStep.Do(new ManualStep.EditSpec(Node: null, setting, $"{runs}"), $"set {setting} to {runs} in the spec")
            ),
            > 1 => new ChangeRefusal(
                nodes,
                $"{product} cannot be upgraded from {runs} to {wanted} in one step; upgrade one minor version at a time",
                $"a release of v{runs.Line} or {next}",
                wanted.ToString(),
                $"set {setting} to a release of {next}, run 'slipway up', then repeat with the next version"
            ),
            _ => null,
        };
    }
}
