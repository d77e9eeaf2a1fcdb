namespace Slipway.Core.Failover;

/// <summary>The daemon tells people this about a validator.</summary>
/// <param name="Text">Whole sentences, which name the validator. They may quote a client or a command.</param>
internal sealed record ValidatorNews(NewsKind Kind, string Validator, string Text)
{
    /// <summary>A person can paste this line.</summary>
    public string? Command { get; init; }
}

internal enum NewsKind
{
    StoppedVoting,
    ResumedVoting,
    CannotFailOver,
    FailingOver,
    FailedOver,
    CalledOff,
    WouldFailOver,
    NeedsPerson,
}
