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
/// Finds changes that a running cluster cannot take. Talos calls most of them "live", which is what happens to the machine and not to
/// Kubernetes. Unobserved parts are not checked here.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ChangeRefusals
{
    public static IReadOnlyList<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        [.. FindAll(desired, observed).Where(refusal => IsInScope(desired, refusal) || Spreads(refusal, desired, observed))];

    /// <summary>A run refuses only changes within its scope.</summary>
    private static bool IsInScope(DesiredState desired, ChangeRefusal refusal) =>
        desired.Scope is null
        || (
            refusal.Nodes.Count > 0
                ? refusal.Nodes.Any(desired.Concerns)
                : desired.Scope.Except(desired.Spec.Nodes.Select(node => node.Name)).Any()
        );

    /// <summary>A run for some nodes would give one of them a value that all control planes refuse.</summary>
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
                Nodes(desired, observed)
                    .SelectMany(node => Check(desired, observed, node.Node, node.Before, node.After))
                    .Concat(TrustRefusals.FindBehindRotation(desired, observed))
                    .Concat(SpecFaults.FindRefusals(desired, observed))
                    .Concat(NewerVersions.Find(desired.Spec))
                    .Concat(NameRules.Find(desired, observed))
                    .Concat(DataLossRules.FindForInstalls(desired.Spec, observed))
                    .Concat(MemoryBootRefusals.Find(desired, observed))
                    .Concat(DataDiskRefusals.Find(desired, observed))
                    .Concat(ImageRefusals.Find(desired, observed))
                    .Concat(Cilium(desired, observed))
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
                    .Concat(PolicyRefusals.Find(desired, observed))
                    .Concat(ValidatorPortRefusals.Find(desired, observed))
                    .Concat(ValidatorRefusals.Find(desired, observed))
                    .Concat(IdentitySecrets.FindRefusals(desired, observed))
                    .Concat(XdpSlotRefusals.Find(desired, observed))
                    .Concat(TaintRefusals.Find(desired, observed))
            ),
            .. Removed(desired, observed),
        ];

    /// <summary>An even number is only for the time between the loss of a control plane and the next machine.</summary>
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

    /// <summary>The first run of a cluster needs all of its nodes.</summary>
    private static IEnumerable<ChangeRefusal> WithoutCluster(DesiredState desired, ObservedState observed) =>
        desired.Scope is { } scope && EtcdBootstrap.HasHappened(desired.Spec, observed) == false
            ?
            [
                new ChangeRefusal(
                    [.. scope],
                    "no cluster runs yet, so its nodes cannot be changed one by one",
                    "a running cluster",
                    "machines without etcd",
                    "run the same command without --node"
                ),
            ]
            : [];

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        Find(desired, observed).Select(refusal => $"'slipway up' refuses this plan: {refusal}; {refusal.Hint}");

    /// <summary>Those whose config is not yet the wanted one.</summary>
    private static IEnumerable<(NodeSpec Node, RunningSettings Before, RunningSettings After)> Nodes(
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

    private static IEnumerable<ChangeRefusal> Check(
        DesiredState desired,
        ObservedState observed,
        NodeSpec node,
        RunningSettings before,
        RunningSettings after
    )
    {
        string[] self = [node.Name];
        var isWorker = node.Role == NodeRole.Worker;
        if (Kubernetes(observed, node, before, after) is { } version)
        {
            yield return version with
            {
                IsOfCluster = true,
                EndsWithWipe = isWorker,
            };
        }

        if (
            (before.Hostname ?? observed.Cluster.NodeFor(node)?.Name) is { } name
            && (after.Hostname ?? node.Name) is var wanted
            && name != wanted
            // Without a hostname in its config, the node's name is all that is known of it.
            && (before.Hostname is not null || name != Hostnames.NodeName(wanted))
            // Then the address in the spec is wrong, and the name is not.
            && NameRules.FindHolder(node, observed) is null
        )
        {
            yield return OtherName(node, name, wanted);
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

        if (isWorker)
        {
            yield break;
        }

        if (before.ClusterName is { } cluster && after.ClusterName is { } renamed && cluster != renamed)
        {
            yield return Renamed(self, cluster, renamed, $"set name to {cluster} in the spec") with
            {
                IsOfCluster = true,
            };
        }

        foreach (
            var (what, setting, old, @new) in new[]
            {
                ("the pod range", "network.podCIDRs", string.Join(", ", before.PodRanges), string.Join(", ", after.PodRanges)),
                (
                    "the service range",
                    "network.serviceCIDRs",
                    string.Join(", ", before.ServiceRanges),
                    string.Join(", ", after.ServiceRanges)
                ),
                ("the DNS domain", "network.dnsDomain", before.DnsDomain, after.DnsDomain),
            }
        )
        {
            if (old != @new)
            {
                yield return new ChangeRefusal(
                    self,
                    $"{what} of a running cluster cannot change from {old} to {@new}: existing nodes, services and pods would lose contact",
                    old,
                    @new,
                    $"set {setting} to {old} in the spec; other values need a new cluster"
                )
                {
                    IsOfCluster = true,
                };
            }
        }
    }

    private static ChangeRefusal OtherName(NodeSpec node, string name, string wanted) =>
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

    private static ChangeRefusal Renamed(IReadOnlyList<string> nodes, string runs, string wanted, string hint) =>
        new(
            nodes,
            $"the running cluster {runs} cannot be renamed to {wanted}: Cilium identities and the operators' access files contain the name",
            runs,
            wanted,
            $"{hint}; another name needs a new cluster"
        );

    private static ChangeRefusal? Kubernetes(ObservedState observed, NodeSpec node, RunningSettings before, RunningSettings after)
    {
        var runs = before.Kubernetes;
        if (runs.Count == 0 && ReleaseVersion.TryParse(observed.Cluster.NodeFor(node)?.KubeletVersion, out var kubelet))
        {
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

    private static IEnumerable<ChangeRefusal> Cilium(DesiredState desired, ObservedState observed)
    {
        if (desired.Concerns(CiliumPlanner.Target) && RunningHelm.FindRefusal(observed.Cluster) is { } busy)
        {
            yield return busy;
        }

        // Version and name are the concern of whoever changes the release.
        var deployed = observed.Cluster.Release?.Owner is null ? observed.Cluster.RunningRelease : null;
        if (
            deployed is { Version: { } runs }
            && RefuseVersionStep("Cilium", "cilium.version", runs, desired.Spec.Cilium.Version, []) is { } refusal
        )
        {
            yield return refusal;
        }

        if (
            deployed is { } running
            && ClusterName(running.Values) is var runsAs
            && ClusterName(desired.CiliumValues) is var wanted
            && runsAs != wanted
        )
        {
            yield return Renamed([], runsAs, wanted, $"set cluster.name to {runsAs} in Cilium's values");
        }
    }

    private static string ClusterName(JsonObject values) => (values["cluster"] as JsonObject)?["name"]?.ToString() ?? "default";

    /// <summary>The same refusal of many nodes once, with all their names.</summary>
    private static IEnumerable<ChangeRefusal> GroupByMessage(IEnumerable<ChangeRefusal> refusals) =>
        refusals
            .GroupBy(refusal => refusal.Message)
            .Select(group => group.First() with { Nodes = [.. group.SelectMany(refusal => refusal.Nodes).Distinct()] });

    /// <summary>
    /// Kubernetes and Cilium go forward one minor version at a time and never back: the API server reads what the former version wrote, and
    /// no other (kubernetes.io/releases/version-skew-policy, docs.cilium.io "Upgrade Guide"). Patch releases go either way.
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
                $"set {setting} to {runs} in the spec"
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

/// <summary>
/// Talos encrypts a volume when it formats it, and never later. With other settings the next boot does not get past the volume (Talos:
/// internal/app/machined/pkg/controllers/block/internal/volumes/encrypt.go; siderolabs/talos#10653).
/// </summary>
internal static class VolumeRefusals
{
    public static IEnumerable<ChangeRefusal> Find(NodeSpec node, RunningSettings before, RunningSettings after)
    {
        foreach (var (volume, old) in before.Volumes)
        {
            if (!after.Volumes.TryGetValue(volume, out var wanted) || old.Intersect(wanted).Any() || (old.Count, wanted.Count) == (0, 0))
            {
                continue;
            }

            var (runs, asked) = (old.Count, wanted.Count) switch
            {
                (0, _) => ("not encrypted", "encrypted"),
                (_, 0) => ("encrypted", "not encrypted"),
                _ => ("encrypted with the keys that it was made with", "encrypted with other keys alone"),
            };
            yield return new ChangeRefusal(
                [node.Name],
                $"the volume {volume} is {runs}, and cannot become {asked} while it has data: the next boot would hang",
                runs,
                asked,
                old.Count > 0 && wanted.Count > 0
                    ? "add the new key in another slot, let the nodes reboot, and take the old key out after that"
                    : "take the encryption back to what it was; or wipe one node after the other: run 'slipway node reset NAME', "
                        + "erase a volume on a data disk with 'talosctl wipe disk', "
                        + "move the patch to the patches of that node alone, and run 'slipway up'"
            )
            {
                EndsWithWipe = volume is "STATE" or "EPHEMERAL",
            };
        }
    }
}
