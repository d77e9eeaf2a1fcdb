using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.Core.Guard;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Refusals;

/// <summary>
/// Data disks of the spec that a machine does not have, that are too small, or that hold something else. Talos would take the config, and
/// the volume would stay away: pods that use it wait without an end. Or it would stay on another disk, because Talos looks for its label
/// alone (Talos: internal/app/machined/pkg/controllers/block/internal/volumes/locate.go).
/// </summary>
internal static class DataDiskRefusals
{
    /// <summary>Bytes that Talos wants beside a volume's minSize (volumes/disk.go, CheckDiskForProvisioning).</summary>
    private const int PartitionTable = 67 * 512;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        desired.ActiveNodes.SelectMany(node =>
            observed.Nodes.GetValueOrDefault(node.Name) is { Disks.Count: > 0 } seen
            && seen.Config?.Reveal() != FilterSettings.Complete(desired.Configs[node.Name], node, seen).Reveal()
                ? CheckInstallDisk(node, seen)
                    .Concat(ArrayRules.Find(node, seen) is { } array ? [array] : Check(node, seen))
                    .Concat(CheckSizes(node, seen.Disks, UserVolumes.Read(desired.Configs[node.Name])))
                : []
        );

    /// <summary>A spec from before 'node replace' names the former machine's disk, and without an identity nothing else tells.</summary>
    private static IEnumerable<ChangeRefusal> CheckInstallDisk(NodeSpec node, NodeObservation seen)
    {
        if (
            (node.Install.Serial ?? node.Install.Wwid ?? LinkById(node.Install)) is { } mark
            && seen is { Mode: NodeMode.Configured, Config: { } live }
            && !live.Reveal().Contains(mark, StringComparison.Ordinal)
            && !seen.Disks.Any(disk => mark == disk.Serial || mark == disk.Wwid || disk.Symlinks.Contains(mark))
        )
        {
            yield return new ChangeRefusal(
                [node.Name],
                $"the machine has no install disk with {InstallDisk.Describe(node.Install)}: the spec may describe another machine",
                "the disk that Talos runs from",
                string.Join(", ", seen.Disks.Where(disk => disk.IsSystemDisk).Select(Show)),
                NextStep.Do(
                    new ManualStep.EditSpec(node.Name, "install", seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk)?.Serial),
                    $"if the machine of {node.Name} was replaced, use the current spec; else correct nodes.install of {node.Name}"
                )
            );
        }
    }

    private static string DescribeWipe(NodeSpec node, NodeObservation seen, DiskObservation? disk) =>
        disk is { IsSystemDisk: false, ReadOnly: false, Content.Length: > 0 } && !node.Disks.Keys.Any(disk.Holds)
            ? $"; or, to delete all data of {disk.Device}, {ArrayRules.DescribeRemoval(node.Address, seen, [disk])}"
            : "";

    private static string? LinkById(DiskMark mark) =>
        mark.Path?.StartsWith(DiskMark.LinksById, StringComparison.Ordinal) is true ? mark.Path : null;

    private static IEnumerable<ChangeRefusal> Check(NodeSpec node, NodeObservation seen)
    {
        var disks = seen.Disks;
        var install = InstallDisk.Find(node.Install, disks);
        var taken = new Dictionary<DiskObservation, string>();
        foreach (var (volume, wanted) in node.Disks)
        {
            var mark = InstallDisk.Describe(wanted);
            var disk = InstallDisk.Find(wanted, disks);
            var holder = disks.FirstOrDefault(other => other != disk && other.Holds(volume));
            var problem =
                disk is null ? "the machine has no such disk, or several"
                : disk == install || disk.IsSystemDisk ? $"{disk.Device} is the disk of Talos"
                : disk.ReadOnly ? $"{disk.Device} is read-only"
                : taken.TryGetValue(disk, out var other) ? $"{disk.Device} is also the disk of the volume {other}"
                : holder is not null ? $"{holder.Device} (serial {holder.Serial ?? "none"}) holds it, and Talos would go on using that"
                : disk.Content is { Length: > 0 } content && !disk.Holds(volume)
                    ? Excerpt.Clean($"{disk.Device} is not empty, it holds {content}", 200)
                : null;
            if (problem is not null)
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    $"no data disk with {mark} for the volume {volume}: {problem}",
                    "a data disk of its own for each volume",
                    string.Join(", ", disks.Where(free => free != install && !free.IsSystemDisk).Select(Show)),
                    NextStep.Do(
                        UserVolumes.SetDisk(node.Name, volume, holder?.Serial),
                        holder is null
                            ? $"correct nodes.disks.{volume} of {node.Name} in the spec, then run the same command again"
                                + DescribeWipe(node, seen, disk == install ? null : disk)
                            : $"set nodes.disks.{volume} of {node.Name} to the disk {holder.Device}; "
                                + "or, for an empty volume on another disk, "
                                + "remove the volume from the spec, run 'slipway up', delete the old data with "
                                + $"'talosctl wipe disk {ShellText.Quote(holder.Device.Split('/')[^1])}', and add the volume again"
                    )
                );
            }
            else
            {
                taken[disk!] = volume;
            }
        }
    }

    /// <summary>A volume that exists is used at any size. For one that only a patch names, any disk may be meant.</summary>
    private static IEnumerable<ChangeRefusal> CheckSizes(
        NodeSpec node,
        IReadOnlyList<DiskObservation> disks,
        IReadOnlyDictionary<string, decimal> minSizes
    )
    {
        foreach (var (volume, least) in minSizes.Where(pair => pair.Value > 0 && !disks.Any(disk => disk.Holds(pair.Key))))
        {
            var disk = node.Disks.TryGetValue(volume, out var wanted)
                ? InstallDisk.Find(wanted, disks)
                : disks.Where(disk => !disk.ReadOnly).MaxBy(disk => disk.Size);
            if (disk is not null && disk.Size < least + PartitionTable)
            {
                var has = Gigabytes(disk.Size);
                var needs = Gigabytes(least);
                yield return new ChangeRefusal(
                    [node.Name],
                    $"the disk for the volume {volume} is too small: {disk.Device} has {has}, and the volume's minSize is {needs}",
                    $"a disk of more than {needs}",
                    $"{disk.Device} (serial {disk.Serial ?? "none"}, {has})",
                    wanted is null
                        ? $"add a larger disk, or lower provisioning.minSize of the UserVolumeConfig {volume}"
                        : $"choose a larger disk, or add this to the patches of {node.Name}: {SmallerVolume(volume, wanted, disk)}"
                );
            }
        }
    }

    /// <summary>Talos' merge drops the selector unless the patch repeats it.</summary>
    private static string SmallerVolume(string volume, DataDiskSpec wanted, DiskObservation disk) =>
        $"{{apiVersion: v1alpha1, kind: UserVolumeConfig, name: {volume}, provisioning: {{minSize: {disk.Size / 2_000_000}MB, "
        + $"diskSelector: {{match: '{InstallPatch.Expression(wanted).Replace("'", "''", StringComparison.Ordinal)} && !system_disk'}}}}}}";

    private static string Gigabytes(decimal bytes) => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1_000_000_000:0.#} GB");

    private static string Show(DiskObservation disk) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{disk.Device} (serial {disk.Serial ?? "none"}, WWID {disk.Wwid ?? "none"}, {disk.Size / 1e9:0} GB)"
        );
}
