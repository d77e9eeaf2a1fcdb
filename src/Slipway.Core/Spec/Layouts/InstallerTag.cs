using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Slipway.Core.Installers;

/// <summary>
/// The tag or file name of an installer that Slipway builds, such as <c>v1.13.9-xdp0.2.0-1a2b3c4d</c>. The name shows, without querying a
/// registry, that the installer contains the filter and whether the spec has changed since the build.
/// </summary>
/// <param name="Filter">The version of the filter's extension; null if the build command could not read it.</param>
/// <param name="Settings">Checksum of the kernel arguments, extensions, Secure Boot and platform that the spec asked for.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record InstallerTag(ReleaseVersion Talos, ReleaseVersion? Filter, string Settings)
{
    public const string Command = "slipway extension installer";

    internal const string PushCommand = $"{Command} --push REGISTRY/NAME";

    public string FileName => $"installer-{this}.tar";

    public static InstallerTag For(NodeImage image, ReleaseVersion? filter)
    {
        var settings = $"{string.Join(' ', image.KernelArguments)}\n{string.Join(' ', image.ListedExtensions)}\n{image.SecureBoot}";
        // The metal platform is left out of the checksum, so that the names of existing installers stay valid.
        settings += image.Platform == TalosPlatforms.Metal ? "" : $"\n{image.Platform}";
        var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(settings)))[..8];
        return new InstallerTag(image.Talos, filter is { PreRelease: "" } ? filter : null, checksum);
    }

    /// <summary>Parses the tag from an image reference or an archive's path. Returns null if the name has another form.</summary>
    public static InstallerTag? Find(string installer)
    {
        var match = Pattern().Match(installer);
        if (!match.Success || !ReleaseVersion.TryParse(match.Groups["talos"].Value, out var talos))
        {
            return null;
        }

        return new(talos, ReleaseVersion.TryParse(match.Groups["filter"].Value, out var filter) ? filter : null, match.Groups["sum"].Value);
    }

    /// <summary>Describes each installer that was built for settings that differ from its nodes' current settings.</summary>
    internal static IEnumerable<string> FindOutdated(ClusterSpec spec, IEnumerable<NodeSpec> nodes) =>
        from node in nodes
        let image = NodeImage.Select(spec, node)
        where !image.IsBuiltByUp
        let tag = Find(image.Name)
        where tag is not null && tag != For(image, tag.Filter)
        let cause = tag.Talos != image.Talos
            ? $"Talos {tag.Talos}"
            : "other extensions, kernel arguments or Secure Boot settings, or another platform"
        group node.Name by (image.Name, cause) into same
        select $"the installer {same.Key.Name} of {ShortList.Names([.. same], 3)} was built for {same.Key.cause}";

    public override string ToString() => $"{Talos}-xdp{Filter?.ToString()[1..]}-{Settings}";

    [GeneratedRegex(
        @"(?::|(?:^|/)installer-)(?<talos>v[0-9][0-9A-Za-z.-]*)-xdp(?<filter>[0-9.]*)-(?<sum>[0-9a-f]{8})(?:\.tar|@sha256:[0-9a-f]{64})?$",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Pattern();
}
