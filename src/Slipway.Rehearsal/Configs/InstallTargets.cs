using System.Text.RegularExpressions;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal.Configs;

/// <summary>Finds the disk that a config names for the install.</summary>
internal static partial class InstallTargets
{
    public static DiskHardware? Find(NodeConfig config, NodeHardware hardware)
    {
        if (config.UnattendedInstall.TextAt("provisioning", "diskSelector", "match") is { } expression)
        {
            return ByExpression(expression, hardware);
        }

        var selector = config.Install.At("diskSelector");
        if (selector is not null)
        {
            return hardware.Disks.FirstOrDefault(disk =>
                Matches(selector.TextAt("serial"), disk.Serial)
                && Matches(selector.TextAt("wwid"), disk.Wwid)
                && Matches(selector.TextAt("model"), disk.Model)
                && Matches(selector.TextAt("name"), disk.Path)
            );
        }

        return config.Install.TextAt("disk") is { } path
            ? hardware.Disks.FirstOrDefault(disk => disk.Path == path || disk.Symlinks.Contains(path))
            : hardware.Disks[0];
    }

    /// <summary>
    /// Finds the first disk that matches a CEL selector. Only the usual conditions on serial, WWID, device path and symlinks are evaluated;
    /// any other condition matches every disk.
    /// </summary>
    public static DiskHardware? ByExpression(string expression, NodeHardware hardware) =>
        hardware.Disks.FirstOrDefault(disk => MatchesMarks(expression, disk));

    /// <summary>Evaluates the selector of a volume, which can also require or exclude the system disk.</summary>
    public static bool SelectsForVolume(string expression, DiskHardware disk, bool isSystemDisk)
    {
        var mentionsSystemDisk = expression.Contains("system_disk", StringComparison.Ordinal);
        var wantsSystemDisk = !NotSystemDisk().IsMatch(expression);
        return MatchesMarks(expression, disk) && (!mentionsSystemDisk || isSystemDisk == wantsSystemDisk);
    }

    /// <summary>Adds a disk that matches the expression, unless the machine already has a matching disk.</summary>
    public static NodeHardware Provide(NodeHardware hardware, string expression)
    {
        var terms = Equality().Matches(expression);
        var number = hardware.Disks.Count;
        var device = FindValue("dev_path")?.Split('/')[^1] ?? $"nvme{number}n2";
        var disk = new DiskHardware(device, FindValue("serial") ?? $"DATA{number}", FindValue("wwid") ?? "", "Data disk", 4L << 40)
        {
            Aliases = [.. Symlink().Matches(expression).Select(term => term.Groups[1].Value)],
        };
        return ByExpression(expression, hardware) is null ? hardware with { Disks = [.. hardware.Disks, disk] } : hardware;

        string? FindValue(string field) => terms.FirstOrDefault(term => term.Groups[1].Value == field)?.Groups[2].Value;
    }

    private static bool MatchesMarks(string expression, DiskHardware disk) =>
        Symlink().Matches(expression).All(term => disk.Symlinks.Contains(term.Groups[1].Value))
        && Equality()
            .Matches(expression)
            .All(term =>
                term.Groups[2].Value
                == term.Groups[1].Value switch
                {
                    "serial" => disk.Serial,
                    "wwid" => disk.Wwid,
                    "dev_path" => disk.Path,
                    _ => term.Groups[2].Value,
                }
            );

    /// <summary>Matches a disk selector value with shell-style wildcards, as Talos does. A null pattern matches every value.</summary>
    private static bool Matches(string? pattern, string value) =>
        pattern is null || System.IO.Enumeration.FileSystemName.MatchesSimpleExpression(pattern, value, ignoreCase: false);

    [GeneratedRegex("""disk\.(\w+)\s*==\s*["']([^"']*)["']""", RegexOptions.CultureInvariant)]
    private static partial Regex Equality();

    [GeneratedRegex("""["']([^"']*)["']\s+in\s+disk\.symlinks""", RegexOptions.CultureInvariant)]
    private static partial Regex Symlink();

    [GeneratedRegex(@"![\s(]*system_disk|system_disk\s*(==\s*false|!=\s*true)", RegexOptions.CultureInvariant)]
    private static partial Regex NotSystemDisk();
}
