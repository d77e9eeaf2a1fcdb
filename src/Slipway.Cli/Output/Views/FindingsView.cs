using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>
/// Prints the findings of a plan that are not changes: warnings, unknown state, objects no longer in the spec, manual edits and problems.
/// </summary>
internal static class FindingsView
{
    public static void Write(IAnsiConsole console, Plan plan)
    {
        WriteWarnings(console, plan, except: []);
        WriteAll(console, "unknown", plan.Unknown.Where(part => !HasReasonInWarning(plan, part)));
        WriteAll(console, "leftover", plan.Leftovers);
        WriteEdits(console, plan.Edits);
        WriteAll(console, "problem", plan.Problems.Where(problem => !IsInWarning(plan, problem)));
    }

    /// <summary>True for an etcd problem that one of the plan's warnings already reports together with its fix.</summary>
    public static bool IsInWarning(Plan plan, UnmetVerification problem) =>
        problem.Phase == PhaseIds.Etcd
        && plan.ConditionWarnings.Any(warning => warning.Text.Contains(problem.Found, StringComparison.Ordinal));

    /// <summary>Summary of a plan without changes to the cluster. Unknown state is never reported as healthy.</summary>
    public static string Verdict(Plan plan) =>
        plan.SawNoNode ? "No node could be checked, so the changes are unknown."
        : plan.Unknown.Count > 0 ? "No changes found, but some parts could not be checked."
        : plan.Problems.Count > 0 ? "No changes, but there are problems; run 'slipway doctor' for details and fixes."
        : plan.Edits.Count > 0 ? "No changes. Manual edits of Cilium's objects are not undone."
        : plan.Leftovers.Count > 0 ? "No changes. Leftovers that are not in the spec are not removed."
        : "No changes. The cluster matches the spec.";

    /// <summary>Prints the notice about an outdated spec. Call this first, because an outdated spec may explain all other output.</summary>
    public static void WriteSpecNotice(IAnsiConsole console, Plan plan)
    {
        if (plan.SpecNotice is { } notice)
        {
            WriteAll(console, "warning", [notice]);
        }
    }

    public static void WriteWarnings(IAnsiConsole console, Plan plan, IEnumerable<string> except) =>
        WriteAll(console, "warning", plan.Warnings.Except(except).Where(warning => warning != plan.SpecNotice));

    public static void WriteEdits(IAnsiConsole console, IReadOnlyList<ConfigChange> edits)
    {
        if (edits.Count > 0)
        {
            WriteAll(console, "edited", ["Cilium's objects were changed outside Helm:"]);
            ChangesView.Write(console, edits, indent: "  ");
            console.Markup("  ");
            console.EndLine(2, ReleaseDrift.Remedy);
        }
    }

    /// <summary>True if a warning about the same node includes the whole reason why the node could not be observed.</summary>
    private static bool HasReasonInWarning(Plan plan, UnknownPart part) =>
        plan.ConditionWarnings.Any(warning => warning.Node == part.Target && warning.Text.Contains(part.Reason, StringComparison.Ordinal));

    private static void WriteAll<T>(IAnsiConsole console, string label, IEnumerable<T> findings)
    {
        foreach (var finding in findings)
        {
            console.MarkupInterpolated($"[yellow]{label}:[/] ");
            console.EndLine(label.Length + 2, $"{finding}");
        }
    }
}
