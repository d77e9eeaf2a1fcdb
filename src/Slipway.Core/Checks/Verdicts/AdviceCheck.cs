using Slipway.Core.Refusals;

namespace Slipway.Core.Verdicts;

/// <summary>Replaces each suggested command that Slipway would refuse with the fix for that refusal.</summary>
/// <param name="findRefusals">Returns the reasons why a command would be refused, in the order in which they must be fixed.</param>
internal sealed class AdviceCheck(Func<AdvisedCommand, IReadOnlyList<ChangeRefusal>> findRefusals)
{
    /// <summary>Creates a check that knows only the refusals in the given plan, which apply to a full 'up'.</summary>
    public static AdviceCheck ForPlan(Plan plan) => new(command => command.IsFullUp ? plan.Refusals : []);

    /// <summary>
    /// Returns a check that uses <paramref name="other"/> for a full 'up', and this check for all other commands. A full 'up' needs a
    /// separate check because it may first edit the spec.
    /// </summary>
    public AdviceCheck WithFullUpOf(AdviceCheck other) => new(command => (command.IsFullUp ? other : this).FindRefusals(command));

    public NextStep Correct(NextStep step) => Correct(step, refused: []);

    /// <param name="refused">The commands that were already found to be refused, and whose fixes led to this step.</param>
    private NextStep Correct(NextStep step, IReadOnlyList<AdvisedCommand> refused) => step.Map(option => CorrectOption(option, refused));

    private NextStep CorrectOption(NextStep option, IReadOnlyList<AdvisedCommand> refused)
    {
        if (option.Command is not { } command || FindOtherRefusal(option, command) is not { } refusal)
        {
            return option;
        }

        if (option.Manual is not null)
        {
            // The manual step may remove the refusal, which cannot be predicted. Keep the option, but suggest 'status' instead of 'up'.
            return command.IsUp ? option with { Command = AdvisedCommand.Status } : option;
        }

        var asksToRepeat = refusal.Step.Options.Any(wayOut => wayOut.Manual is ManualStep.Retry);
        if (asksToRepeat || refused.Contains(command))
        {
            return option;
        }

        var name = command.IsFullUp ? AdvisedCommand.Up : command;
        return Correct(refusal.Step, [.. refused, command]).After($"'{name}' would be refused: {refusal}");
    }

    private IReadOnlyList<ChangeRefusal> FindRefusals(AdvisedCommand command) => findRefusals(command);

    /// <summary>Finds a refusal of the command, other than those that the option is meant to fix.</summary>
    private ChangeRefusal? FindOtherRefusal(NextStep option, AdvisedCommand command) =>
        FindRefusals(command).FirstOrDefault(refusal => !refusal.Step.Options.Any(wayOut => IsSameWork(wayOut, option)));

    private static bool IsSameWork(NextStep one, NextStep other) =>
        (one.Manual, other.Manual) switch
        {
            (ManualStep.EditSpec first, ManualStep.EditSpec second) => (first.Node, first.Key) == (second.Node, second.Key),
            (null, null) => one.Command == other.Command,
            _ => one.Manual == other.Manual,
        };
}
