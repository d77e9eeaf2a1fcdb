using System.Text.RegularExpressions;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;

namespace Slipway.Core.Daemon;

/// <summary>
/// The text that a release hashes for a node's machine config. When a change renders an unchanged spec differently, add the previous
/// rendering to <see cref="Earlier"/>.
/// </summary>
/// <param name="SelectInstaller">Selects the first installer that is hashed; null for the rendered one.</param>
/// <param name="ObservesWithoutStake">True if the release rendered the mode observe, and no quarantine, unless xdp.stake was set.</param>
internal sealed partial record ChecksumForm(Func<NodeImage, string?> SelectInstaller, bool ObservesWithoutStake)
{
    /// <summary>The form in which this release stores checksums.</summary>
    public static ChecksumForm Stored { get; } = new(image => image.ReferenceWithAllArguments, ObservesWithoutStake: false);

    public static IReadOnlyList<ChecksumForm> Earlier => [ObservingWithArguments, ObservingWithoutArguments];

    private static ChecksumForm ObservingWithArguments => new(image => image.ReferenceWithArgumentsAsSpelled, ObservesWithoutStake: true);

    private static ChecksumForm ObservingWithoutArguments => new(image => image.ReferenceWithoutArguments, ObservesWithoutStake: true);

    /// <summary>False if all forms describe the node's config alike.</summary>
    public static bool MayDiffer(ClusterSpec spec, NodeSpec node)
    {
        var image = NodeImage.Select(spec, node);
        return image.ReferenceWithAllArguments is not null || WasForcedToObserve(spec, node, image);
    }

    public string DescribeConfig(DesiredState desired, NodeSpec node)
    {
        var config = desired.Configs.GetValueOrDefault(node.Name)?.Reveal() ?? "";
        var image = NodeImage.Select(desired.Spec, node);
        if (SelectInstaller(image) is { } installer)
        {
            config = config.Replace(image.Reference, installer, StringComparison.Ordinal);
        }

        if (!WasForcedToObserve(desired.Spec, node, image))
        {
            return config;
        }

        // Without the appended mode, a new checksum of the mode observe would equal the earlier checksum of the mode guard. A daemon with
        // the mode guard would then mistake an operator's change to observe for its own spec, and undo the change.
        return ObservesWithoutStake ? Quarantine().Replace(Mode().Replace(config, "observe"), "") : $"{config}\0{desired.Spec.Xdp.Mode}";
    }

    /// <summary>Releases that forced the mode observe rejected a spec that names no installer, so they stored no checksum for it.</summary>
    private static bool WasForcedToObserve(ClusterSpec spec, NodeSpec node, NodeImage image) =>
        spec.Xdp.Stake is null && AgentConfigJson.IsWanted(spec, node) && !image.IsBuiltByUp;

    [GeneratedRegex("""(?<="version": 1,\s+"mode": ")(?:guard|enforce)""")]
    private static partial Regex Mode();

    [GeneratedRegex(""",\s+"quarantine": \{[^{}]*"packetsPerSecond"[^{}]*\}""")]
    private static partial Regex Quarantine();
}
