namespace Slipway.Core.Cilium;

/// <summary>The links that Cilium attaches its programs to.</summary>
internal static class CiliumDevices
{
    /// <summary>False only for a link that the value 'devices' leaves out.</summary>
    public static bool MayManage(this ValueReader values, string link) =>
        values.Flag("forceDeviceDetection") || Selects(values.Words("devices"), link);

    /// <summary>The first pattern that fits decides: <c>+</c> ends a prefix, <c>!</c> excludes (Cilium: pkg/datapath/tables).</summary>
    public static bool Selects(IEnumerable<string> patterns, string name) =>
        patterns.FirstOrDefault(pattern =>
            pattern.TrimStart('!') is var own && (own.EndsWith('+') ? name.StartsWith(own[..^1], StringComparison.Ordinal) : own == name)
        )
            is { } found
            ? !found.StartsWith('!')
            : patterns.All(pattern => pattern.StartsWith('!'));
}
