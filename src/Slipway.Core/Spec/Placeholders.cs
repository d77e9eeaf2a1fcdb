using System.Text.RegularExpressions;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec;

/// <summary>
/// Placeholders that 'slipway import' writes for values that it cannot determine. Each is an error until it is replaced, because Talos
/// would accept most of them literally, even a variable's name as a disk passphrase.
/// </summary>
internal static partial class Placeholders
{
    public const string Disk = "CHANGE-ME";

    private const string TaskMark = "# CHANGE-ME (slipway import): ";
    private const string VariablesMark = "# Variables without a value (slipway import): ";

    /// <summary>Returns a comment line that makes a patch invalid until the line is deleted.</summary>
    public static string TaskLine(string task) => $"{TaskMark}{task.ReplaceLineEndings(" ")}\n";

    /// <summary>
    /// Returns a comment line that makes each use of these variables in a patch an error. Other dollar signs are ignored, because they may
    /// belong to scripts.
    /// </summary>
    public static string VariablesLine(IEnumerable<string> names) => $"{VariablesMark}{string.Join(' ', names)}\n";

    /// <summary>The names in a patch's <see cref="VariablesLine"/>.</summary>
    public static string[] ListMissing(string patch) =>
        patch
            .Split('\n')
            .FirstOrDefault(line => line.StartsWith(VariablesMark, StringComparison.Ordinal))
            ?[VariablesMark.Length..].Split(' ')
        ?? [];

    /// <summary>The names of the variables in a text, outside its comments.</summary>
    public static IEnumerable<string> Variables(string text) => Uses(text).Select(use => use.Groups["name"].Value).Distinct();

    public static void CheckDisks(SpecValue root, SpecFindings findings)
    {
        var disks = root.ItemsOf("nodes").SelectMany(node => (node.Find("disks")?.Entries.Values ?? []).Prepend(node.Find("install")));
        var marks = disks.SelectMany(disk => new[] { disk?.Find("serial"), disk?.Find("wwid") });
        foreach (var mark in marks.OfType<SpecValue>().Where(mark => mark.Text == Disk || Variables(mark.Text).Any()))
        {
            findings.Error(
                mark,
                $"'{mark.Text}' is a placeholder that 'slipway import' left",
                "the serial number or WWID of the disk",
                "'talosctl get disks' shows them"
            );
        }
    }

    public static IEnumerable<Diagnostic> Check(PatchSource patch)
    {
        var missing = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, line) in patch.Text.Split('\n').Index())
        {
            if (line.StartsWith(TaskMark, StringComparison.Ordinal))
            {
                var hint = $"{line[TaskMark.Length..].TrimEnd()}; then delete this line";
                yield return Diagnostic.AtLine(patch.Name, index + 1, 1, "'slipway import' could not finish this patch", null, hint);
            }
            else if (line.StartsWith(VariablesMark, StringComparison.Ordinal))
            {
                missing.UnionWith(line[VariablesMark.Length..].TrimEnd().Split(' '));
            }
            else if (missing.Count > 0)
            {
                foreach (var use in Uses(line).Where(use => missing.Contains(use.Groups["name"].Value)))
                {
                    var message = $"the variable {use.Groups["name"].Value} had no value during the import";
                    yield return Diagnostic.AtLine(patch.Name, index + 1, use.Index + 1, message, "its value");
                }
            }
        }
    }

    private static IEnumerable<Match> Uses(string text) => CommentOrVariable().Matches(text).Where(match => match.Groups["name"].Success);

    [GeneratedRegex(@"(?:^|[ \t])#.*$|\$\{?(?<name>\w+)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex CommentOrVariable();
}
