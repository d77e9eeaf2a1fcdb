using Slipway.Cli.Commands;
using Slipway.Core.Preparing;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints findings one per line as file:line:column, which editors can jump to.</summary>
internal static class DiagnosticsView
{
    /// <summary>The maximum number of findings printed, so that the first ones stay on the screen.</summary>
    private const int Max = 50;

    /// <summary>Downgrades errors to warnings, for a command that works despite them.</summary>
    public static IReadOnlyList<Diagnostic> AsWarnings(IEnumerable<Diagnostic> findings) =>
        [.. findings.Select(finding => finding.AsWarning())];

    /// <summary>
    /// Prints the findings about the spec and its files. Every command prints the errors that it tolerates. Warnings appear only where the
    /// operator reviews the spec or a plan, and then follow the plan.
    /// </summary>
    public static void WriteRelevant(CommandContext context, IEnumerable<Diagnostic> findings)
    {
        var command = context.Parsed.CommandResult.Command as SlipwayCommand;
        context.Output.Warnings.Add(AsWarnings(findings).Where(IsShown));

        bool IsShown(Diagnostic finding) =>
            command is { GivesAdvice: true } || (!finding.IsAdvice && (finding.IsToleratedError || command is { ShowsPlan: true }));
    }

    /// <summary>Prints the findings if they are only warnings.</summary>
    /// <exception cref="BadInputException">A finding is an error. The exception contains all findings.</exception>
    public static void WriteOrThrow(CliOutput output, IReadOnlyList<Diagnostic> findings)
    {
        SpecFolder.ThrowIfErrors(findings);
        Write(output, findings);
    }

    /// <param name="complete">Command or option that prints all findings.</param>
    public static void Write(CliOutput output, IReadOnlyCollection<Diagnostic> findings, string complete = "-o json")
    {
        // Errors first, but only when some findings are omitted; otherwise keep the order of the files.
        foreach (
            var finding in findings.Count > Max
                ? findings.OrderBy(finding => finding.Severity == Severity.Error ? 0 : 1).Take(Max)
                : findings
        )
        {
            output.Message("", finding.Severity == Severity.Error ? "red" : "yellow", finding.ToString());
        }

        if (findings.Count > Max)
        {
            output.Note($"and {findings.Count - Max} more; {complete} prints all");
        }
    }
}
