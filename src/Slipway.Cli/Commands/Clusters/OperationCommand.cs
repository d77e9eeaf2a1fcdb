using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>Base of the commands that run an operation and print its report, or only its plan.</summary>
internal abstract class OperationCommand : SlipwayCommand
{
    private readonly Option<bool> _dryRun = CreateDryRunOption();

    protected OperationCommand(string name, string description)
        : base(name, description) => AddOptions(_dryRun);

    internal override bool ShowsPlan => true;

    /// <inheritdoc cref="OperationRunner.IsRescue"/>
    protected virtual bool IsRescue => false;

    /// <summary>True if standard output is reserved for a program that the operation runs.</summary>
    protected virtual bool PassesOutputOn => false;

    /// <returns>False after a dry run.</returns>
    protected async Task<bool> RunAsync(
        CommandContext context,
        ClusterSession session,
        Operation operation,
        CancellationToken cancellationToken
    )
    {
        TalosconfigWarnings.Print(context, session);
        var operations = session.Operations(context) with { IsRescue = IsRescue };
        if (IsDryRun(context))
        {
            Print(context, await operations.PlanAsync(operation, cancellationToken));
            return false;
        }

        var report = await operations.RunAsync(operation, cancellationToken);
        context.Output.Write("RunReport", report, console => ReportView.Write(PassesOutputOn ? context.Output.Notes : console, report));
        return true;
    }

    internal static Option<bool> CreateDryRunOption() => new("--dry-run") { Description = "show the plan and change nothing" };

    protected bool IsDryRun(CommandContext context) => context.Get(_dryRun);

    /// <summary>Prints the result of a dry run, and throws the error that the real run would fail with.</summary>
    internal static void Print(CommandContext context, Proposal proposal)
    {
        var error = proposal.Refusal ?? proposal.Ending;
        ProposalView.WriteDryRun(context.Output, proposal, error);
        if (error is not null)
        {
            throw error;
        }
    }
}
