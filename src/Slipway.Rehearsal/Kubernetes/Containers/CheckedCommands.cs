using System.Text.RegularExpressions;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Checks command lines against checked-commands.txt, so that simulated programs accept only what the real programs are known to accept.
/// </summary>
internal static class CheckedCommands
{
    private const string Table = "checked-commands.txt";

    private static readonly Regex s_lines = ReadTable();

    /// <returns>An error response, or null if the command line matches an entry of the table.</returns>
    public static CommandAnswer? FindRefusal(IReadOnlyList<string> words)
    {
        var line = string.Join(' ', words.Select((word, index) => IsScript(index) ? "SCRIPT" : word));
        return s_lines.IsMatch(line) ? null : new(1, "", $"the stand-in refuses '{line}': the line is not in {Table}\n");

        bool IsScript(int index) => index >= 2 && words[index - 2] is "sh" or "bash" && words[index - 1] == "-c";
    }

    private static Regex ReadTable()
    {
        using var reader = new StreamReader(typeof(CheckedCommands).Assembly.GetManifestResourceStream(Table)!);
        var patterns = reader.ReadToEnd().Split('\n').Where(line => line is [not '#', ..]);
        return new($@"\A({string.Join('|', patterns)})\z", RegexOptions.Singleline | RegexOptions.ExplicitCapture);
    }
}
