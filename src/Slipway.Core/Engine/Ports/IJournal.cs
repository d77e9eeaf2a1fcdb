using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>
/// The journal of one run. Each line is written before the call returns, so that even kill -9 loses nothing that was recorded.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IJournal
{
    /// <summary>The run's own folder, mode 0700.</summary>
    string Folder { get; }

    /// <summary>Records that an effect (one change) is about to be made. The next run checks an unfinished effect again.</summary>
    EffectId Intend(string phase, string target, string summary);

    void Done(EffectId effect);

    void Failed(EffectId effect, string reason);

    /// <summary>Records other information, such as observations, progress and warnings. The payload must not contain secrets.</summary>
    void Note(string kind, object payload);

    /// <summary>
    /// Writes a file with mode 0600 to the run's directory. Secrets may be stored only under
    /// <see cref="Journal.FileJournal.FormerFolder"/>.
    /// </summary>
    void Keep(string name, string content);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct EffectId(int Number);
