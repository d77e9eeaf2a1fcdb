using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Versions;

/// <summary>
/// A version as Talos, Kubernetes and Cilium write them: <c>v1.13.9</c>, <c>1.14.0-rc.1</c>. The leading v is optional on
/// input and written by <see cref="ToString"/>. A pre-release sorts before its release, as in SemVer 2.0 section 11.
/// </summary>
public sealed partial record ReleaseVersion(int Major, int Minor, int Patch, string PreRelease = "") : IComparable<ReleaseVersion>
{
    public static ReleaseVersion Parse(string text) =>
        TryParse(text, out var version) ? version : throw new FormatException($"'{text}' is not a version such as v1.13.9");

    public static bool TryParse([NotNullWhen(true)] string? text, [NotNullWhen(true)] out ReleaseVersion? version)
    {
        version = null;
        var match = Pattern().Match(text ?? "");
        if (
            !match.Success
            || !int.TryParse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture, out var major)
            || !int.TryParse(match.Groups[2].ValueSpan, CultureInfo.InvariantCulture, out var minor)
            || !int.TryParse(match.Groups[3].ValueSpan, CultureInfo.InvariantCulture, out var patch)
        )
        {
            return false;
        }

        version = new ReleaseVersion(major, minor, patch, match.Groups[4].Value);
        return true;
    }

    /// <summary>
    /// Parses the version in an image tag as Talos does for Kubernetes images (pkg/machinery/compatibility/kubernetes_image.go); null if
    /// the tag has no version.
    /// </summary>
    public static ReleaseVersion? FromImage(string image)
    {
        var colon = image.LastIndexOf(":v", StringComparison.Ordinal);
        var tag = colon < 0 ? "" : image[(colon + 1)..].Split('@')[0];
        return TryParse(tag, out var version) || TryParse($"{tag}.0", out version) ? version : null;
    }

    /// <summary>True for the given minor version or a later one. The patch number and pre-release are ignored.</summary>
    public bool IsAtLeast(int major, int minor) => Major > major || (Major == major && Minor >= minor);

    /// <summary>The minor version, such as <c>1.13</c>.</summary>
    public string Line => string.Create(CultureInfo.InvariantCulture, $"{Major}.{Minor}");

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"v{Major}.{Minor}.{Patch}{(PreRelease.Length > 0 ? "-" : "")}{PreRelease}");

    public int CompareTo(ReleaseVersion? other)
    {
        if (other is null)
        {
            return 1;
        }

        var core = (Major, Minor, Patch).CompareTo((other.Major, other.Minor, other.Patch));
        return core != 0 ? core : ComparePreRelease(PreRelease, other.PreRelease);
    }

    public static bool operator <(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) < 0;

    public static bool operator >(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) > 0;

    public static bool operator <=(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) <= 0;

    public static bool operator >=(ReleaseVersion left, ReleaseVersion right) => left.CompareTo(right) >= 0;

    private static int ComparePreRelease(string left, string right)
    {
        if (left.Length == 0 || right.Length == 0)
        {
            // A release has no pre-release label and sorts after all of its pre-releases.
            return right.Length.CompareTo(left.Length);
        }

        var a = left.Split('.');
        var b = right.Split('.');
        for (var i = 0; i < Math.Min(a.Length, b.Length); i++)
        {
            var numeric =
                int.TryParse(a[i], CultureInfo.InvariantCulture, out var x) & int.TryParse(b[i], CultureInfo.InvariantCulture, out var y);
            var order = numeric ? x.CompareTo(y) : string.CompareOrdinal(a[i], b[i]);
            if (order != 0)
            {
                return order;
            }
        }

        return a.Length.CompareTo(b.Length);
    }

    [GeneratedRegex(@"^v?(\d+)\.(\d+)\.(\d+)(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z.-]+)?$", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
