using Slipway.Core.Doctor;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Makes kernel settings from a user's patch take effect where Talos would override them. From Talos 1.14 on, a document overrides
/// machine.sysctls and machine.sysfs (pkg/machinery/config/container/container.go), and if a key has two spellings, either may win.
/// </summary>
internal static class PatchedKernelSettings
{
    public static IReadOnlyList<(string Kind, string Old)> Forms { get; } =
    [("SysctlConfig", "machine.sysctls"), ("SysfsConfig", "machine.sysfs")];

    /// <summary>
    /// Copies each value from a user's patch to the other settings that control the same kernel parameter and could override it. Settings
    /// that a patch also wrote are left unchanged.
    /// </summary>
    public static void Enforce(List<ConfigDocument> config, SourceMap sources)
    {
        foreach (var (kind, old) in Forms)
        {
            // These are in the order in which Talos merges them.
            (string Kind, string Path)[] places = [(ConfigDocument.LegacyKind, old), (kind, "params")];
            var patched = new Dictionary<string, YamlNode>(StringComparer.Ordinal);
            foreach (var (placeKind, path) in places)
            {
                if (
                    config.Find(document => document.Kind == placeKind) is not { } found
                    || found.Root.FindPath(path) is not YamlMappingNode map
                )
                {
                    continue;
                }

                foreach (var (key, value) in map.Children.Where(entry => sources.Has(entry.Value)))
                {
                    patched[FileOf(key)] = value;
                }

                if (map.Children.Any(entry => FindWinner(entry.Key, entry.Value) is not null))
                {
                    var own = (YamlMappingNode)sources.Own(config, found).Root.FindPath(path)!;
                    own.ReplaceValues((key, value) => FindWinner(key, value)?.Copy() ?? value);
                }
            }

            YamlNode? FindWinner(YamlNode key, YamlNode value) =>
                !sources.Has(value) && patched.GetValueOrDefault(FileOf(key)) is { } winner && winner.Text() != value.Text()
                    ? winner
                    : null;
        }
    }

    public static string FileOf(YamlNode key) => KernelPath.Combine("", key.KeyText());
}
