using System.Globalization;
using Slipway.Core.Validators;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints a table of validator health and a table of identities, followed by notes on any problems.</summary>
internal static class ValidatorsView
{
    /// <param name="isExplained">
    /// Returns whether the caller already prints an explanation of a validator's fault. If null, this method prints the faults.
    /// </param>
    public static void Write(
        IAnsiConsole console,
        IReadOnlyList<ValidatorReport> validators,
        Func<ValidatorReport, bool>? isExplained = null
    )
    {
        if (validators.Count == 0)
        {
            console.WriteLine("No validator found.");
            return;
        }

        console.Table(
            validators,
            new("VALIDATOR", report => report.Node),
            new("POD", report => report.Pod?.State),
            new("HEALTH", Health, report => report.State == ValidatorState.CaughtUp ? Color.Green : Color.Yellow),
            new("BEHIND", report => report.SlotsBehind?.ToString(CultureInfo.InvariantCulture)),
            new(
                "DELINQUENT",
                report =>
                    report.Delinquent switch
                    {
                        true => "yes",
                        false => "no",
                        null => null,
                    },
                report => report.Delinquent == true ? Color.Red : Color.Default
            ),
            new("NEXT LEADER SLOT", Leader)
        );
        if (validators.Where(report => report.Identity is not null || report.Disks is { Count: > 0 }).ToList() is { Count: > 0 } seen)
        {
            console.WriteLine();
            console.Table(
                seen,
                new("VALIDATOR", report => report.Node),
                new("ROLE", Role),
                new("CLIENT", Client) { IsDetail = true },
                new("IDENTITY", report => report.Identity, report => report.Conflict is null ? Color.Default : Color.Red),
                new("FREE SPACE", FreeSpace)
            );
        }

        WriteNotes(console, validators, isExplained);
    }

    private static void WriteNotes(
        IAnsiConsole console,
        IReadOnlyList<ValidatorReport> validators,
        Func<ValidatorReport, bool>? verdictExplains
    )
    {
        var isExplained = verdictExplains ?? (report => report.Condition?.Explained.Contains(report.Node) == true);
        foreach (var report in validators)
        {
            foreach (var note in isExplained(report) ? ListUpkeep(report) : Notes(report))
            {
                console.EndLine(0, $"{report.Node}: {note}");
            }
        }

        // A caller that passes this function prints the faults itself.
        if (verdictExplains is not null)
        {
            return;
        }

        var conditions = validators.Select(report => report.Condition).OfType<ValidatorCondition>().Distinct();
        foreach (var condition in conditions.Where(condition => condition.Fault is not null))
        {
            console.EndLine(0, $"{condition.Title}: {condition.Fault}");
        }
    }

    public static string Health(ValidatorReport report) =>
        report.State switch
        {
            _ when report is { ClusterHalted: true, StartStage: StartProgress.Supermajority } => "cluster halted",
            _ when report.Starting => "starting",
            _ when report.StoppedOnPurpose => "stopped on purpose",
            _ when report.ClusterHalted => "cluster halted",
            _ when report.Stuck => "stalled",
            ValidatorState.Absent => "not deployed",
            ValidatorState.Stopped => "stopped",
            ValidatorState.Behind => "behind",
            ValidatorState.CaughtUp => "caught up",
            _ => "unknown",
        };

    public static string? Role(ValidatorReport report) => report is { Role: { } role, Pair: { } pair } ? $"{role} of {pair}" : report.Role;

    public static string? Client(ValidatorReport report)
    {
        var bam = report.BamConnected switch
        {
            true => ", BAM connected",
            false => ", BAM not connected",
            null => "",
        };
        return report.Version is null ? null : $"{report.Client} {report.Version}{bam}".TrimStart();
    }

    private static string? FreeSpace(ValidatorReport report) =>
        report.Disks is { Count: > 0 } disks ? string.Join(", ", disks.Select(disk => $"{disk.Name} {disk.FreeText}")) : null;

    public static string? Leader(ValidatorReport report) =>
        report switch
        {
            { NextLeaderSlot: { } slot, SecondsToLeaderSlot: { } seconds } =>
                $"{slot} in {Durations.Format(TimeSpan.FromSeconds(seconds))}",
            { NextLeaderSlot: { } slot } => $"{slot}",
            { HasLeaderSlots: false } => "none",
            _ => null,
        };

    public static IEnumerable<string> Notes(ValidatorReport report) => ListFaults(report).Concat(ListUpkeep(report));

    private static IEnumerable<string> ListFaults(ValidatorReport report)
    {
        if (report.Conflict is { } conflict)
        {
            yield return $"its validator {conflict}";
        }

        if (report is { State: not ValidatorState.Absent, SlotsBehind: null } or { State: ValidatorState.Behind })
        {
            yield return $"its validator {report.Detail}";
        }

        if (report.Pod is { Problem: { } problem })
        {
            yield return $"pod {report.Pod.Name}: {problem}";
        }

        if (report.Advice is { } advice)
        {
            yield return advice;
        }
    }

    /// <summary>Lists maintenance notes, which are independent of whether the validator currently works.</summary>
    public static IEnumerable<string> ListUpkeep(ValidatorReport report)
    {
        // Jito's Block Assembly Marketplace (BAM) admits only identities with leader slots.
        if (report is { BamConnected: false, HasLeaderSlots: true, State: ValidatorState.CaughtUp })
        {
            yield return $"it has leader slots, and BAM is not connected; check --bam-url, and run: slipway validator logs {report.Node}";
        }

        if (report.SecondHolder is { } second)
        {
            yield return $"its next pod {second.Cause}; {second.Hint}";
        }
        else if (report.Pod is { Outdated: true })
        {
            yield return $"its manifest has changed; to use it, run: slipway validator restart {report.Node}";
        }
    }
}
