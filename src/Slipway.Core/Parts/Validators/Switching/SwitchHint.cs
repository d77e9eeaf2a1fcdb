namespace Slipway.Core.Validators;

/// <summary>The step that moves an identity away from a holder that has failed. Every view and message takes it from here.</summary>
/// <param name="Step">Ends with "run".</param>
internal sealed record SwitchHint(string Step, string Command)
{
    /// <param name="lost">The holder's node, if it cannot be made to let go.</param>
    public static SwitchHint Create(string validator, string target, string? lost) =>
        new(
            lost is null ? $"to vote on {target}, run" : $"make sure that the machine {lost} is switched off, then run",
            $"slipway validator switch {validator}{(lost is null ? "" : " --switched-off")} --to {target}"
        );

    /// <summary>Any machine in maintenance mode can claim to be the holder's.</summary>
    public static SwitchHint AfterWipe(string validator, string wiped, string target) =>
        Create(validator, target, wiped) with
        {
            Step = $"make sure at its console that {wiped} was wiped, then run",
        };

    public override string ToString() => $"{Step} '{Command}'";
}
