using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>
/// Prints a proposal in the same order for a prompt, for --yes and for a dry run. All warnings follow the changes, because a long plan
/// would scroll them off the screen.
/// </summary>
internal static class ProposalView
{
    /// <summary>Prints the proposal on standard error, because the result of the command is the report of the run.</summary>
    /// <param name="error">The error that the command is expected to fail with. Warnings that it repeats are held back.</param>
    public static void WriteBeforeRun(CliOutput output, Proposal proposal, SlipwayException? error)
    {
        WriteNotes(output, proposal);
        WritePlan(output, output.Notes, proposal, error);
    }

    /// <summary>Prints the plan as the result of the command.</summary>
    /// <param name="error">The error that the command fails with. Warnings that it repeats are held back.</param>
    public static void WriteDryRun(CliOutput output, Proposal proposal, SlipwayException? error)
    {
        WriteNotes(output, proposal);
        output.Write("Plan", proposal.Plan, console => WritePlan(output, console, proposal, error));
        if (output.Settings.Format != OutputFormat.Table)
        {
            // The JSON or YAML document has only the plan's own warnings, so print the others on standard error.
            WriteWarnings(output, proposal, error);
        }
    }

    private static void WriteNotes(CliOutput output, Proposal proposal)
    {
        foreach (var note in proposal.Notes)
        {
            output.Message(note);
        }
    }

    private static void WritePlan(CliOutput output, IAnsiConsole console, Proposal proposal, SlipwayException? error)
    {
        var plan = output.Warnings.HoldRepeated(proposal.Plan, error);
        PlanView.WriteChanges(console, plan, output.Settings.Verbose);

        // In a dry run the changes are on standard output, and must appear before the warnings on standard error.
        output.Stream.Flush();
        WriteWarnings(output, proposal, error);
        PlanView.WriteEnd(console, plan, proposal.Unchanged);
    }

    private static void WriteWarnings(CliOutput output, Proposal proposal, SlipwayException? error)
    {
        output.Warnings.PrintFindings(error);
        foreach (var warning in proposal.Warnings)
        {
            output.Warn(warning);
        }
    }
}
