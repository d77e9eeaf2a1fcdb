using System.Diagnostics;
using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Rehearsal;

public enum CrashStage
{
    /// <summary>The effect (one change that the run makes) is recorded in the journal as intended, but has not started.</summary>
    Intended,

    /// <summary>The effect (one change that the run makes) is complete, but the journal does not record it as done yet.</summary>
    Effected,
}

/// <summary>The point in a run at which the process crashes, such as <c>intended:3</c> or <c>effected:3</c>.</summary>
/// <param name="Effect">The 1-based number of the journaled change at which the process crashes.</param>
public sealed record CrashPoint(CrashStage Stage, int Effect)
{
    /// <summary>The environment variable that sets the crash point.</summary>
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

    /// <summary>
    /// Wraps the journal to crash at the point in the environment variable. Returns the journal unchanged if the variable is unset.
    /// </summary>
    public static IJournal Watch(IJournal journal) =>
        Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text ? new CrashingJournal(journal, Parse(text)) : journal;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Stage.ToString().ToLowerInvariant()}:{Effect}");
}

/// <summary>
/// A journal that kills its own process at one point of a run, like <c>kill -9</c>. No handler runs and nothing is flushed, so the next run
/// finds the same state as after a power failure.
/// </summary>
public sealed class CrashingJournal(IJournal journal, CrashPoint crash) : IJournal
{
    public string Folder => journal.Folder;

    public EffectId Intend(string phase, string target, string summary)
    {
        var effect = journal.Intend(phase, target, summary);
        DieAt(CrashStage.Intended, effect);
        return effect;
    }

    public void Done(EffectId effect)
    {
        DieAt(CrashStage.Effected, effect);
        journal.Done(effect);
    }

    public void Failed(EffectId effect, string reason) => journal.Failed(effect, reason);

    public void Note(string kind, object payload) => journal.Note(kind, payload);

    public void Keep(string name, string content) => journal.Keep(name, content);

    private void DieAt(CrashStage stage, EffectId effect)
    {
        if (crash.Stage == stage && crash.Effect == effect.Number)
        {
            using var self = Process.GetCurrentProcess();
            self.Kill();
            // Block until the signal arrives, so that the run does nothing more.
            Thread.Sleep(Timeout.Infinite);
        }
    }
}
