using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpModeCommand : OperationCommand
{
    private readonly Argument<FilterMode> _mode = Choice.Argument<FilterMode>(
        "mode",
        "observe: only count the packets that would be dropped; guard: drop them during a flood; enforce: always drop them; off: pass all "
            + "packets and detach the XDP program"
    );

    private readonly NodesOption _nodes = NodesOption.ForFinding();

    private readonly TalosconfigOptions _talosconfig = new("for the modes observe and off: use this talosconfig instead of a spec");

    public XdpModeCommand()
        : base(
            "mode",
            "Change the XDP filter's mode. Shows a plan and asks for approval, then updates the spec and applies "
                + "only the XDP filter's settings"
        )
    {
        Arguments.Add(_mode);
        AddOptions([_nodes, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp mode guard -f cluster.yaml", "drop packets during floods"),
        new(
            "slipway xdp mode observe -f cluster.yaml --yes",
            "stop dropping packets immediately; also works while 'slipway up' is running"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var mode = context.Get(_mode);
        var isEmergency = mode is FilterMode.Observe or FilterMode.Off;
        if (isEmergency && _talosconfig.ReplacesSpec(context))
        {
            await using var described = await _talosconfig.OpenWholeAsync(context, _nodes, cancellationToken);
            return await SwitchAsync(
                context,
                mode,
                await PrepareAsync(context, mode, described, source: null, cancellationToken),
                [],
                cancellationToken
            );
        }

        _talosconfig.ThrowIfGiven(context, "works only without a spec, and only with the modes observe and off", _nodes);
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var source = ClusterSession.Source(context, input);
        if (isEmergency && await SwitchAtOnceAsync(context, mode, input, source, cancellationToken) is { } code)
        {
            return code;
        }

        await using var session = ClusterSession.Open(context, input with { Text = FilterModeOperation.Edit(source, mode).After });
        await RunAsync(context, session, FilterModeOperation.Create(source, mode), cancellationToken);
        return ExitCodes.Ok;
    }

    /// <returns>
    /// The exit code, or null to fall back to a normal run, which happens if no node can have a filter and the spec has no errors.
    /// </returns>
    private async Task<int?> SwitchAtOnceAsync(
        CommandContext context,
        FilterMode mode,
        SpecInput input,
        SpecSource source,
        CancellationToken cancellationToken
    )
    {
        List<Diagnostic> unread = [];
        await using var session = ClusterSession.OpenInEmergency(context, input, unread, out var isWhole);
        var change = await PrepareAsync(context, mode, session, source, cancellationToken);
        return change.MayHaveFilters || !isWhole ? await SwitchAsync(context, mode, change, unread, cancellationToken) : null;
    }

    private static Task<ObserveSwitch> PrepareAsync(
        CommandContext context,
        FilterMode mode,
        ClusterSession session,
        SpecSource? source,
        CancellationToken cancellationToken
    ) =>
        mode == FilterMode.Off
            ? ObserveSwitch.PrepareOffAsync(session.Operations(context), source, cancellationToken)
            : ObserveSwitch.PrepareAsync(session.Operations(context), source, cancellationToken);

    /// <param name="unread">The errors of the nodes that could not be read from the spec.</param>
    private async Task<int> SwitchAsync(
        CommandContext context,
        FilterMode mode,
        ObserveSwitch change,
        List<Diagnostic> unread,
        CancellationToken cancellationToken
    )
    {
        if (IsDryRun(context))
        {
            Print(context, change.Proposal);
            return ExitCodes.Ok;
        }

        var (filters, report) = await change.SwitchAsync(cancellationToken);
        filters = filters with { Problems = [.. filters.Problems, .. unread.Select(error => $"a node was skipped: {error}")] };
        // Mode 'off' prints a RunReport document and 'observe' prints an XdpMode document. Scripts depend on both kinds.
        if (mode == FilterMode.Off)
        {
            context.Output.Write("RunReport", report with { Warnings = filters.Problems }, WriteTable);
        }
        else
        {
            context.Output.Write("XdpMode", filters, WriteTable);
        }

        return filters.Problems.Count == 0 ? ExitCodes.Ok : ExitCodes.Failure;

        void WriteTable(IAnsiConsole console) => Write(console, change.ModeName, filters);
    }

    private static void Write(IAnsiConsole console, string mode, ObservingFilters filters)
    {
        console.WriteLine(
            filters.Nodes.Count > 0 ? $"mode {mode} sent to: {string.Join(", ", filters.Nodes)}; each agent there reports its new settings"
            : filters.Problems.Count > 0 ? "no node reports a new mode"
            : "no changes needed"
        );
        foreach (var problem in filters.Problems)
        {
            console.WriteLine($"failed: {problem}");
        }
    }
}
