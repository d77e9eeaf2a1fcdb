using System.Text.RegularExpressions;
using Slipway.Core.Configs;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Guard;

/// <summary>
/// Refuses disks that belong to a RAID array or an LVM volume. Slipway never removes these itself, because they can span disks that the
/// spec does not name.
/// </summary>
internal static partial class ArrayRules
{
    /// <summary>Identifies the arrays that Talos creates itself and can boot from (Talos: internal/pkg/md/array.go).</summary>
    private const string TalosArrayPrefix = "/dev/disk/by-id/md-name-talos:";

    /// <summary>Returns a refusal if the install disk is an array, or if an array uses a disk that Talos must write to.</summary>
    public static ChangeRefusal? Find(NodeSpec node, NodeObservation seen) => FindInstallOnArray(node, seen) ?? FindUsedDisks(node, seen);

    /// <summary>Warns about mirrors of the install disk that are not in an active array. <see cref="Find"/> reports the others.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is not null && Find(node, seen) is null
        from mirror in DiskArrays.FindMirrors(node, seen)
        select $"{node.Name}: {mirror.Device} looks like a mirror of the install disk, and the firmware may boot the previous system from "
            + $"it; to delete all its data, {DescribeRemoval(node.Address, seen, [mirror])}";

    /// <summary>Returns instructions for wiping these disks and the arrays on them.</summary>
    public static string DescribeRemoval(string address, NodeObservation seen, IReadOnlyList<DiskObservation> disks)
    {
        const string Rescue = "use wipefs in the hosting provider's rescue system";
        var arrays = DiskArrays.FindOn(disks, seen.Disks);
        if (!CanWipeWithTalosctl(seen, arrays))
        {
            return Rescue;
        }

        var insecure = seen.Mode == NodeMode.Maintenance ? " --insecure" : "";
        var at = seen.Lease ?? address;
        var commands = arrays
            .Select(array => array.IsRaid ? (Kind: "md", Name: array.Device) : (Kind: "vg", Name: FindVolumeGroup(array)!))
            .Concat(disks.Select(disk => (Kind: "disk", Name: disk.Device.Split('/')[^1])))
            .Distinct()
            .Select(wipe => $"'talosctl -n {at} wipe {wipe.Kind} {ShellText.Quote(wipe.Name)}{insecure}'");
        var instruction = $"run {string.Join(", then ", commands)}";
        return arrays.Count == 0 ? instruction : $"{instruction} with talosctl 1.14 or later, or {Rescue}";
    }

    private static bool CanWipeWithTalosctl(NodeObservation seen, List<DiskObservation> arrays)
    {
        if (arrays.Count == 0)
        {
            // 'wipe disk --insecure' was added in Talos 1.11.
            return seen.Mode != NodeMode.Maintenance || seen.Talos?.IsAtLeast(1, 11) != false;
        }

        // 'wipe md' and 'wipe vg' were added in Talos 1.14. There is no command for other device-mapper volumes.
        return seen.Talos?.IsAtLeast(1, 14) == true && arrays.TrueForAll(array => array.IsRaid || FindVolumeGroup(array) is not null);
    }

    private static ChangeRefusal? FindInstallOnArray(NodeSpec node, NodeObservation seen)
    {
        if (
            seen.Mode != NodeMode.Maintenance
            || InstallDisk.Find(node.Install, seen.Disks) is not { IsArray: true, IsSystemDisk: false } array
            || array.Symlinks.Any(link => link.StartsWith(TalosArrayPrefix, StringComparison.Ordinal))
        )
        {
            return null;
        }

        var disks = seen
            .Disks.Where(disk => disk is { IsArray: false, ReadOnly: false })
            .Select(disk => $"{disk.Device} (serial {disk.Serial ?? "none"})");
        return new ChangeRefusal(
            [node.Name],
            $"the install disk is {Describe(array)}, from which the firmware cannot boot Talos",
            "a physical disk",
            Describe(array),
            $"set install of {node.Name} in the spec to one of {string.Join(", ", disks)}"
        );
    }

    private static ChangeRefusal? FindUsedDisks(NodeSpec node, NodeObservation seen)
    {
        var used = DiskArrays.FindTargets(node, seen).FindAll(disk => DiskArrays.FindOn([disk], seen.Disks).Count > 0);
        if (used.Count == 0)
        {
            return null;
        }

        var arrays = DiskArrays.FindOn(used, seen.Disks);
        // Mirrors are wiped too. Each has its own boot loader, which would be left without an operating system.
        var mirrors = DiskArrays
            .FindMirrors(node, seen)
            .Where(disk => DiskArrays.FindOn([disk], seen.Disks) is [_, ..] own && own.TrueForAll(arrays.Contains));
        var found = string.Join(", ", arrays.Select(Describe));
        return new ChangeRefusal(
            [node.Name],
            // Refusals with the same message are merged. The address makes this message unique, because each machine needs different
            // commands.
            $"Talos cannot write to {string.Join(", ", used.Select(disk => disk.Device))} of {node.Address}: in use by {found}",
            "disks that no RAID array or LVM volume uses",
            found,
            $"choose other disks for {node.Name}; or, to delete all data of these arrays and disks, "
                + DescribeRemoval(node.Address, seen, [.. used, .. mirrors])
        );
    }

    private static string Describe(DiskObservation array) =>
        Excerpt.Clean(
            $"the {(array.IsRaid ? "RAID array" : "device-mapper volume")} {array.Device}"
                + (array.Content is { Length: > 0 } content ? $" ({content})" : ""),
            200
        );

    private static string? FindVolumeGroup(DiskObservation volume) =>
        volume.Symlinks.Any(link => link.StartsWith("/dev/disk/by-id/dm-uuid-LVM-", StringComparison.Ordinal))
        && volume.Symlinks.Select(link => VolumeLink().Match(link)).FirstOrDefault(match => match.Success) is { } name
            ? name.Groups["group"].Value.Replace("--", "-", StringComparison.Ordinal)
            : null;

    /// <summary>
    /// Extracts the volume group from a device-mapper symlink. LVM joins group and volume with a dash, and doubles the dashes in their
    /// names.
    /// </summary>
    [GeneratedRegex("^/dev/disk/by-id/dm-name-(?<group>(?:[^-]|--)+)-[^-]", RegexOptions.CultureInvariant)]
    private static partial Regex VolumeLink();
}
