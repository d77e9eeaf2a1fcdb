namespace Slipway.MachineConfig.Versions;

/// <summary>An inclusive range of versions. A bound without a patch number covers its whole minor version.</summary>
/// <param name="Last">The upper bound; null for an open-ended range.</param>
internal sealed record VersionRange(ReleaseVersion First, ReleaseVersion? Last, string Text)
{
    /// <summary>Parses <c>1.2-1.4</c>, <c>1.2.3-1.2.5</c>, <c>1.2-</c> or <c>1.2</c>.</summary>
    public static VersionRange Parse(string text) =>
        text.Split('-') switch
        {
            [var only] => new(ParseEnd(only, 0), ParseEnd(only, int.MaxValue), only),
            [var first, ""] => new(ParseEnd(first, 0), null, $"{first} or later"),
            [var first, var last] => new(ParseEnd(first, 0), ParseEnd(last, int.MaxValue), $"{first} to {last}"),
            _ => throw new FormatException($"'{text}' is not a range of versions"),
        };

    /// <summary>True if the range contains the version. A pre-release counts as its final release.</summary>
    public bool Holds(ReleaseVersion version)
    {
        var release = version with { PreRelease = "" };
        return release >= First && (Last is null || release <= Last);
    }

    public override string ToString() => Text;

    private static ReleaseVersion ParseEnd(string text, int patch) =>
        ReleaseVersion.TryParse(text, out var version) ? version : ReleaseVersion.Parse($"{text}.0") with { Patch = patch };
}
