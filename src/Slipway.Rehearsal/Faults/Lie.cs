namespace Slipway.Rehearsal;

/// <summary>How a node that somebody else has taken over harms whoever asks it.</summary>
public enum Lie
{
    /// <summary>Sentences, files and errors hold codes that a terminal obeys.</summary>
    EscapeCodes,

    /// <summary>The same in every text, names and versions among them.</summary>
    EscapeCodesEverywhere,

    /// <summary>Streamed responses never end.</summary>
    EndlessAnswers,

    /// <summary>Calls are taken and not answered.</summary>
    Silence,

    /// <summary>Configs are refused, and the refusal quotes them.</summary>
    QuotedConfigs,
}
