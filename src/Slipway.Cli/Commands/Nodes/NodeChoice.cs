using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>
/// The target nodes of a command, given as arguments or with <c>--node</c>. A disruptive command never defaults to all nodes.
/// </summary>
internal sealed class NodeChoice
{
    private const string Named = "names or addresses of nodes";

    private const string NamedOrAll = $"{Named} (default: all)";

    private readonly Argument _nodes;

    private readonly NodesOption _option = new("alternative to the <node> argument");

    private readonly Option<bool> _all = new("--all") { Description = "all nodes of the spec" };

    private readonly bool _mustName;

    private bool _acceptsValidators;

    private bool _acceptsService;

    private NodeChoice(Command command, string description, bool mustName, bool hasAll, bool isOne = false)
    {
        _mustName = mustName;
        _nodes = isOne
            ? new Argument<string?>("node") { Description = description, Arity = ArgumentArity.ZeroOrOne }
            : new Argument<string[]>("node") { Description = description, Arity = ArgumentArity.ZeroOrMore };
        command.Arguments.Add(_nodes);
        command.Options.Add(_option);
        if (hasAll)
        {
            command.Options.Add(_all);
        }
    }

    /// <summary>Creates the node selection for a read-only command, which defaults to all nodes.</summary>
    public static NodeChoice Reading(Command command) => new(command, NamedOrAll, mustName: false, hasAll: false);

    /// <summary>Creates the node selection for a disruptive command, which requires names or <c>--all</c>.</summary>
    public static NodeChoice Disturbing(Command command) => new(command, Named, mustName: true, hasAll: true);

    /// <summary>Creates the node selection for a command that is read-only or disruptive, depending on its arguments.</summary>
    public static NodeChoice Either(Command command) => new(command, NamedOrAll, mustName: false, hasAll: true);

    /// <summary>
    /// Creates the node selection for a command that wipes nodes and therefore has no <c>--all</c>. Read the result with
    /// <see cref="SelectNames"/>.
    /// </summary>
    public static NodeChoice Some(Command command, string description) => new(command, description, mustName: true, hasAll: false);

    /// <summary>Creates the node selection for a command that wipes one node. Read the result with <see cref="SelectName"/>.</summary>
    public static NodeChoice One(Command command, string description) =>
        new(command, description, mustName: true, hasAll: false, isOne: true);

    /// <summary>Also accepts the name of a validator, which selects its nodes.</summary>
    public NodeChoice OrValidators()
    {
        _acceptsValidators = true;
        _all.Description = "all validators";
        _nodes.Description = _nodes.Description?.Replace(Named, $"names of validators, or {Named}", StringComparison.Ordinal);
        return this;
    }

    /// <summary>Accepts <see cref="ServiceWords"/> before the nodes.</summary>
    public NodeChoice AfterService()
    {
        _acceptsService = true;
        return this;
    }

    public string[] ListArguments(CommandContext context) =>
        [.. (context.Parsed.GetResult(_nodes)?.Tokens ?? []).Select(token => token.Value)];

    /// <exception cref="BadInputException">No node is named, or a named node is not in the spec.</exception>
    public IReadOnlyList<NodeSpec> Select(CommandContext context, ClusterSession session, bool mustName = false) =>
        Select(context, session.Spec, mustName);

    private IReadOnlyList<NodeSpec> Select(CommandContext context, ClusterSpec spec, bool mustName)
    {
        var names = ReadNodes(context, spec);
        if (_mustName || mustName)
        {
            RequireNamesOrAll(hasNames: names.Length > 0, hasAll: context.Get(_all));
        }

        return ChosenNodes.Select(spec, spec.Nodes, names, "node");
    }

    private static void RequireNamesOrAll(bool hasNames, bool hasAll)
    {
        if (hasNames && hasAll)
        {
            throw TextFiles.Bad("node", "specify nodes or --all, not both", $"{Named}, or --all");
        }

        if (!hasNames && !hasAll)
        {
            throw TextFiles.Bad("node", "no node is named", $"{Named}, or --all");
        }
    }

    /// <inheritdoc cref="ChosenNodes.ToNames"/>
    public IReadOnlyList<string> SelectNames(CommandContext context, ClusterSpec spec) =>
        ReadNodes(context, spec) is [_, ..] names
            ? ChosenNodes.ToNames(spec, names, "node")
            : throw TextFiles.Bad("node", "no node is named", Named);

    /// <inheritdoc cref="ChosenNodes.ToName"/>
    public string SelectName(CommandContext context, ClusterSpec spec) =>
        _acceptsValidators ? ValidatorNames.ToNode(spec, ReadWords(context), "node") : ChosenNodes.ToName(spec, ReadWords(context), "node");

    /// <summary>For commands that need only the Talos API: opens the nodes of the spec, or those of a talosconfig.</summary>
    /// <param name="mayShowConfigs">
    /// False if no response can quote a machine config. This skips rendering the configs for redaction.
    /// </param>
    public async Task<OpenedNodes> OpenAsync(
        CommandContext context,
        TalosconfigOptions talosconfig,
        CancellationToken cancellationToken,
        bool mayShowConfigs = true
    )
    {
        if (talosconfig.OpenInsteadOfSpec(context, ReadWords(context)) is { } known)
        {
            context.Output.Note($"no spec: using {known.Path}, context {known.Context}");
            return new OpenedNodes(known.Fleet, known.Nodes, known);
        }

        var input = await SpecInput.ReadAsync(context, cancellationToken);
        if (!mayShowConfigs && ClusterSession.OpenFleet(context, input) is var (spec, fleet))
        {
            // The fleet connects lazily, so there is nothing to dispose if the selection throws.
            return new OpenedNodes(fleet, Select(context, spec, mustName: false), fleet);
        }

        var session = ClusterSession.Open(context, input);
        try
        {
            return new OpenedNodes(session.Fleet, Select(context, session), session);
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    private string[] ReadNodes(CommandContext context, ClusterSpec spec) =>
        _acceptsValidators ? ValidatorNames.ToNodes(spec, ReadWords(context), "node") : ReadWords(context, spec.Nodes);

    /// <summary>Returns the names and addresses as they were typed.</summary>
    public string[] ReadWords(CommandContext context, params IEnumerable<NodeSpec> known)
    {
        var arguments = ListArguments(context);
        var serviceWords = _acceptsService ? ServiceWords.Read(arguments, known).Count : 0;
        return [.. arguments.Skip(serviceWords), .. context.Get(_option) ?? []];
    }
}

/// <param name="Owner">The object that owns the fleet and closes it when disposed.</param>
internal sealed record OpenedNodes(ITalosFleet Fleet, IReadOnlyList<NodeSpec> Nodes, IAsyncDisposable Owner) : IAsyncDisposable
{
    public ValueTask DisposeAsync() => Owner.DisposeAsync();
}
