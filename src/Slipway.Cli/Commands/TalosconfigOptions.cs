using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands;

/// <summary><c>--talosconfig</c> and <c>--context</c>. Each is used or refused: ignoring one would act on another cluster.</summary>
/// <param name="purpose">Begins the help of <c>--talosconfig</c>.</param>
internal sealed class TalosconfigOptions(string purpose)
{
    private readonly Option<string?> _file = new("--talosconfig")
    {
        Description = $"{purpose} (default: $TALOSCONFIG, or ~/.talos/config)",
        HelpName = "file",
        CompletionSources = { FileCompletions.Source("config", ".yaml") },
    };

    private readonly Option<string?> _context = new("--context")
    {
        Description = "talosconfig context (default: the current one)",
        HelpName = "name",
    };

    public IEnumerable<Option> All => [_file, _context];

    /// <param name="nodes">As typed; empty for those of the context.</param>
    /// <exception cref="BadInputException">There is no talosconfig, or it cannot be used.</exception>
    public TalosconfigNodes Open(CommandContext context, IReadOnlyList<string> nodes)
    {
        var asked = context.Get(_file);
        var path = asked is null ? TalosconfigNodes.FindDefaultPath(context) : context.FullPath(asked);
        if (File.Exists(path))
        {
            return TalosconfigNodes.Open(context, path, context.Get(_context), nodes);
        }

        var named = asked ?? context.Environment.Variable("TALOSCONFIG");
        if (string.IsNullOrEmpty(named))
        {
            throw TextFiles.Bad(_file.Name, "no talosconfig was found", "a file with access to the cluster, such as ~/.talos/config");
        }

        throw TextFiles.Bad(named, "file not found", "a talosconfig", asked is null ? "TALOSCONFIG names this file" : null);
    }

    /// <summary>Returns null when the command shall use a spec: neither option is given, and there is a spec or no talosconfig.</summary>
    /// <inheritdoc cref="Open"/>
    public TalosconfigNodes? OpenInsteadOfSpec(CommandContext context, IReadOnlyList<string> nodes)
    {
        if (context.Settings.File is not null)
        {
            ThrowIfGiven(context, "cannot be combined with --file: with a spec, Slipway creates its own client certificate");
            return null;
        }

        var hasSpec = LoadedSpec.Exists(context);
        return FindGiven(context, All) is not null || (!hasSpec && TalosconfigNodes.FindDefaultPath(context) is not null)
            ? Open(context, nodes)
            : null;
    }

    /// <param name="others">Further options that have no use here.</param>
    public void ThrowIfGiven(CommandContext context, string reason, params IEnumerable<Option> others)
    {
        if (FindGiven(context, [.. All, .. others]) is { } given)
        {
            throw TextFiles.Bad(given.Name, reason, null, $"leave out {given.Name}");
        }
    }

    private static Option? FindGiven(CommandContext context, IEnumerable<Option> options) =>
        options.FirstOrDefault(option => context.Parsed.GetResult(option) is { Implicit: false });
}
