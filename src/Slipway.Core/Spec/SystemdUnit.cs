using System.Text.RegularExpressions;

namespace Slipway.Core.Spec;

/// <summary>Turns a pasted unit of systemd into a start script with the same line numbers. Any other text stays as it is.</summary>
internal static partial class SystemdUnit
{
    public static string ToScript(string text) =>
        Start().IsMatch(text) ? Variables().Replace(Settings().Replace(text, ""), "export ") : text;

    [GeneratedRegex(@"^[ \t]*ExecStart=", RegexOptions.Multiline)]
    private static partial Regex Start();

    [GeneratedRegex(@"^[ \t]*Environment=", RegexOptions.Multiline)]
    private static partial Regex Variables();

    /// <summary>These lines say how systemd supervises the client, which kubelet does here.</summary>
    [GeneratedRegex(@"^[ \t]*(\[\w+\]|(?!ExecStart|Environment)[A-Z]+[a-z]\w*=.*)", RegexOptions.Multiline)]
    private static partial Regex Settings();
}
