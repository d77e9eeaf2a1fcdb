using Slipway.MachineConfig.Schema;
using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates volume documents, following pkg/machinery/config/types/block.</summary>
internal static class VolumeRules
{
    /// <summary>A partition label holds 36 characters, and Talos adds a two-character prefix to the name.</summary>
    private const int LongestName = 34;

    private static readonly TimeSpan s_shortestScrub = TimeSpan.FromSeconds(10);

    private static readonly string[] s_filesystems = ["xfs", "ext4"];

    public static void Existing(ConfigValue volume)
    {
        Name(volume["name"], int.MaxValue);
        volume["discovery"]["volumeSelector"].Require("match");
        CelExpressions.Check(volume["discovery"]["volumeSelector"]["match"], ExpressionScope.Volume);
        Maintenance(volume);
    }

    public static void External(ConfigValue volume)
    {
        Name(volume["name"], LongestName);
        if (!volume["filesystemType"].Is("virtiofs"))
        {
            volume["filesystemType"].Error("the filesystem is not virtiofs", "virtiofs");
        }
        else
        {
            volume["mount"]["virtiofs"].Require("tag");
        }
    }

    public static void RawOrSwap(ConfigValue volume)
    {
        Name(volume["name"], LongestName);
        Provisioning(volume["provisioning"], isRequired: true, hasSize: true);
        EncryptionRules.Check(volume["encryption"]);
    }

    public static void User(ConfigValue volume)
    {
        Name(volume["name"], LongestName);
        Maintenance(volume);
        var type = volume["volumeType"];
        if (type.Is("directory"))
        {
            // Before 1.13, Talos does not check the mount field.
            foreach (
                var name in volume.Talos.IsAtLeast(1, 13)
                    ? (string[])["provisioning", "encryption", "filesystem", "mount"]
                    : ["provisioning", "encryption", "filesystem"]
            )
            {
                if (!volume[name].IsEmpty)
                {
                    volume[name].Error($"a directory has no {name}", hint: $"remove {name}");
                }
            }

            return;
        }

        if (type.IsSet && !type.Is("disk") && !type.Is("partition"))
        {
            type.Error($"a user volume cannot be a {type.Text}", "partition, disk or directory");
            return;
        }

        Provisioning(volume["provisioning"], isRequired: true, hasSize: !type.Is("disk"));
        var match = volume["provisioning"]["diskSelector"]["match"];
        if (type.Is("disk") && match.Text.Contains("system_disk", StringComparison.Ordinal))
        {
            // talosctl accepts this config, and the error appears only on the node (Talos: controllers/block/internal/volumes/locate.go).
            match.Warning(
                "the variable system_disk is not available when a node selects a whole disk, so this volume fails",
                "a selector that names one disk by its own fields",
                "write disk.serial == 'SERIAL'; 'talosctl get disks' shows it"
            );
        }

        Filesystem(volume["filesystem"]);
        EncryptionRules.Check(volume["encryption"]);
    }

    public static void Provisioning(ConfigValue provisioning, bool isRequired, bool hasSize)
    {
        if (isRequired)
        {
            provisioning["diskSelector"].Require("match");
        }

        CelExpressions.Check(provisioning["diskSelector"]["match"], ExpressionScope.Disk);
        var least = provisioning["minSize"];
        var most = provisioning["maxSize"];
        if (!hasSize)
        {
            foreach (var field in new[] { least, most, provisioning["grow"] }.Where(field => !field.IsEmpty))
            {
                field.Error("a volume that uses a whole disk cannot have a size", hint: "remove minSize, maxSize and grow");
            }

            return;
        }

        if (isRequired && least.IsEmpty && most.IsEmpty)
        {
            provisioning.Error("neither minSize nor maxSize is set", "one of them, such as maxSize: 100GB");
        }

        Sizes(least, most);
    }

    /// <summary>
    /// Validates minSize and maxSize. They are not compared if maxSize is negative (the space to leave free) or a percentage of the disk.
    /// </summary>
    public static void Sizes(ConfigValue least, ConfigValue most)
    {
        if (least.Text.StartsWith('-'))
        {
            least.Error($"{least.Text} is negative", "a size such as 10GB");
        }
        else if (
            ByteSize.TryParse(least.Text, out var smallest)
            && ByteSize.TryParse(most.Text, out var largest)
            && !least.IsEmpty
            && !most.IsEmpty
            && smallest > largest
        )
        {
            least.Error($"minSize {least.Text} is above maxSize {most.Text}");
        }
    }

    public static void Maintenance(ConfigValue volume)
    {
        Trim(volume["trim"]);
        Scrub(volume["scrub"]);
    }

    public static void Trim(ConfigValue trim) => ValueChecks.NotNegative(trim["interval"]);

    public static void Scrub(ConfigValue scrub) => ValueChecks.AtLeast(scrub["interval"], s_shortestScrub);

    public static void Zswap(ConfigValue zswap)
    {
        if (zswap["maxPoolPercent"].Number is < 0 or > 100)
        {
            zswap["maxPoolPercent"].Error("not a percentage", "a number from 0 to 100");
        }
    }

    private static void Name(ConfigValue name, int longest)
    {
        if (name.IsEmpty || name.Text.Length > longest || name.Text.Any(c => !char.IsAsciiLetterOrDigit(c) && c != '-'))
        {
            name.Error(
                name.IsEmpty ? "name is missing" : $"'{name.Text}' is not a volume name",
                $"letters, digits and '-'{(longest == LongestName ? $", at most {LongestName}" : "")}"
            );
        }
    }

    private static void Filesystem(ConfigValue filesystem)
    {
        var type = filesystem["type"];
        if (!type.IsEmpty && !s_filesystems.Any(type.Is) && !(type.Is("btrfs") && type.Talos.IsAtLeast(1, 14)))
        {
            type.Error($"a user volume cannot have the filesystem {type.Text}", string.Join(" or ", s_filesystems));
        }

        var isXfs = type.IsEmpty || type.Is("xfs");
        if (!isXfs && (filesystem["projectQuotaSupport"].IsTrue || filesystem["xfs"].IsSet))
        {
            filesystem.Error($"the filesystem {type.Text} does not support xfs options", hint: "remove projectQuotaSupport and xfs");
        }
    }
}
