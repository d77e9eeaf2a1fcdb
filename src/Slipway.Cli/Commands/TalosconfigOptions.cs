using System.CommandLine;
using Slipway.Cli.Commands.Importing;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Importing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;

namespace Slipway.Cli.Commands;

/// <summary>
/// The <c>--talosconfig</c> and <c>--context</c> options. A command either uses or rejects them, because ignoring them would target the
/// wrong cluster.
/// </summary>
/// <param name="purpose">The first part of the help text for <c>--talosconfig</c>.</param>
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

    /// <summary>Creates the options of a command that reads the cluster with <see cref="OpenSessionAsync"/>.</summary>
    public static TalosconfigOptions ForReading() => new("read the cluster with this talosconfig instead of a spec");

    public bool AreGiven(CommandContext context) => FindGiven(context, All) is not null;

    /// <summary>Opens the spec or, if there is none, a session that describes the talosconfig's running cluster.</summary>
    /// <param name="nodes">The names and addresses that the command selects.</param>
    /// <param name="openSpec">Opens the spec; defaults to <see cref="ClusterSession.OpenAsync"/>.</param>
    public async Task<ClusterSession> OpenSessionAsync(
        CommandContext context,
        IReadOnlyList<string>? nodes,
        CancellationToken cancellationToken,
        Func<CommandContext, CancellationToken, Task<ClusterSession>>? openSpec = null
    )
    {
        // Addresses are contacted directly, because Kubernetes may not list them. Names are looked up in the result.
        var addresses = AddressLists.Split("--node", [.. nodes ?? []]).Where(text => IpText.TryParse(text.Trim('[', ']'), out _));
        if (OpenInsteadOfSpec(context, [.. addresses]) is not { } known)
        {
            return await (openSpec ?? ClusterSession.OpenAsync)(context, cancellationToken);
        }

        try
        {
            context.Output.Note($"no spec: using {known.Path}, context {known.Context}");
            var cluster = await new LiveClusterReader(context, known).ReadAsync(cancellationToken);
            var session = ClusterSession.Describe(context, known, cluster);
            var replacesNetworking = LiveCilium.ReplacesTalosNetworking(cluster.Cluster);
            context.Output.Commands.WithoutSpec = new SpeclessCommands(ListWords(context), session.Spec.Nodes, replacesNetworking);
            context.Output.Commands.Talosconfig = context.Get(_file) is null ? null : known.Path;
            return session;
        }
        catch
        {
            await known.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Like <see cref="OpenSessionAsync"/>, for a command that always covers all nodes. Here --node only gives the addresses to connect to.
    /// </summary>
    public async Task<ClusterSession> OpenWholeAsync(
        CommandContext context,
        NodesOption nodes,
        CancellationToken cancellationToken,
        Func<CommandContext, CancellationToken, Task<ClusterSession>>? openSpec = null
    )
    {
        if (context.Get(nodes) is [_, ..] && !AreGiven(context) && LoadedSpec.Exists(context))
        {
            throw TextFiles.Bad(
                nodes.Name,
                "only finds a cluster that has no spec; this command covers all nodes",
                null,
                "leave out --node"
            );
        }

        return await OpenSessionAsync(context, context.Get(nodes), cancellationToken, openSpec);
    }

    /// <summary>Lists the options that were given, as words for another command line.</summary>
    public IReadOnlyList<string> ListWords(CommandContext context) =>
        [
            .. from option in new[] { _file, _context }
            where context.Get(option) is not null
            from word in new[] { option.Name, ShellText.Quote(context.Get(option)!) }
            select word,
        ];

    /// <param name="nodes">The nodes as typed; empty for the context's nodes.</param>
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

    /// <summary>
    /// Opens the talosconfig, or returns null if the command should use a spec: neither option is given, and there is a spec or no
    /// talosconfig.
    /// </summary>
    /// <inheritdoc cref="Open"/>
    public TalosconfigNodes? OpenInsteadOfSpec(CommandContext context, IReadOnlyList<string> nodes)
    {
        if (context.Settings.File is not null)
        {
            ThrowIfGiven(context, "cannot be combined with --file: with a spec, Slipway creates its own client certificate");
            return null;
        }

        return ReplacesSpec(context) ? Open(context, nodes) : null;
    }

    /// <summary>True if an option selects a talosconfig, or if there is a talosconfig and no spec.</summary>
    public bool ReplacesSpec(CommandContext context) =>
        AreGiven(context)
        || (context.Settings.File is null && !LoadedSpec.Exists(context) && TalosconfigNodes.FindDefaultPath(context) is not null);

    /// <param name="others">Additional options to reject.</param>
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
