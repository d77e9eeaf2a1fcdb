using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;
using Slipway.Core.Refusals.Effects;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>Base of the commands that take nodes out of a cluster: show the plan, ask for approval, and do it.</summary>
internal abstract class LeavingCommand : SlipwayCommand
{
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "show the plan and change nothing" };

    private readonly DrainFlags _drain = new();

    private readonly WindowFlag _windows = new();

    /// <summary>Only of commands for dead machines.</summary>
    protected Option<bool> SwitchedOff { get; } =
        new("--switched-off") { Description = "confirm that the old machine of a validator is switched off; needed with --yes" };

    protected LeavingCommand(string name, string description)
        : base(name, description)
    {
        AddOptions([_dryRun, .. _drain.All, _windows.Option]);
    }

    /// <param name="before">The cluster as its spec is now.</param>
    /// <param name="wanted">The spec afterwards.</param>
    protected async Task<int> RunAsync(
        CommandContext context,
        ClusterSession before,
        SpecInput wanted,
        LeavingRun leaving,
        CancellationToken cancellationToken
    )
    {
        TalosconfigWarnings.Print(context, before);
        using var held = context.Get(_dryRun) ? null : RunLock.Acquire(before.Folder);
        var drain = _drain.Read(context);
        leaving = leaving with { Departures = [.. leaving.Departures.Select(departure => departure with { SkipsDrain = drain.Skip })] };
        leaving = await leaving.FindValidatorsAsync(before.ReadOnlyContext(), cancellationToken);
        var plan = await PlanAsync(context, before, wanted, leaving, cancellationToken);
        var shown = leaving.Complete(plan.Plan);
        before.Options = _windows.Into(before.Options, context);
        var readOnly = before.ReadOnlyContext();
        var refusal = (plan.Refusal ?? FindUnconfirmed(context, plan)) is { } reason
            ? LeavingRun.Refuse(reason)
            : RefusedPlan.FindClosedWindow(readOnly, plan.Plan);
        if (context.Get(_dryRun))
        {
            context.Output.Write("Plan", shown, console => PlanView.Write(console, shown, context.Settings.Verbose, Unchanged));
            return refusal is null ? ExitCodes.Ok : throw refusal;
        }

        await Approval.RequireAsync(context, shown, refusal, cancellationToken, Unchanged);
        if (refusal is not null)
        {
            throw refusal;
        }

        // A machine that is wiped has another fingerprint afterwards. The spec is read again with that in mind.
        var resets = new ResetFile(before.Folder);
        resets.Begin(
            leaving
                .Departures.Select(departure => departure.Node)
                .Where(node => plan.Plan.Actions.Any(action => action.Phase == DeparturePlanner.ResetId && action.Target == node.Name))
        );
        await using var session = Open(context, wanted);
        session.Options = session.Options with { Drain = drain };
        var report = await UpCommand.RunAsync(
            context,
            session with
            {
                Desired = leaving.Limit(session.Desired, shown),
            },
            shown,
            approved: shown,
            new NoReporter(),
            cancellationToken,
            leaving.CreatePhases(session.Spec, before.Spec)
        );
        context.Output.Write("RunReport", report, console => ReportView.Write(console, report));
        return ExitCodes.Ok;
    }

    /// <summary>An operator who answers the prompt has read the plan; --yes does not prove that anyone checked the machine.</summary>
    private ChangeRefusal? FindUnconfirmed(CommandContext context, LeavingPlan plan) =>
        plan.MustBeOff.Count > 0 && context.Settings.Yes && !context.Get(_dryRun) && !context.Get(SwitchedOff)
            ? new ChangeRefusal(
                plan.MustBeOff,
                "nobody has confirmed that the old machine is switched off: its validator may still run",
                "a machine that is switched off",
                "no answer from it, which proves nothing",
                "switch it off, then add --switched-off"
            )
            : null;

    private const string Unchanged = "Nothing is left to do.";

    /// <exception cref="MachineConfig.Diagnostics.BadInputException">The spec has no node of that name.</exception>
    protected static NodeSpec Find(ClusterSpec spec, string name) =>
        spec.Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw TextFiles.Bad(
            "NAME",
            $"the spec has no node '{name}'",
            $"one of {string.Join(", ", spec.Nodes.Select(node => node.Name).Take(20))}"
        );

    private static async Task<LeavingPlan> PlanAsync(
        CommandContext context,
        ClusterSession before,
        SpecInput wanted,
        LeavingRun leaving,
        CancellationToken cancellationToken
    )
    {
        await using var session = Open(context, wanted);
        return await leaving.PlanAsync(session.ReadOnlyContext(), before.Desired, cancellationToken);
    }

    private static ClusterSession Open(CommandContext context, SpecInput input)
    {
        var session = context.Environment.Sessions(input);
        context.Output.Redactor.Register(session.Secrets);
        return session;
    }
}
