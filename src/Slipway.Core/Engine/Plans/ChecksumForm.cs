using System.Text.RegularExpressions;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;

namespace Slipway.Core.Daemon;

/// <summary>
/// Defines the text that a Slipway release hashes for a node's machine config. If a code change renders an unchanged spec differently, add
/// the previous rendering to <see cref="Earlier"/>.
/// </summary>
/// <param name="SelectInstaller">
/// Selects the installer reference that replaces the rendered one in the hashed text; returns null to keep the rendered one.
/// </param>
/// <param name="ObservesWithoutStake">
/// True if the release rendered XDP mode 'observe' and no quarantine whenever xdp.stake was not set.
/// </param>
internal sealed partial record ChecksumForm(Func<NodeImage, string?> SelectInstaller, bool ObservesWithoutStake)
{
    /// <summary>The form in which this release stores checksums.</summary>
    public static ChecksumForm Stored { get; } = new(image => image.ReferenceWithAllArguments, ObservesWithoutStake: false);

    public static IReadOnlyList<ChecksumForm> Earlier => [ObservingWithArguments, ObservingWithoutArguments];

    private static ChecksumForm ObservingWithArguments => new(image => image.ReferenceWithArgumentsAsSpelled, ObservesWithoutStake: true);

    private static ChecksumForm ObservingWithoutArguments => new(image => image.ReferenceWithoutArguments, ObservesWithoutStake: true);

    /// <summary>False if all forms produce the same text for the node's config.</summary>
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

        // Earlier releases rendered mode 'guard' as 'observe', so their stored checksum for 'guard' would match a spec with 'observe'.
        // Appending the mode keeps the two apart. Otherwise the daemon would miss an operator's change from 'guard' to 'observe', and undo
        // it.
        return ObservesWithoutStake ? Quarantine().Replace(Mode().Replace(config, "observe"), "") : $"{config}\0{desired.Spec.Xdp.Mode}";
    }

    /// <summary>
    /// True if earlier Slipway releases forced XDP mode 'observe' on this node. False for an installer that 'up' builds: those releases
    /// rejected a spec without an installer, so they stored no checksum for it.
    /// </summary>
    private static bool WasForcedToObserve(ClusterSpec spec, NodeSpec node, NodeImage image) =>
        spec.Xdp.Stake is null && AgentConfigJson.IsWanted(spec, node) && !image.IsBuiltByUp;

    [GeneratedRegex("""(?<="version": 1,\s+"mode": ")(?:guard|enforce)""")]
    private static partial Regex Mode();

    [GeneratedRegex(""",\s+"quarantine": \{[^{}]*"packetsPerSecond"[^{}]*\}""")]
    private static partial Regex Quarantine();
}
