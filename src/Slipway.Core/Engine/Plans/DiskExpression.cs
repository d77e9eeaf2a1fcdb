using System.Text.RegularExpressions;

namespace Slipway.Core.Importing;

/// <summary>Parses the CEL expression with which Talos selects a volume's disk and, from 1.14 on, the install disk.</summary>
internal static partial class DiskExpression
{
    /// <returns>
    /// The equivalent key under a node's 'install' (serial, wwid or disk) and its value. The value is null unless the expression names
    /// exactly one disk.
    /// </returns>
    public static (string Key, string? Value) Read(string? expression)
    {
        var match = OneDisk().Match(expression ?? "");
        var field = match.Groups["field"].Value;
        return (field is "serial" or "wwid" ? field : "disk", match.Success ? match.Groups["value"].Value : null);
    }

    /// <summary>Lists the conditions that a disk must all meet. Empty if the expression has alternatives or negated groups.</summary>
    public static string[] ListConditions(string? expression) =>
        expression is null || expression.Contains("||", StringComparison.Ordinal) || expression.Contains("!(", StringComparison.Ordinal)
            ? []
            : expression.Split("&&");

    /// <summary>True if the expression requires <c>system_disk</c>, so that it matches no other disk.</summary>
    public static bool RequiresSystemDisk(string? expression) => ListConditions(expression).Any(SystemDisk().IsMatch);

    [GeneratedRegex(@"^[\s(]*system_disk(\s*==\s*true)?[\s)]*$", RegexOptions.ExplicitCapture)]
    private static partial Regex SystemDisk();

    [GeneratedRegex(
        """
            ^[\s(]*
            ( disk\.(?<field>serial|wwid|dev_path) \s*==\s* ["'](?<value>[^"'\\]+)["']
            | ["'](?<value>[^"'\\]+)["'] \s* (==\s* disk\.(?<field>serial|wwid|dev_path) | in\s+ disk\.symlinks)
            )[\s)]*$
            """,
        RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex OneDisk();
}
