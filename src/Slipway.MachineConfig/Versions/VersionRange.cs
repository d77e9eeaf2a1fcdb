namespace Slipway.MachineConfig.Versions;

/// <summary>Versions between two ends, both included. An end without a patch number stands for its whole line.</summary>
/// <param name="Last">Null for no end.</param>
internal sealed record VersionRange(ReleaseVersion First, ReleaseVersion? Last, string Text)
{
    /// <summary>From <c>1.2-1.4</c>, <c>1.2.3-1.2.5</c>, <c>1.2-</c> or <c>1.2</c>.</summary>
    public static VersionRange Parse(string text) =>
        text.Split('-') switch
        {
            [var only] => new(ParseEnd(only, 0), ParseEnd(only, int.MaxValue), only),
            [var first, ""] => new(ParseEnd(first, 0), null, $"{first} or later"),
            [var first, var last] => new(ParseEnd(first, 0), ParseEnd(last, int.MaxValue), $"{first} to {last}"),
            _ => throw new FormatException($"'{text}' is not a range of versions"),
        };

    /// <summary>A pre-release counts as its release.</summary>
    public bool Holds(ReleaseVersion version)
    {
        var release = version with { PreRelease = "" };
        return release >= First && (Last is null || release <= Last);
    }

    public override string ToString() => Text;

    private static ReleaseVersion ParseEnd(string text, int patch) =>
        ReleaseVersion.TryParse(text, out var version) ? version : ReleaseVersion.Parse($"{text}.0") with { Patch = patch };
}
