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
            "Show pod, health, identity, role, free disk space and next leader slot of validators. Exits with 1 when one is stopped, "
                + "behind or delinquent, an identity runs twice or a pair has no holder, else with 5 when one does not answer"
        ) => _nodes = NodeChoice.Reading(this).OrValidators();

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway validator status", "all validators"), new("slipway validator status worker1 -o json", "for a script")];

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
        : base("restart", "Restart validators one at a time, each in a gap of its leader schedule, and wait until it has caught up")
    {
        _nodes = NodeChoice.Disturbing(this).OrValidators();
        AddOptions([.. _restartWindow.All, _windows.Option]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator restart worker1", "after you applied a manifest with a new image"),
        new("slipway validator restart --all --min-idle-time 20m --yes", "for validators that take long to start"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        List<Diagnostic> unread = [];
        await using var session = await ClusterSession.OpenForRescueAsync(context, unread, cancellationToken);
        // A restart must know every spare and every maintenance window.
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
