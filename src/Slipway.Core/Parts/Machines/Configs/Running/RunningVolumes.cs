using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Refusals;

/// <summary>The volumes that a machine config describes, and the keys that open each. Keys are compared and never shown.</summary>
internal static class RunningVolumes
{
    private static readonly string[] s_kinds = ["VolumeConfig", "RawVolumeConfig", "UserVolumeConfig", "SwapVolumeConfig"];

    /// <returns>Keys by the volume's name; an empty list for a volume that is not encrypted.</returns>
    public static IReadOnlyDictionary<string, IReadOnlyList<string>> Read(IReadOnlyList<ConfigDocument> documents)
    {
        var old = documents.FirstOrDefault(document => document.IsLegacy)?.Root.Find("machine") as YamlMappingNode;
        var disks = old?.Find("systemDiskEncryption") as YamlMappingNode;
        // Every installed node has these two, whether or not its config says a word about them.
        var volumes = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            ["STATE"] = Keys(disks?.Find("state")),
            ["EPHEMERAL"] = Keys(disks?.Find("ephemeral")),
        };
        foreach (var document in documents.Where(document => s_kinds.Contains(document.Kind)))
        {
            var name = document.Root.Find("name").Text() ?? "";
            var keys = Keys(document.Root.Find("encryption"));
            if (keys.Count > 0 || !volumes.ContainsKey(name))
            {
                volumes[name] = keys;
            }
        }

        return volumes;
    }

    private static IReadOnlyList<string> Keys(YamlNode? encryption) =>
        encryption is YamlMappingNode map && !map.Find("provider").IsNil()
            ? [.. map.Find("keys").Maps().Select(Key).DefaultIfEmpty("no key")]
            : [];

    private static string Key(YamlMappingNode key) =>
        (key.Find("static") as YamlMappingNode)?.Find("passphrase").Text() is { } passphrase ? $"static {passphrase}"
        : (key.Find("kms") as YamlMappingNode)?.Find("endpoint").Text() is { } endpoint ? $"kms {endpoint}"
        : key.Children.Keys.Select(field => field.KeyText()).FirstOrDefault(field => field is "nodeID" or "tpm") ?? "another";
}
