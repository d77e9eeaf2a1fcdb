using System.Reflection;

namespace Slipway.Cli;

internal static class BuildInfo
{
    /// <summary>Numbers the formats of the stored files. The migration steps in docs/how-to/upgrade.md are grouped by it.</summary>
    public const int Format = 10;

    /// <summary>The product version, such as <c>0.1.0</c>. The build appends <c>+commit</c> if it knows the commit.</summary>
    public static string Version { get; } =
        typeof(BuildInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";
}
