using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Observing;

/// <summary>Reads what programs write to a node's kernel log: "user: warning: [TIME]: TEXT".</summary>
internal static class KernelLine
{
    private const string Talos = "[talos]";

    /// <summary>The installer writes there as Talos does, without its prefix (Talos: internal/pkg/install/install.go).</summary>
    public static string? FindInstallerText(string line) =>
        FindText(line) is { } text && !text.StartsWith(Talos, StringComparison.Ordinal) ? Excerpt.Clean(text, 400) : null;

    /// <summary>
    /// Talos repeats a failed pull for 20 minutes and sends no event. It logs each different error once, so the past must be read too
    /// (Talos: internal/pkg/containers/image/image.go).
    /// </summary>
    public static string? FindPullFailure(string line) =>
        FindText(line) is { } text && text.StartsWith($"{Talos} retrying error: failed to pull image ", StringComparison.Ordinal)
            ? Excerpt.Clean(text.Split(": ", 2)[1], 800)
            : null;

    private static string? FindText(string line) =>
        line.StartsWith("user:", StringComparison.Ordinal) && line.Split("]: ", 2)[^1].Trim() is { Length: > 0 } text ? text : null;
}
