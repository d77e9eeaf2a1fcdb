using System.ComponentModel;
using Slipway.Core.Files;

namespace Slipway.Core.Journal;

/// <summary>A best-effort journal for emergency changes. If it cannot be written, the change is made anyway.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OptionalJournal : IJournal, IDisposable
{
    private readonly FileJournal? _journal;

    public OptionalJournal(StateFolder folder, TimeProvider time)
    {
        _journal = Try(() =>
        {
            // The journal stores previous machine configs, which contain secret keys.
            FolderOwner.ThrowIfNotPrivate(folder.Path);
            RunLock.PrepareFolder(folder);
            return FileJournal.Start(folder, time);
        });
        Folder = _journal?.Folder ?? folder.Path;
    }

    public string Folder { get; }

    /// <inheritdoc cref="FileJournal.Mask"/>
    internal Func<string, string> Mask
    {
        init => _journal?.Mask = value;
    }

    /// <summary>The first error that occurred while writing the journal; null if the journal is complete.</summary>
    public string? Problem { get; private set; }

    public EffectId Intend(string phase, string target, string summary) => Try(() => _journal?.Intend(phase, target, summary)) ?? default;

    public void Done(EffectId effect) => Try(() => _journal?.Done(effect));

    public void Failed(EffectId effect, string reason) => Try(() => _journal?.Failed(effect, reason));

    public void Note(string kind, object payload) => Try(() => _journal?.Note(kind, payload));

    public void Keep(string name, string content) => Try(() => _journal?.Keep(name, content));

    public void Dispose() => Try(() => _journal?.Dispose());

    private void Try(Action write) =>
        Try<object>(() =>
        {
            write();
            return null;
        });

    private T? Try<T>(Func<T?> write)
    {
        try
        {
            return write();
        }
        catch (Exception error) when (error is SlipwayException or IOException or UnauthorizedAccessException)
        {
            Problem ??= error.Message;
            return default;
        }
    }
}
