namespace Slipway.Core.Validators;

/// <summary>Builds the suggested step for moving an identity away from a failed holder. All views and messages use it.</summary>
internal static class SwitchHint
{
    /// <param name="lost">The holder's node, if it cannot be made to give up the identity.</param>
    public static NextStep Create(string validator, string target, string? lost) =>
        new(
            lost is null ? $"to vote on {target}, run" : $"make sure that the machine {lost} is switched off, then run",
            AdvisedCommand.Switch(validator, target, switchedOff: lost is not null)
        );

    public static NextStep SeeStatus(string validator) => new("to see its nodes, run", AdvisedCommand.ValidatorStatus(validator));

    public static NextStep AfterStart(string validator, string lost) =>
        AfterSnapshot(
            NextStep.Do(
                new ManualStep.PowerOn(lost),
                $"start or restart the machine {lost}, wait until its node is ready, then run",
                AdvisedCommand.Switch(validator, lost)
            ),
            lost
        );

    /// <summary>
    /// Suggests an etcd snapshot before the step, because only etcd records that a powered-off holder has lost the identity.
    /// </summary>
    public static NextStep AfterSnapshot(NextStep start, string lost) =>
        start.After($"if a switch took the identity from {lost}, first take a snapshot of etcd");

    /// <summary>
    /// Suggests confirming at the console that the holder was wiped, and then switching. The check is needed because any machine in
    /// maintenance mode can claim to be the holder's machine.
    /// </summary>
    public static NextStep AfterWipe(string validator, string wiped, string target) =>
        new($"make sure at its console that {wiped} was wiped, then run", AdvisedCommand.Switch(validator, target, switchedOff: true));
}
