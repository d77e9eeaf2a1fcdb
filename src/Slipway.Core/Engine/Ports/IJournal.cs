using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>
/// The record of one run. Each line is on disk before the call returns, so that kill -9 at any point loses nothing that
/// was told.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJournal
{
    /// <summary>The run's own folder, mode 0700.</summary>
    string Folder { get; }

    /// <summary>Called before an effect. An unfinished effect is checked again by the next run.</summary>
    EffectId Intend(string phase, string target, string summary);

    void Done(EffectId effect);

    void Failed(EffectId effect, string reason);

    /// <summary>Anything else worth keeping: observations, progress, warnings. No secrets.</summary>
    void Note(string kind, object payload);

    /// <summary>Keeps a file of mode 0600 beside the journal. Secrets only under <see cref="Journal.FileJournal.FormerFolder"/>.</summary>
    void Keep(string name, string content);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EffectId(int Number);
