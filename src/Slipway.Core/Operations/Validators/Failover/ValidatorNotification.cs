namespace Slipway.Core.Failover;

/// <summary>A notification about a validator, which the daemon sends to operators.</summary>
/// <param name="Text">Complete sentences that name the validator. They may quote a client or a command.</param>
internal sealed record ValidatorNotification(ValidatorNotificationKind Kind, string Validator, string Text)
{
    /// <summary>The command that the operator should run; null if there is none.</summary>
    public AdvisedCommand? Command { get; init; }

    /// <summary>The work that <see cref="Text"/> asks for before the command; null if there is none.</summary>
    public ManualStep? Manual { get; init; }

    /// <summary>Adds the step as a sentence. Its command gets a line of its own.</summary>
    public ValidatorNotification With(NextStep step) =>
        this with
        {
            Text = $"{Text} {char.ToUpperInvariant(step.Text[0])}{step.Text[1..]}{(step.Command is null ? "" : ":")}",
            Command = step.Command,
            Manual = step.Manual,
        };
}

internal enum ValidatorNotificationKind
{
    StoppedVoting,
    ResumedVoting,
    CannotFailOver,
    FailingOver,
    CuttingPower,
    PowerCut,
    FailedOver,
    CalledOff,
    WouldFailOver,
    NeedsPerson,
    Mended,
    WellAgain,
}
