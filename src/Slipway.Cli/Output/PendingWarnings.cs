using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Output;

/// <summary>
/// Defers warnings until it is known whether they fail the command, so that nothing is printed as both a warning and an error. A finding in
/// the spec is a warning for most commands, but an error for a plan that changes the affected part.
/// </summary>
internal sealed class PendingWarnings(CliOutput output)
{
    private const string ListAllCommand = "'slipway validate -o json'";

    private List<Diagnostic> _findings = [];
    private List<PlanWarning> _held = [];
    private string? _remark;

    /// <summary>
    /// True to defer the spec's findings. False prints them immediately, for commands that show no plan and may run for a long time.
    /// </summary>
    public bool DefersFindings { get; set; }

    /// <summary>Adds warnings about the spec and its files.</summary>
    public void Add(IEnumerable<Diagnostic> findings)
    {
        // A command may open the spec twice.
        var added = findings.Where(finding => !_findings.Contains(finding)).ToList();
        _findings.AddRange(added);
        PrintUnlessDeferred();
    }

    /// <summary>Adds a closing warning, printed after the findings, which says that the command works despite them.</summary>
    public void AddRemark(string remark)
    {
        _remark = remark;
        PrintUnlessDeferred();
    }

    /// <summary>Defers the plan's warnings that <paramref name="refusal"/> repeats, so that they are not printed twice.</summary>
    /// <param name="refusal">The error that the command is expected to fail with; null if there is none.</param>
    /// <returns>The plan without the deferred warnings.</returns>
    public Plan HoldRepeated(Plan plan, SlipwayException? refusal)
    {
        var error = GetPrintedText(refusal?.Message, refusal?.Hint);
        var held = plan
            .Warnings.Select(text => plan.ConditionWarnings.FirstOrDefault(warning => warning.Text == text) ?? new PlanWarning(text))
            .Where(warning => RepeatsWarning(error, warning))
            .ToList();
        _held = [.. _held.UnionBy(held, warning => warning.Text)];
        return plan with { Warnings = [.. plan.Warnings.Where(text => !held.Exists(warning => warning.Text == text))] };
    }

    /// <summary>Defers warnings about skipped nodes, except for nodes that already have a deferred warning.</summary>
    public void HoldSkipWarnings(IReadOnlyList<PlanWarning> warnings)
    {
        var added = warnings.Where(warning => !_held.Exists(held => held.Node == warning.Node)).ToList();
        _held.AddRange(added);
    }

    /// <summary>Prints the findings, except those that <paramref name="refusal"/> repeats. Those stay pending.</summary>
    /// <param name="refusal">The error that the command is expected to fail with; null if there is none.</param>
    public void PrintFindings(SlipwayException? refusal = null)
    {
        var error = GetPrintedText(refusal?.Message, refusal?.Hint);
        var due = _findings.FindAll(finding => !RepeatsFinding(error, finding));
        var remark = _remark;
        _findings = _findings.FindAll(finding => RepeatsFinding(error, finding));
        _remark = null;
        DiagnosticsView.Write(output, due, ListAllCommand);
        if (remark is not null)
        {
            output.Warn(remark);
        }
    }

    /// <summary>Prints all pending warnings that the error of a failed command does not repeat, and drops the others.</summary>
    public void PrintBeforeError(string message, string? hint, IReadOnlyList<Diagnostic> errors)
    {
        var error = GetPrintedText(message, hint);
        var mentioned = _findings.FindAll(finding => finding.Line > 0 && RepeatsFinding(error, finding));
        var dropped = _findings.RemoveAll(finding => RepeatsFinding(error, finding) || errors.Any(other => IsSameFault(other, finding)));
        if (dropped > 0)
        {
            _remark = null;
        }

        PrintFindings();

        // Print only the locations of these findings, because the error describes them but does not say where they are.
        foreach (var finding in mentioned)
        {
            var key = finding.Path.Length > 0 ? $"{finding.Path}: " : "";
            output.Message($"{finding.File}:{finding.Line}:{finding.Column}: {key}see the error below");
        }

        // Drop only the deferred warnings that this error repeats, because the run may have failed for another reason than the expected
        // one.
        _held.RemoveAll(warning => RepeatsWarning(error, warning));
        PrintHeld();
    }

    /// <summary>Prints everything that is still pending, because the command ends without an error that could repeat it.</summary>
    public void PrintRemaining()
    {
        PrintFindings();
        PrintHeld();
    }

    private void PrintHeld()
    {
        _held.ForEach(warning => output.Warn(warning.Text));
        _held = [];
    }

    private void PrintUnlessDeferred()
    {
        if (!DefersFindings)
        {
            PrintFindings();
        }
    }

    /// <summary>Returns an error's text as it is printed, which truncates very long text.</summary>
    private static string GetPrintedText(string? message, string? hint) =>
        ConsoleLines.Flatten(message ?? "") + "\n" + ConsoleLines.Flatten(hint ?? "");

    private static bool RepeatsWarning(string error, PlanWarning warning) =>
        RepeatsRefusal(error, warning.Text) || (Has(error, warning.Node) && Has(error, warning.Fix));

    /// <summary>
    /// Whether the error contains every clause of the warning. A partial match is not enough, because an error may include only some of the
    /// hints.
    /// </summary>
    private static bool RepeatsRefusal(string error, string warning) =>
        warning.StartsWith(PlanWarning.RefusalPrefix, StringComparison.Ordinal)
        && warning[PlanWarning.RefusalPrefix.Length..].Split("; ").All(clause => Has(error, clause));

    /// <summary>Whether the error contains the finding's message, or its key and fix if the error uses different wording.</summary>
    private static bool RepeatsFinding(string error, Diagnostic finding) =>
        Has(error, finding.Message) || (Has(error, finding.Path) && Has(error, finding.Hint));

    private static bool IsSameFault(Diagnostic error, Diagnostic finding)
    {
        if (error.File != finding.File)
        {
            return false;
        }

        // An error about a whole file has no key path to compare, so match it with the finding by its text.
        return error.Path.Length > 0
            ? error.Path == finding.Path && error.Message == finding.Message
            : RepeatsFinding(error.ToString(), finding);
    }

    private static bool Has(string text, string? part) => !string.IsNullOrEmpty(part) && text.Contains(part, StringComparison.Ordinal);
}
