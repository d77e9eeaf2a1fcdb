using System.CommandLine;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>The value of <c>--cilium-version</c>.</summary>
/// <param name="IsExact">False if only a minor version was given, which selects its newest patch release.</param>
internal sealed record WantedCilium(ReleaseVersion Version, bool IsExact)
{
    public static Option<WantedCilium?> CreateOption(string description) =>
        ValueOption.Parsed("--cilium-version", "1.16", description, Parse, word =>
            $"--cilium-version: '{word}' is not a known minor or exact version; expected "
            + $"{VersionTable.Known.Cilium.Range}, as in 1.16 or v1.16.19"
        );

    private static WantedCilium? Parse(string word)
    {
        var known = VersionTable.Known.Cilium;
        if (ReleaseVersion.TryParse(word, out var exact))
        {
            return known.Find(exact) is null ? null : new(exact, IsExact: true);
        }

        return ReleaseVersion.TryParse($"{word}.0", out var first) && known.Find(first)?.Newest is { } newest
            ? new(newest, IsExact: false)
            : null;
    }
}
