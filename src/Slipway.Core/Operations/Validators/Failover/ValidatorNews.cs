namespace Slipway.Core.Failover;

/// <summary>The daemon tells people this about a validator.</summary>
/// <param name="Text">Whole sentences, which name the validator. They may quote a client or a command.</param>
internal sealed record ValidatorNews(NewsKind Kind, string Validator, string Text)
{
    /// <summary>A person can paste this line.</summary>
    public string? Command { get; init; }

    /// <summary>Adds the fix as a sentence. A command that ends the fix gets a line of its own.</summary>
    public static ValidatorNews WithFix(NewsKind kind, string validator, string text, string fix)
    {
        var told = $"{text} {char.ToUpperInvariant(fix[0])}{fix[1..]}";
        var start = told.LastIndexOf(" 'slipway ", StringComparison.Ordinal);
        return start >= text.Length && told.IndexOf('\'', start + 2) == told.Length - 1
            ? new(kind, validator, $"{told[..start]}:") { Command = told[(start + 2)..^1] }
            : new(kind, validator, told);
    }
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
    WellAgain,
}
