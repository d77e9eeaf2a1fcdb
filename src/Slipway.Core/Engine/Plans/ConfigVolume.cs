using Slipway.Core.Importing;
using Slipway.MachineConfig.Schema;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>A user, raw or swap volume of a machine config.</summary>
/// <param name="Label">The partition label: u-NAME, r-NAME or s-NAME.</param>
/// <param name="Type">The volume type. A <c>directory</c> is stored on EPHEMERAL, and a <c>disk</c> has no partition.</param>
/// <param name="IsLockedToState">
/// True if every encryption key depends on the salt in the STATE partition (Talos: controllers/secrets/encryption_salt.go).
/// </param>
internal sealed record ConfigVolume(string Label, string? Type, decimal MinSize, bool IsLockedToState)
{
    private const string NotSystemDisk = " && !system_disk";

    public string Name => Label[2..];

    /// <summary>The CEL expression that selects the disk on which Talos creates the volume.</summary>
    public string? Selector { get; init; }

    /// <summary>The disk that <see cref="Selector"/> names; null for any other expression, which Slipway cannot evaluate.</summary>
    public DiskMark? Disk =>
        DiskExpression.Read(Selector?.Replace(NotSystemDisk, "", StringComparison.Ordinal)) switch
        {
            (_, null) => null,
            ("serial", var serial) => new DataDiskSpec { Serial = serial },
            ("wwid", var wwid) => new DataDiskSpec { Wwid = wwid },
            (_, var path) => new DataDiskSpec { Disk = path },
        };

    public bool IsOnSystemDisk => DiskExpression.RequiresSystemDisk(Selector);

    public bool MaySelect(DiskObservation disk) =>
        IsOnSystemDisk ? disk.IsSystemDisk : Disk is not { } mark || InstallDisk.Find(mark, [disk]) is not null;

    public static ConfigVolume CreateUserVolume(string name) => new($"u-{name}", Type: null, MinSize: 0, IsLockedToState: false);

    public static IEnumerable<ConfigVolume> Read(Sensitive? config)
    {
        if (config?.Reveal() is not { } text || !text.Contains("VolumeConfig", StringComparison.Ordinal))
        {
            return [];
        }

        return MachineConfigText
            .ReadShared(text)
            .Where(document => document.Kind is "UserVolumeConfig" or "RawVolumeConfig" or "SwapVolumeConfig")
            .Select(document => Parse($"{char.ToLowerInvariant(document.Kind![0])}-{document.Name}", document.Root));
    }

    /// <summary>The volumes that need space of their own on a disk.</summary>
    public static IEnumerable<ConfigVolume> OnDisks(Sensitive? config) => Read(config).Where(volume => volume.Type != "directory");

    public static string Describe(string label) => $"the {label[0] switch { 'r' => "raw ", 's' => "swap ", _ => "" }}volume {label[2..]}";

    private static ConfigVolume Parse(string label, YamlMappingNode root)
    {
        var provisioning = root.Find("provisioning");
        var minSize = ByteSize.TryParse(Child(provisioning, "minSize").Text() ?? "", out var bytes) ? bytes : 0;
        var isLockedToState =
            Child(root.Find("encryption"), "keys") is YamlSequenceNode { Children.Count: > 0 } keys
            && keys.All(key => Scalars.IsTrue(Child(key, "lockToState")));
        return new(label, root.Find("volumeType").Text(), minSize, isLockedToState)
        {
            Selector = Child(Child(provisioning, "diskSelector"), "match").Text(),
        };
    }

    private static YamlNode? Child(YamlNode? node, string key) => (node as YamlMappingNode)?.Find(key);
}
