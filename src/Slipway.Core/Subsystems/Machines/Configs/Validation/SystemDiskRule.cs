using Slipway.Core.Configs.Rendering;
using Slipway.Core.Importing;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Warns about volumes that find no space on the system disk. Talos creates EPHEMERAL first, which fills the disk unless it has a maxSize
/// (siderolabs/talos#8367).
/// </summary>
internal static class SystemDiskRule
{
    private static readonly string[] s_kinds = ["UserVolumeConfig", "RawVolumeConfig", "SwapVolumeConfig"];

    public static void Check(ValidationContext config, RenderRequest request)
    {
        var install = request.Node.Install;
        if (config.Values("VolumeConfig").FirstOrDefault(volume => volume["name"].Is("EPHEMERAL"))?["provisioning"] is { } ephemeral)
        {
            var disk = ephemeral["diskSelector"]["match"];
            if (!ephemeral["maxSize"].IsEmpty || (!disk.IsEmpty && !NeedsSystemDisk(disk.Text, install)))
            {
                return;
            }
        }

        foreach (var volume in s_kinds.SelectMany(config.Values))
        {
            var match = volume["provisioning"]["diskSelector"]["match"];
            if ((!volume["volumeType"].IsSet || volume["volumeType"].Is("partition")) && NeedsSystemDisk(match.Text, install))
            {
                match.Warning(
                    $"the volume {volume["name"].Text} would find no room on the system disk: EPHEMERAL takes all of it, and never shrinks",
                    "another disk, or a maxSize for EPHEMERAL before the node is installed",
                    "add the patch '{apiVersion: v1alpha1, kind: VolumeConfig, name: EPHEMERAL, provisioning: {maxSize: 100GB}}'"
                );
            }
        }
    }

    /// <summary>True if the selector can match only the system disk. Alternatives and negated groups are not evaluated.</summary>
    private static bool NeedsSystemDisk(string expression, InstallSpec install)
    {
        var installDisk = install.Serial ?? install.Wwid ?? install.Disk;
        var namedDisks = DiskExpression.ListConditions(expression).Select(condition => DiskExpression.Read(condition).Value);
        return DiskExpression.RequiresSystemDisk(expression) || namedDisks.OfType<string>().Contains(installDisk);
    }
}
