using System.Collections.Concurrent;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Slipway.Core.Filter;
using Slipway.Core.Identity;
using Slipway.Core.Installers;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Leaving;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Configs;

/// <summary>Plans which nodes need a new machine config, and whether each needs an install, a reboot or only a live change.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConfigPlanner
{
    /// <summary>The last plans for an observation. The warnings and refusals of one plan ask for them again.</summary>
    private static readonly ConditionalWeakTable<ObservedState, Planned> s_planned = [];

    public static IReadOnlyList<PlannedAction> ControlPlanes(DesiredState desired, ObservedState observed) =>
        Plan(NodeRole.ControlPlane, desired, observed);

    public static IReadOnlyList<PlannedAction> Workers(DesiredState desired, ObservedState observed) =>
        Plan(NodeRole.Worker, desired, observed);

    /// <summary>Finds network changes that cannot be tested first. A run refuses them unless the operator allows them.</summary>
    public static IEnumerable<PlannedAction> Untried(DesiredState desired, ObservedState observed) =>
        ControlPlanes(desired, observed).Concat(Workers(desired, observed)).Where(action => action.Trial is { Refusal: not null });

    /// <summary>
    /// Plans one action for each node of <paramref name="role"/> whose config differs from the desired one. Workers are in spec order.
    /// Control planes are sorted by address, so that two concurrent operators conflict at the first control plane even if their specs list
    /// them in different orders.
    /// </summary>
    public static IReadOnlyList<PlannedAction> Plan(NodeRole role, DesiredState desired, ObservedState observed)
    {
        if (!s_planned.TryGetValue(observed, out var planned) || !ReferenceEquals(planned.Desired, desired))
        {
            s_planned.AddOrUpdate(observed, planned = new(desired, ByRole: new()));
        }

        return planned.ByRole.GetOrAdd(role, _ => PlanNodes(role, desired, observed));
    }

    private static IReadOnlyList<PlannedAction> PlanNodes(NodeRole role, DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        return
        [
            .. FirewallDescription.AddTo(
                desired,
                observed,
                desired
                    .ActiveNodes.Where(node => node.Role == role && desired.Concerns(node.Name))
                    .OrderBy(node => role == NodeRole.ControlPlane ? Cidrs.SortKey(node.Address) : "", StringComparer.Ordinal)
                    .Select(node => observed.Nodes.TryGetValue(node.Name, out var seen) ? ForNode(desired, node, seen, members) : null)
                    .OfType<PlannedAction>()
            ),
        ];
    }

    private static PlannedAction? ForNode(DesiredState desired, NodeSpec node, NodeObservation seen, LiveMembers members) =>
        seen.Mode switch
        {
            NodeMode.Maintenance => Install(desired, node, seen),
            NodeMode.Configured => Change(
                desired,
                node,
                WithSubnets(desired, node, seen, members),
                Wanted(desired, node, seen, members.Complete(node).Text)
            ),
            _ => null,
        };

    /// <summary>Returns the config that a run sends: the rendered config, plus the settings that are preserved from the node.</summary>
    internal static Sensitive Wanted(DesiredState desired, NodeSpec node, ObservedState observed) =>
        Wanted(desired, node, observed.Nodes[node.Name], new LiveMembers(desired, observed).Complete(node).Text);

    /// <summary>Adds the settings that are preserved from the node to a rendered config.</summary>
    internal static Sensitive Wanted(DesiredState desired, NodeSpec node, NodeObservation seen, Sensitive rendered)
    {
        var config = FilterSettings.Complete(rendered, node, seen, NodeImage.Select(desired.Spec, node).FilterVersion);
        return InstallImages.KeepFirstInstaller(desired.Spec, node, seen, config);
    }

    /// <summary>
    /// Returns the config against which changes are planned: the node's active config if that differs from <paramref name="wanted"/>, and
    /// otherwise the config saved on its disk. Null if the config is unknown.
    /// </summary>
    public static string? Start(NodeObservation seen, Sensitive wanted) =>
        seen.ActiveConfig is { } active && ConfigDiff.Between(active.Reveal(), wanted.Reveal()).Count > 0
            ? active.Reveal()
            : seen.Config?.Reveal();

    /// <summary>Adds the node's subnets to its observed config. The <see cref="FirewallPlanner"/> adds them, and needs no reboot.</summary>
    private static NodeObservation WithSubnets(DesiredState desired, NodeSpec node, NodeObservation seen, LiveMembers members)
    {
        if (seen is not { ActiveConfig: null, Config: { } config })
        {
            return seen;
        }

        var live = FirewallConfig.Read(config);
        var subnets = members.ChooseSubnets(node).FindMissing(live.Settings);
        return seen with { Config = live.Edit(new(desired.Spec, node), MemberAddresses.None, MemberAddresses.None, subnets).Text };
    }

    private static PlannedAction Install(DesiredState desired, NodeSpec node, NodeObservation seen)
    {
        var config = desired.Configs.GetValueOrDefault(node.Name);
        var volumes = PendingVolumes.ForInstall(node, config);
        var disk = InstallDisk.Find(node.Install, seen.Disks);
        var effect = disk switch
        {
            not { IsSystemDisk: true } => "all data is overwritten",
            _ when MemoryBoot.FindSign(seen) is not null => "has Talos' partitions, but the machine has not booted from it",
            _ => "has Talos already, so no installer runs; it gets the config, and keeps its other partitions",
        };
        var diskText = new InstallDiskText(
            InSummary: $" on {DiskName(node, seen)}",
            Consequence: $"{DiskInFull(node, seen)}: {effect}",
            IsOverwritten: disk is not { IsSystemDisk: true }
        );
        return new()
        {
            Target = node.Name,
            Kind = ActionKind.Create,
            Cost = ActionCost.Install,
            Summary = $"install Talos {desired.Spec.TalosOf(node)} as {NodeIdentityCheck.TalosName(node.Role)}{diskText.InSummary}",
            Consequences =
            [
                diskText.Consequence,
                .. TakenSpace(node, seen, volumes),
                .. DescribeMove(node, seen),
                .. DescribeFirstInstaller(desired.Spec, node),
            ],
            Disks = PlannedDisk.ForConfig(node, seen, volumes),
            DiskText = diskText,
            Loss = disk is null ? $"all data on the {DiskInFull(node, seen)}, which was not seen" : null,
            Machine = PlannedMachine.From(seen),
        };
    }

    private static IEnumerable<string> DescribeMove(NodeSpec node, NodeObservation seen) =>
        seen.Lease is { } lease ? [$"gets its config at {lease}, and responds at {node.Address} from then on"] : [];

    /// <summary>
    /// Returns a note for the plan that the kernel arguments are sent to the image factory. An operator who builds installers locally may
    /// not expect that.
    /// </summary>
    private static IEnumerable<string> DescribeFirstInstaller(ClusterSpec spec, NodeSpec node)
    {
        if (NodeImage.Select(spec, node) is { Archive: not null, ReferenceSchematic.KernelArguments: { Count: > 0 } arguments })
        {
            var names = string.Join(", ", arguments.Select(argument => argument.Split('=')[0]).Distinct());
            yield return $"its first installer comes from {spec.ImageFactory}, which receives these kernel arguments: {names}";
        }
    }

    private static IEnumerable<string> TakenSpace(NodeSpec node, NodeObservation seen, IEnumerable<ConfigVolume> volumes) =>
        PlannedDisk
            .FindPatched(node, seen, volumes)
            .Select(volume => $"{ConfigVolume.Describe(volume.Label)} takes space on a disk that its diskSelector matches");

    private static PlannedAction? Change(DesiredState desired, NodeSpec node, NodeObservation seen, Sensitive config)
    {
        if (Start(seen, config) is not { } live)
        {
            return null;
        }

        var wanted = config.Reveal();
        var differences = ConfigDiff.Compare(live, wanted);
        if (differences.Count > 0 && KubernetesImages.Compare(live, wanted) is { Count: > 0 } images)
        {
            // Exclude the Kubernetes images from the diff, because an earlier phase changes them.
            live = KubernetesImages.Replace(live, images);
            differences = ConfigDiff.Compare(live, wanted);
        }

        var mayBeImplicit = differences.All(difference => ImplicitSettings.MayInclude(difference.Change));
        if (differences.Count == 0 || (mayBeImplicit && ImplicitSettings.AreOnlyDifference(seen, live, wanted)))
        {
            return FilterSettings.FindStart(config, seen) is { } start ? PlannedAction.Execute(node.Name, start) : null;
        }

        // The config is sent after the Talos upgrade, so whether it needs a reboot depends on the version that the node runs by then.
        var talos = seen.Boot is null ? seen.Talos : desired.Spec.TalosOf(node);
        var settings = SettingRisks.Assess(differences, talos);
        var changes = differences.Select(one => one.Change).ToList();
        var rebooting = settings.Where(setting => setting.Risks.HasFlag(Risks.Reboot)).ToList();
        var cost = rebooting.Count > 0 ? ActionCost.Reboot : ActionCost.Live;
        var trial = NetworkTrial.For(changes, cost, talos, () => NetworkFirst.Select(live, wanted, talos) is not null);
        var volumes = PendingVolumes.ForChange(seen, config, reboots: cost == ActionCost.Reboot);
        List<string> consequences = [.. RebootCause(rebooting), .. Unsaved(seen, config)];
        if (cost == ActionCost.Live)
        {
            consequences.AddRange(DescribeFilterEffects(seen, config));
        }

        consequences.AddRange(SettingEffects.Describe(node.Name, settings));
        consequences.AddRange(TakenSpace(node, seen, volumes));
        if (cost == ActionCost.Live)
        {
            consequences.AddRange(ApiServerRestarts.Describe(desired.Spec, node, changes));
        }

        var summary = $"change {changes.Count} {(changes.Count == 1 ? "setting" : "settings")} of the machine config";
        var action = PlannedAction.Update(node.Name, summary, cost).With(settings) with { Consequences = [.. consequences] };
        if (volumes.Count > 0)
        {
            action = action with { Disks = PlannedDisk.ForConfig(node, seen, volumes), Machine = PlannedMachine.From(seen) };
        }

        return trial is null ? action : WithTrial(action, trial);
    }

    private static PlannedAction WithTrial(PlannedAction action, NetworkTrial trial)
    {
        var changes = action.Changes.Select(change => NetworkChanges.Touches(change) ? change with { Note = trial.Note } : change);
        return action with { Trial = trial, Changes = [.. changes] };
    }

    private static IEnumerable<string> DescribeFilterEffects(NodeObservation seen, Sensitive config)
    {
        var start = FilterSettings.FindStart(config, seen);
        var slotChange = FilterSettings.DescribeSlotChange(config, seen);
        return start is null ? slotChange : slotChange.Prepend(start);
    }

    private static IEnumerable<string> RebootCause(IEnumerable<PlannedChange> rebooting)
    {
        var settings = rebooting
            .Select(setting => setting.Shown)
            .Select(change => change.IsInLegacyDocument ? change.Path : $"{change.Document} {change.Path}".TrimEnd())
            .Distinct()
            .ToList();
        return settings.Count == 0 ? [] : [$"reboots, because Talos applies {ShortList.Names(settings, 5)} only at boot"];
    }

    private static IEnumerable<string> Unsaved(NodeObservation seen, Sensitive wanted)
    {
        if (seen is { ActiveConfig: not null, Config: { } saved })
        {
            yield return ConfigDiff.Between(saved.Reveal(), wanted.Reveal()).Count == 0
                ? "the saved config is not active: it was staged for the next reboot, or another config is being tested"
                : "the node's active config differs from the saved one: one of them is being tested or staged for the next reboot";
        }
    }

    private static string DiskInFull(NodeSpec node, NodeObservation seen) =>
        InstallDisk.Find(node.Install, seen.Disks) switch
        {
            { Serial.Length: > 0 } disk => $"disk {disk.Device}, serial {disk.Serial}",
            { Wwid.Length: > 0 } disk => $"disk {disk.Device}, WWID {disk.Wwid}",
            { } disk => $"disk {disk.Device}",
            null => $"disk with {InstallDisk.Describe(node.Install)}",
        };

    private static string DiskName(NodeSpec node, NodeObservation seen)
    {
        var disk = InstallDisk.Find(node.Install, seen.Disks);
        return disk is not null ? $"{disk.Device} ({InstallDisk.Describe(node.Install)})" : InstallDisk.Describe(node.Install);
    }

    private sealed record Planned(DesiredState Desired, ConcurrentDictionary<NodeRole, IReadOnlyList<PlannedAction>> ByRole);
}
