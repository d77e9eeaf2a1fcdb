using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Rehearsal;

public enum CrashStage
{
    /// <summary>The effect is written down as intended and has not begun.</summary>
    Intended,

    /// <summary>The effect is done, and nothing says so yet.</summary>
    Effected,
}

/// <summary>Where in a run the process is to die: <c>intended:3</c>, <c>effected:3</c>.</summary>
/// <param name="Effect">Number of the effect in the run, from 1.</param>
public sealed record CrashPoint(CrashStage Stage, int Effect)
{
    /// <summary>The environment variable that the rehearsal reads it from.</summary>
    public const string Variable = "SLIPWAY_REHEARSE_DEATH";

    public static CrashPoint Parse(string text)
    {
        var parts = text.Split(':');
        return
            parts.Length == 2
            && Enum.TryParse<CrashStage>(parts[0], ignoreCase: true, out var stage)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var effect)
            && effect > 0
            ? new CrashPoint(stage, effect)
            : throw new SlipwayException(FailureReason.BadInput, $"{Variable}='{text}' is no point of a run")
            {
                Expected = "intended:N or effected:N, N counting effects from 1",
            };
    }

    /// <summary>Makes the process die where the variable says; without it the journal stays as it is.</summary>
    public static IJournal Watch(IJournal journal) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text ? new CrashingJournal(journal, Parse(text)) : journal;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Stage.ToString().ToLowerInvariant()}:{Effect}");
}
