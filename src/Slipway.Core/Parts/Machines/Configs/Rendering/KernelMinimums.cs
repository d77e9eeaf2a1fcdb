using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Kernel parameters of which a program documents the least that it needs.</summary>
internal static class KernelMinimums
{
    /// <summary>
    /// Writes the base config's number into the patch wherever it is the larger one. A key is written as the base config writes it
    /// (<c>net/core/rmem_max</c> is <c>net.core.rmem_max</c>): two spellings would be two settings of one file, and either may win.
    /// </summary>
    public static void Raise(YamlMappingNode patch, BaseConfig config)
    {
        if ((patch.Find("params") ?? (patch.Find("machine") as YamlMappingNode)?.Find("sysctls")) is not YamlMappingNode parameters)
        {
            return;
        }

        foreach (var (key, value) in parameters.Children.ToList())
        {
            // Talos merges the two, and the document wins.
            if (
                (Find(config.Find("SysctlConfig", "params"), key) ?? Find(config.Find(ConfigDocument.LegacyKind, "machine.sysctls"), key))
                is not var (name, there)
            )
            {
                continue;
            }

            if (value is YamlScalarNode minimum && Number(there) > Number(minimum))
            {
                minimum.Value = there.Text();
            }

            if (name.KeyText() != key.KeyText())
            {
                parameters.Put(key.KeyText(), null);
                parameters.Put(name.KeyText(), value);
            }
        }
    }

    private static (YamlNode Name, YamlNode Value)? Find(YamlNode? parameters, YamlNode key)
    {
        foreach (var (name, value) in parameters is YamlMappingNode map ? map.Children.AsEnumerable() : [])
        {
            if (File(name) == File(key))
            {
                return (name, value);
            }
        }

        return null;

        static string File(YamlNode name) => KernelPath.Combine("/proc/sys", name.KeyText());
    }

    private static ulong? Number(YamlNode? node) =>
        ulong.TryParse(node.Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
