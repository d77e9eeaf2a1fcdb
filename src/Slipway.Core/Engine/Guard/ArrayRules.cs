using System.Text.RegularExpressions;
using Slipway.Core.Configs;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Guard;

/// <summary>
/// Refuses disks that belong to a RAID array or to LVM. Slipway removes neither by itself: they reach disks that the spec does not name.
/// </summary>
internal static partial class ArrayRules
{
    /// <summary>Talos names its own arrays so, and can boot from them (Talos: internal/pkg/md/array.go).</summary>
    private const string TalosArray = "/dev/disk/by-id/md-name-talos:";

    /// <summary>Returns null when no array is in the way.</summary>
    public static ChangeRefusal? Find(NodeSpec node, NodeObservation seen) => FindInstallOnArray(node, seen) ?? FindUsedDisks(node, seen);

    /// <summary>Warns of a mirror that no running array shows. A refusal names the others.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where seen is not null && Find(node, seen) is null
        from mirror in DiskArrays.FindMirrors(node, seen)
        select $"{node.Name}: {mirror.Device} looks like a mirror of the install disk, and the firmware may start the former system from "
            + $"it; to delete all its data, {DescribeRemoval(node.Address, seen, [mirror])}";

    /// <summary>Says how to empty these disks, and the arrays on them.</summary>
    public static string DescribeRemoval(string address, NodeObservation seen, IReadOnlyList<DiskObservation> disks)
    {
        const string Rescue = "use wipefs in the hoster's rescue system";
        var arrays = DiskArrays.FindOn(disks, seen.Disks);
        var isBlank = seen.Mode == NodeMode.Maintenance;

        // 'wipe disk --insecure' came with Talos 1.11, 'wipe md' and 'wipe vg' with 1.14. Other device-mapper volumes have no command.
        var hasCommands =
            arrays.Count == 0
                ? !isBlank || seen.Talos?.IsAtLeast(1, 11) != false
                : seen.Talos?.IsAtLeast(1, 14) == true && arrays.TrueForAll(array => array.IsRaid || FindVolumeGroup(array) is not null);
        if (!hasCommands)
        {
            return Rescue;
        }

        var at = seen.Lease ?? address;
        var commands = arrays
            .Select(array => array.IsRaid ? (Kind: "md", Name: array.Device) : (Kind: "vg", Name: FindVolumeGroup(array)!))
            .Concat(disks.Select(disk => (Kind: "disk", Name: disk.Device.Split('/')[^1])))
            .Distinct()
            .Select(wipe => $"'talosctl wipe {wipe.Kind} {ShellText.Quote(wipe.Name)}{(isBlank ? " --insecure" : "")} -n {at}'");
        return $"run {string.Join(", then ", commands)}{(arrays.Count > 0 ? $" with talosctl 1.14 or later, or {Rescue}" : "")}";
    }

    private static ChangeRefusal? FindInstallOnArray(NodeSpec node, NodeObservation seen)
    {
        if (
            seen.Mode != NodeMode.Maintenance
            || InstallDisk.Find(node.Install, seen.Disks) is not { IsArray: true, IsSystemDisk: false } array
            || array.Symlinks.Any(link => link.StartsWith(TalosArray, StringComparison.Ordinal))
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
        // A mirror has a boot loader of its own, which would be left without its system.
        var mirrors = DiskArrays
            .FindMirrors(node, seen)
            .Where(disk => DiskArrays.FindOn([disk], seen.Disks) is [_, ..] own && own.TrueForAll(arrays.Contains));
        var found = string.Join(", ", arrays.Select(Describe));
        return new ChangeRefusal(
            [node.Name],
            // The address keeps the refusals of machines that are alike apart: each has its own commands.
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

    /// <summary>LVM joins group and volume with a dash, and doubles the dashes in their names.</summary>
    [GeneratedRegex("^/dev/disk/by-id/dm-name-(?<group>(?:[^-]|--)+)-[^-]", RegexOptions.CultureInvariant)]
    private static partial Regex VolumeLink();
}
