using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>Validates LVM and RAID documents, following pkg/machinery/config/types/storage.</summary>
internal static class StorageRules
{
    private const int LongestName = 63;

    /// <summary>Validates an LVM volume group or a RAID array.</summary>
    public static void Group(ConfigValue group, int longestName)
    {
        Name(group["name"], longestName);
        group["provisioning"]["volumeSelector"].Require("match");
        CelExpressions.Check(group["provisioning"]["volumeSelector"]["match"], ExpressionScope.Volume);
    }

    public static void LogicalVolume(ConfigValue volume)
    {
        Name(volume["name"], LongestName);
        Copies(volume, "mirrors", 1, "raid1", "raid10");
        Copies(volume, "stripes", 2, "raid0", "raid10");
        var provisioning = volume["provisioning"];
        provisioning.Require("volumeGroup", "maxSize");
        if (provisioning["maxSize"].Text.StartsWith('-'))
        {
            provisioning["maxSize"].Error($"{provisioning["maxSize"].Text} is negative", "a size such as 100GB, or a percentage");
        }

        VolumeRules.Sizes(provisioning["minSize"], provisioning["maxSize"]);
    }

    private static void Copies(ConfigValue volume, string field, int least, params string[] types)
    {
        var value = volume[field];
        if (value.IsSet && !types.Any(volume["type"].Is))
        {
            value.Error($"{field} is for the types {string.Join(" and ", types)}", hint: $"remove {field}");
        }
        else if (value.IsSet && value.Number < least)
        {
            value.Error($"{value.Text} is too small", $"at least {least}");
        }
    }

    private static void Name(ConfigValue name, int longest)
    {
        if (name.IsEmpty || name.Text.Length > longest || name.Text.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_')))
        {
            name.Error(
                name.IsEmpty ? "name is missing" : $"'{name.Text}' is not a valid name",
                $"letters, digits, '-' and '_', at most {longest}"
            );
        }
    }
}

/// <summary>
/// Validates VolumeConfig, which configures Talos' system volumes, following pkg/machinery/config/types/block/volume_config.go.
/// </summary>
internal static class SystemVolumeRules
{
    public static void Check(ConfigValue volume)
    {
        var name = volume["name"];
        var known = Names(volume).ToList();
        if (!known.Contains(name.Text))
        {
            name.Error(
                $"Talos has no volume '{name.Text}'",
                $"one of {string.Join(", ", known)}",
                "use a UserVolumeConfig for your own volumes"
            );
            return;
        }

        switch (name.Text)
        {
            case "STATE":
                Refuse(volume, "provisioning", "mount");
                foreach (var key in volume["encryption"]["keys"].Items.Where(key => key["lockToState"].IsTrue))
                {
                    key["lockToState"].Error("the key of STATE cannot depend on STATE");
                }

                break;
            case "IMAGECACHE":
                Refuse(volume, "mount", "filesystem");
                break;
            case not "EPHEMERAL" when volume["provisioning"].IsEmpty:
                Refuse(volume, "mount");
                break;
        }

        VolumeRules.Provisioning(volume["provisioning"], isRequired: false, hasSize: true);
        EncryptionRules.Check(volume["encryption"]);
        VolumeRules.Maintenance(volume);
    }

    private static IEnumerable<string> Names(ConfigValue volume) =>
        [
            .. volume.Talos.IsAtLeast(1, 11) ? (string[])["STATE"] : [],
            "EPHEMERAL",
            "IMAGECACHE",
            .. volume.Talos.IsAtLeast(1, 14) ? (string[])["ETCD", "CRI", "KUBELET", "LOG"] : [],
        ];

    private static void Refuse(ConfigValue volume, params string[] fields)
    {
        foreach (var field in fields.Select(field => volume[field]).Where(field => !field.IsEmpty))
        {
            field.Error($"the volume {volume["name"].Text} does not support this field", hint: "remove it");
        }
    }
}
