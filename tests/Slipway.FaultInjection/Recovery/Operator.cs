using System.Diagnostics.CodeAnalysis;
using Slipway.Cli;
using Slipway.Cli.Failures;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Verdicts;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection.Recovery;

/// <summary>
/// An operator who does not know what went wrong. The operator runs 'slipway status', follows the advice of its first finding, and
/// follows the hint of each command that fails, until the status has no findings.
/// </summary>
internal sealed class Operator(Workstation workstation, Site site, InvariantChecker checker, ScenarioLog story, Random random)
{
    /// <summary>The file name of the operator's etcd backup.</summary>
    public const string Snapshot = "etcd.db";

    /// <summary>Manual steps and commands count; 'slipway status' does not.</summary>
    private const int MaxSteps = 30;

    private const int MaxInterruptions = 2;

    private readonly ManualWork _work = new(workstation, site, checker, story);

    /// <summary>The options that the operator has taken, each with the state in which it was taken.</summary>
    private readonly HashSet<(string State, ManualStep? Manual, string? Command)> _taken = [];

    private AdvisedCommand _lastCommand = AdvisedCommand.Status;
    private int _interruptions;
    private int _steps;

    /// <returns>The spec as the recovery left it.</returns>
    public async Task<EditableSpec> RecoverAsync(EditableSpec spec)
    {
        story.Step("the operator follows the advice");
        _work.Spec = spec;
        NextStep? option = null;
        while (story.Faults.Count == 0)
        {
            option ??= await AskStatusAsync();
            if (option is null)
            {
                break;
            }

            option = await FollowAsync(option);
            if (_steps > MaxSteps)
            {
                story.Fault($"the recovery needs more than {MaxSteps} steps");
            }
        }

        return _work.Spec;
    }

    /// <returns>The option to follow; null if the recovery has ended.</returns>
    private async Task<NextStep?> AskStatusAsync()
    {
        await site.Clock.PassAsync(TimeSpan.FromMinutes(3));
        site.Settle();
        var outcome = await RunAsync(new Call(_work.Spec, ["status", "--detailed-exitcode"]));
        if (outcome.Results.OfType<ClusterStatus>().SingleOrDefault() is not { } status)
        {
            story.Fault($"'status' fails: {outcome.Output.ReplaceLineEndings(" ")}");
            return null;
        }

        var findings = status.Findings;
        // Slipway cannot prevent an overwritten restore if only one node survived, so the test demands only a report.
        site.WasRestoreOverwritten &= findings.All(finding => finding.Kind != FindingKind.Etcd);
        if (findings.Count == 0)
        {
            CheckRecovered(outcome);
            return null;
        }

        foreach (var finding in findings)
        {
            story.Detail($"{finding.Problem}; {finding.Step}");
            if (Choose(finding.Step) is { } option)
            {
                return option;
            }

            if (finding.Step?.Options.All(IsPassive) == false)
            {
                break;
            }
        }

        story.Fault($"the advice makes no progress: {findings[0].Problem}");
        return null;
    }

    /// <summary>True for advice to wait or to look, after which the operator goes on to the next finding.</summary>
    private static bool IsPassive(NextStep option) => option.Manual is null or ManualStep.Wait && !ChangesCluster(option.Command);

    private static bool ChangesCluster([NotNullWhen(true)] AdvisedCommand? command) =>
        command?.Arguments.Split(' ') is not (null or ["status" or "plan" or "doctor", ..] or [_, "status" or "logs", ..]);

    private void CheckRecovered(Outcome status)
    {
        if (ClusterHealth.FindProblems(site, _work.Spec).FirstOrDefault() is { } problem)
        {
            story.Fault($"'status' has no finding, but {problem}");
        }
        else if (status.ExitCode != 0)
        {
            story.Fault($"'status' has no finding, but exits with code {status.ExitCode}");
        }
        else
        {
            story.Detail($"recovered in {_steps} steps");
            story.RecoverySteps = _steps;
        }
    }

    /// <summary>Picks an option at random, except one that is impossible or that has already left this state unchanged.</summary>
    private NextStep? Choose(NextStep? advice)
    {
        var options = advice?.Options.Where(option => _work.IsPossible(option, advice) && !_taken.Contains(CreateKey(option))).ToList();
        return options is [_, ..] ? random.Pick(options) : null;
    }

    /// <returns>The option to follow next; null to ask for the status.</returns>
    private async Task<NextStep?> FollowAsync(NextStep option)
    {
        var key = CreateKey(option);
        var command = FindCommand(option);
        _taken.Add(key);
        _steps++;
        await _work.PerformAsync(option.Manual);
        if (!ChangesCluster(command))
        {
            return null;
        }

        _lastCommand = command;
        var words = _work.Prepare(command);
        var isInterrupted = _interruptions < MaxInterruptions && random.OneIn(5);
        var outcome = await RunAsync(new Call(_work.Spec, words) { KilledAt = isInterrupted ? random.Next(1, 17) : null });
        if (outcome.WasKilled)
        {
            _interruptions++;
            // The hints that led to this command had no chance to change the state either.
            _taken.RemoveWhere(taken => taken.State == key.State);
            return null;
        }

        var failure = outcome.Results.OfType<FailureReport>().SingleOrDefault();
        if (failure is null)
        {
            return null;
        }

        story.Detail($"{failure.Message}; {failure.Hint}{string.Join("; ", failure.Findings)}");
        if (outcome.Effects == 0 && IsRefusal(failure))
        {
            story.Fault($"an advised command is refused: {failure.Message}; {failure.Hint}");
        }
        else if (failure.Step?.Options is not [_, ..])
        {
            story.Fault($"an advised command fails without a next step: {failure.Message}; {failure.Hint}");
        }

        return Choose(failure.Step);
    }

    /// <summary>A run that asks for a confirmation, or that has done all but the work of missing nodes, has the same exit code.</summary>
    private static bool IsRefusal(FailureReport failure) =>
        failure is { ExitCode: ExitCodes.Unsafe, IsPlannedStop: false }
        && !failure.Message.EndsWith("all other nodes match the spec", StringComparison.Ordinal)
        && !failure.Message.EndsWith("the other reachable nodes are done", StringComparison.Ordinal);

    private AdvisedCommand? FindCommand(NextStep option) =>
        option.Manual switch
        {
            ManualStep.Retry { Option: { } flag } => _lastCommand.With(flag),
            ManualStep.Retry => _lastCommand,
            _ => option.Command,
        };

    private (string State, ManualStep?, string?) CreateKey(NextStep option) =>
        ($"{site.DescribeState()} {_work.Spec.Text} {workstation.HasSecrets}", option.Manual, FindCommand(option)?.Arguments);

    private async Task<Outcome> RunAsync(Call call)
    {
        story.Step($"slipway {string.Join(' ', call.Words)}");
        checker.Begin(_work.ListMeantNodes(call.Words));
        checker.SkipsCatchUp = call.Words.Contains("--skip-catch-up");
        checker.Droppable = call.Spec.Droppable;
        var outcome = await workstation.RunAsync(call, site, checker, story);
        site.Settle();
        story.Detail(outcome.WasKilled ? $"killed after {outcome.Effects} changes" : $"exit {outcome.ExitCode}");
        _work.Spec = outcome.Spec;
        return outcome;
    }
}
