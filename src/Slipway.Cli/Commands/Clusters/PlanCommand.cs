using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Running;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class PlanCommand()
    : ReadOnlyCommand(
        "plan",
        "Show the changes that 'slipway up' would make, and which need a reboot. Changes nothing",
        "exit with code 7 if 'slipway up' would refuse the plan, 5 if something could not be checked, 2 if the "
            + "cluster differs from the spec, and 0 otherwise",
        new NodesOption("show only what 'slipway up --node' would change on these nodes (default: the whole cluster)"),
        new IdentityOption()
    )
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway plan -f cluster.yaml", "show all changes, node by node"),
        new("slipway plan -f cluster.yaml --detailed-exitcode -o json", "detect drift in a pipeline"),
    ];

    public override bool GivesAdvice => true;

    internal override bool ShowsPlan => true;

    protected override async Task<int> ReportAsync(
        CommandContext context,
        RunContext run,
        ClusterStatus seen,
        CancellationToken cancellationToken
    )
    {
        var preview = await UpPreview.CreateAsync(run, seen.Pending, cancellationToken);
        PrintResult(context, seen with { Pending = preview.Plan });
        context.Output.Warnings.PrintFindings();
        if (preview.IsRefused && context.Settings.Format == OutputFormat.Table)
        {
            context.Output.Warn("'slipway up' would be refused: the reason is in the warnings above");
        }

        return WantsDetailedExitCode(context) ? GetDetailedExitCode(preview) : ExitCodes.Ok;
    }

    private static int GetDetailedExitCode(UpPreview preview)
    {
        var endsUnsafe = preview.Ending is { } error && ExitCodes.For(error.Reason) == ExitCodes.Unsafe;
        if (preview.IsRefused || endsUnsafe)
        {
            return ExitCodes.Unsafe;
        }

        if (preview.Plan.Unknown.Count > 0)
        {
            return ExitCodes.Unreachable;
        }

        return preview.Plan is { ChangesCluster: false, Leftovers: [], Edits: [] } ? ExitCodes.Ok : ExitCodes.ChangesPending;
    }

    private void PrintResult(CommandContext context, ClusterStatus seen)
    {
        var unchanged =
            IsLimited(context) && seen.Pending is { Unknown.Count: 0, Problems.Count: 0, Edits.Count: 0 }
                ? "Nothing to change on these nodes."
                : null;
        var verdict = seen.Judge();

        // Hide node problems that the health summary already explains. Keep problems that also appear in a warning: PlanView does not print
        // them twice, but would call the cluster healthy without them.
        var problems = seen.Pending.Problems.Where(problem =>
            FindingsView.IsInWarning(seen.Pending, problem) || !verdict.ExplainsNode(problem.Node)
        );
        var shown = seen.Pending with { Problems = [.. problems] };
        context.Output.Write("Plan", seen.Pending, console => PlanView.Write(console, shown, context.Settings.Verbose, unchanged));
    }
}
