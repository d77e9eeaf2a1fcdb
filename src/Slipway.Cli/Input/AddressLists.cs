using Slipway.Cli.Commands;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Connections;

namespace Slipway.Cli.Input;

/// <summary>Parses nodes and endpoints as talosctl accepts them: repeated, or as comma-separated lists.</summary>
internal static class AddressLists
{
    /// <param name="source">The option or file that supplied the lists.</param>
    /// <exception cref="BadInputException">
    /// An item is empty. This usually comes from an unset shell variable, and must not select all nodes.
    /// </exception>
    public static IReadOnlyList<string> Split(string source, IEnumerable<string> lists)
    {
        List<string> items = [.. lists.SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries))];
        return items.Contains("") ? throw TextFiles.Bad(source, "a name is empty", "names or addresses with commas between them") : items;
    }

    /// <inheritdoc cref="Split"/>
    public static IReadOnlyList<TalosEndpoint> Parse(string source, IEnumerable<string> lists) =>
        [
            .. Split(source, lists)
                .Select(text =>
                    TalosEndpoint.Parse(text)
                    ?? throw TextFiles.Bad(
                        source,
                        // Omit the text before an @, which may be a password.
                        $"'{text[Math.Max(text.LastIndexOf('@'), 0)..]}' is not an address",
                        "10.0.0.11, cp1.example.org:50000, [fd00::11]:50000 or https://cp1.example.org"
                    )
                )
                .Distinct(),
        ];

    /// <summary>Empty when <c>--endpoints</c> was not given.</summary>
    public static IReadOnlyList<TalosEndpoint> ReadEndpoints(CommandContext context) => Parse("--endpoints", context.Settings.Endpoints);
}
