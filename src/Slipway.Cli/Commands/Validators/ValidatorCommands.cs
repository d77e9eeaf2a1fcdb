using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Operating;
using Slipway.Core.Preparing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Validators;

internal sealed class ValidatorStatusCommand : SlipwayCommand
{
    private readonly NodeChoice _nodes;

    public ValidatorStatusCommand()
        : base(
            "status",
            "Show each validator's pod, health, identity, role, free disk space and next leader slot. Exits with code 1 if a validator is "
                + "stopped, starting, behind or delinquent. Also exits with code 1 if two nodes use the same identity, or if no node has a "
                + "validator's identity. Otherwise exits with code 5 if a validator does not respond"
        ) => _nodes = NodeChoice.Reading(this).OrValidators();

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway validator status", "show all validators"), new("slipway validator status worker1 -o json", "print JSON for a script")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        List<Diagnostic> unread = [];
        await using var session = await ClusterSession.OpenForRescueAsync(context, unread, cancellationToken);
        var reports = await ValidatorSurvey.AskAsync(session.ReadOnlyContext(), _nodes.Select(context, session), cancellationToken);
        context.Output.Write("ValidatorStatus", new Statuses(session.Spec.Name, reports), console =>
            ValidatorsView.Write(console, reports)
        );
        return reports.Any(report => report.IsFailing) ? ExitCodes.Failure
            : unread.Count > 0 || reports.Any(report => report.State == ValidatorState.Silent) ? ExitCodes.Unreachable
            : ExitCodes.Ok;
    }

    internal sealed record Statuses(string Cluster, IReadOnlyList<ValidatorReport> Validators);
}

internal sealed class ValidatorRestartCommand : OperationCommand
{
    private readonly NodeChoice _nodes;

    private readonly RestartWindowFlags _restartWindow = new();

    private readonly WindowFlag _windows = new();

    public ValidatorRestartCommand()
        : base(
            "restart",
            "Restart validators one at a time. Waits for a gap in each validator's leader schedule, and afterwards until it has caught up"
        )
    {
        _nodes = NodeChoice.Disturbing(this).OrValidators();
        AddOptions([.. _restartWindow.All, _windows.Option]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator restart worker1", "restart the validator on one node"),
        new("slipway validator restart --all --min-idle-time 20m --yes", "wait for a longer gap, for validators that start slowly"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        List<Diagnostic> unread = [];
        await using var session = await ClusterSession.OpenForRescueAsync(context, unread, cancellationToken);
        // A restart needs the complete spec, including every spare and maintenance window.
        SpecFolder.ThrowIfErrors(unread);
        var drain = session.Options.Drain with { RestartWindow = _restartWindow.Read(context) };
        session.Options = _windows.Into(session.Options with { Drain = drain }, context);
        var nodes = _nodes.Select(context, session);
        await RunAsync(
            context,
            session,
            ValidatorRestart.Create(nodes, mustHave: nodes.Count < session.Spec.Nodes.Count),
            cancellationToken
        );
        return ExitCodes.Ok;
    }
}
