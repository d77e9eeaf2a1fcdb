using System.Reflection;

namespace Slipway.Cli;

internal static class BuildInfo
{
    /// <summary>Increases with each release that has migration steps. docs/how-to/upgrade.md groups the steps by it.</summary>
    public const int Format = 10;

    /// <summary>The product version, such as <c>0.1.0</c>. The build appends <c>+commit</c> if it knows the commit.</summary>
    public static string Version { get; } =
        typeof(BuildInfo).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";
}
