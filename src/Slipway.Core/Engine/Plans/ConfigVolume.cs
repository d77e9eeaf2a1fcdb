using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>A user, raw or swap volume of a machine config.</summary>
/// <param name="Label">Of its partition: u-NAME, r-NAME or s-NAME.</param>
/// <param name="Type">A <c>directory</c> lies on EPHEMERAL, and a <c>disk</c> has no partition.</param>
/// <param name="IsLockedToState">Every key needs the salt on STATE (Talos: controllers/secrets/encryption_salt.go).</param>
internal sealed record ConfigVolume(string Label, string? Type, decimal MinSize, bool IsLockedToState)
{
    public static IEnumerable<ConfigVolume> Read(Sensitive? config) =>
        config?.Reveal() is { } text && text.Contains("VolumeConfig", StringComparison.Ordinal)
            ? from document in MachineConfigText.Parse("config", text, new List<Diagnostic>())
            where document.Kind is "UserVolumeConfig" or "RawVolumeConfig" or "SwapVolumeConfig"
            select new ConfigVolume(
                $"{char.ToLowerInvariant(document.Kind![0])}-{document.Name}",
                document.Root.Find("volumeType").Text(),
                ByteSize.TryParse(Child(document.Root.Find("provisioning"), "minSize").Text() ?? "", out var bytes) ? bytes : 0,
                Child(document.Root.Find("encryption"), "keys") is YamlSequenceNode { Children.Count: > 0 } keys
                    && keys.All(key => Scalars.IsTrue(Child(key, "lockToState")))
            )
            : [];

    /// <summary>Labels of the volumes that need space of their own on a disk.</summary>
    public static IEnumerable<string> OnDisks(Sensitive? config) =>
        Read(config).Where(volume => volume.Type != "directory").Select(volume => volume.Label);

    public static string Describe(string label) => $"the {label[0] switch { 'r' => "raw ", 's' => "swap ", _ => "" }}volume {label[2..]}";

    private static YamlNode? Child(YamlNode? node, string key) => (node as YamlMappingNode)?.Find(key);
}
