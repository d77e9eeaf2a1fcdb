using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints differences between two machine configs, one per line; secrets are already masked.</summary>
internal static class ChangesView
{
    public static void Write(IAnsiConsole console, IEnumerable<ConfigChange> changes, string indent = "")
    {
        foreach (var change in changes)
        {
            var (sign, color) = Symbols.ForChange(change.Kind);
            var place = change.Path.Length > 0 ? $"{change.Document} {change.Path}" : change.Document;
            var values = (change.Before, change.After) switch
            {
                (null, null) => "",
                (null, { } after) => $" = {after}",
                ({ } before, null) => $" = {before}",
                // The value is a masked secret, so before and after would look the same.
                ({ } before, { } after) when after == $"{before} (changed)" => $" = {after}",
                var (before, after) => $" = {before} -> {after}",
            };
            var note = change.Note is { } why ? $"  ({why})" : "";
            console.MarkupInterpolated($"{indent}[{color}]{sign}[/] ");
            console.EndLine(indent.Length + 2, $"{place}{values}{note}", color);
        }
    }
}
