namespace Slipway.Core.Cilium;

/// <summary>The links that Cilium attaches its programs to.</summary>
internal static class CiliumDevices
{
    /// <summary>True unless the helm value 'devices' excludes the link.</summary>
    public static bool MayManage(this ValueReader values, string link) =>
        values.Flag("forceDeviceDetection") || Selects(values.Words("devices"), link);

    /// <summary>
    /// True if the patterns select the link. The first matching pattern decides; a trailing <c>+</c> is a wildcard, and a leading <c>!</c>
    /// excludes (Cilium: pkg/datapath/tables).
    /// </summary>
    public static bool Selects(IEnumerable<string> patterns, string name)
    {
        if (patterns.FirstOrDefault(pattern => Matches(pattern.TrimStart('!'), name)) is { } match)
        {
            return !match.StartsWith('!');
        }

        // A list that only excludes links selects all others.
        return patterns.All(pattern => pattern.StartsWith('!'));
    }

    private static bool Matches(string pattern, string name) =>
        pattern.EndsWith('+') ? name.StartsWith(pattern[..^1], StringComparison.Ordinal) : pattern == name;
}
