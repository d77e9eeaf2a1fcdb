using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Filter;
using Slipway.Core.Guard;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses data disks that are missing, too small or in use. Talos would accept the config without creating the volume, and its pods would
/// wait forever. Or the volume would stay on another disk, because Talos finds it only by its label (Talos:
/// internal/app/machined/pkg/controllers/block/internal/volumes/locate.go).
/// </summary>
internal static class DataDiskRefusals
{
    /// <summary>The bytes that Talos needs in addition to a volume's minSize (volumes/disk.go, CheckDiskForProvisioning).</summary>
    private const int PartitionTable = 67 * 512;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        desired.ActiveNodes.SelectMany(node => FindForNode(desired, node, observed.Nodes.GetValueOrDefault(node.Name)));

    private static IEnumerable<ChangeRefusal> FindForNode(DesiredState desired, NodeSpec node, NodeObservation? seen)
    {
        if (seen is not { Disks.Count: > 0 })
        {
            return [];
        }

        var wanted = desired.Configs[node.Name];
        if (seen.Config?.Reveal() == FilterSettings.Complete(wanted, node, seen).Reveal())
        {
            return [];
        }

        var dataDisks = ArrayRules.Find(node, seen) is { } array ? [array] : CheckDataDisks(node, seen);
        return CheckInstallDisk(node, seen).Concat(dataDisks).Concat(CheckSizes(node, seen.Disks, UserVolumes.Read(wanted)));
    }

    /// <summary>
    /// Refuses a spec whose install disk is not in the machine. A copy of the spec from before 'node replace' still names the previous
    /// machine's disk. If the node has no 'identity' key, the missing disk is the only sign that the spec is outdated.
    /// </summary>
    private static IEnumerable<ChangeRefusal> CheckInstallDisk(NodeSpec node, NodeObservation seen)
    {
        var mark = node.Install.Serial ?? node.Install.Wwid ?? LinkById(node.Install);
        if (mark is null || seen is not { Mode: NodeMode.Configured, Config: { } live })
        {
            yield break;
        }

        var isInConfig = live.Reveal().Contains(mark, StringComparison.Ordinal);
        var isInMachine = seen.Disks.Any(disk => mark == disk.Serial || mark == disk.Wwid || disk.Symlinks.Contains(mark));
        if (!isInConfig && !isInMachine)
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

    private static IEnumerable<ChangeRefusal> CheckDataDisks(NodeSpec node, NodeObservation seen)
    {
        var disks = seen.Disks;
        var install = InstallDisk.Find(node.Install, disks);
        var taken = new Dictionary<DiskObservation, string>();
        foreach (var (volume, wanted) in node.Disks)
        {
            var mark = InstallDisk.Describe(wanted);
            var disk = InstallDisk.Find(wanted, disks);
            var holder = disks.FirstOrDefault(other => other != disk && other.Holds(volume));
            if (FindProblem(volume, disk, holder) is not { } problem)
            {
                taken[disk!] = volume;
                continue;
            }

            var wipeable = disk == install ? null : disk;
            var fix = holder is null
                ? DescribeCorrection(node, volume) + DescribeWipe(node, seen, wipeable)
                : DescribeMove(node, volume, holder);
            yield return new ChangeRefusal(
                [node.Name],
                $"no data disk with {mark} for the volume {volume}: {problem}",
                "a data disk of its own for each volume",
                string.Join(", ", disks.Where(free => free != install && !free.IsSystemDisk).Select(Show)),
                NextStep.Do(UserVolumes.SetDisk(node.Name, volume, holder?.Serial), fix)
            );
        }

        string? FindProblem(string volume, DiskObservation? disk, DiskObservation? holder)
        {
            if (disk is null)
            {
                return "the machine has no such disk, or several";
            }

            if (disk == install || disk.IsSystemDisk)
            {
                return $"{disk.Device} is the disk of Talos";
            }

            if (disk.ReadOnly)
            {
                return $"{disk.Device} is read-only";
            }

            if (taken.TryGetValue(disk, out var other))
            {
                return $"{disk.Device} is also the disk of the volume {other}";
            }

            if (holder is not null)
            {
                return $"{holder.Device} (serial {holder.Serial ?? "none"}) holds it, and Talos would go on using that";
            }

            var holdsOtherData = disk.Content is { Length: > 0 } && !disk.Holds(volume);
            return holdsOtherData ? Excerpt.Clean($"{disk.Device} is not empty, it holds {disk.Content}", 200) : null;
        }
    }

    private static string DescribeCorrection(NodeSpec node, string volume) =>
        $"correct nodes.disks.{volume} of {node.Name} in the spec, then run the same command again";

    private static string DescribeMove(NodeSpec node, string volume, DiskObservation holder) =>
        $"set nodes.disks.{volume} of {node.Name} to the disk {holder.Device}; "
        + "or, for an empty volume on another disk, "
        + "remove the volume from the spec, run 'slipway up', delete the old data with "
        + $"'talosctl -n {node.Address} wipe disk {ShellText.Quote(holder.Device.Split('/')[^1])}', and add the volume again";

    /// <summary>
    /// Refuses disks that are too small for new volumes; an existing volume is used at any size. A volume that only a patch defines may use
    /// any disk.
    /// </summary>
    private static IEnumerable<ChangeRefusal> CheckSizes(
        NodeSpec node,
        IReadOnlyList<DiskObservation> disks,
        IReadOnlyDictionary<string, decimal> minSizes
    )
    {
        foreach (var (volume, minSize) in minSizes.Where(pair => pair.Value > 0 && !disks.Any(disk => disk.Holds(pair.Key))))
        {
            var disk = node.Disks.TryGetValue(volume, out var wanted)
                ? InstallDisk.Find(wanted, disks)
                : disks.Where(disk => !disk.ReadOnly).MaxBy(disk => disk.Size);
            if (disk is not null && disk.Size < minSize + PartitionTable)
            {
                var has = Gigabytes(disk.Size);
                var needs = Gigabytes(minSize);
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

    /// <summary>
    /// Returns a config patch that lowers the volume's minSize. It repeats the disk selector, which Talos' merge would otherwise drop.
    /// </summary>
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
