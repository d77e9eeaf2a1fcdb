using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using Slipway.Core.Files;
using Slipway.Core.Serialization;

namespace Slipway.Core.Journal;

/// <summary>A run's folder: journal.ndjson and the files kept beside it. Effects are flushed to disk before the call returns.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FileJournal : IJournal, IDisposable
{
    public const string FileName = "journal.ndjson";

    /// <summary>Folder in a run's own: how things were before it changed them. Holds keys.</summary>
    public const string FormerFolder = "former";

    /// <summary>Name format of a run's folder: its start in UTC.</summary>
    private const string NameFormat = "yyyyMMdd'T'HHmmss'Z'";

    private const int NameLength = 16;

    /// <summary>For notes of a caller's own type.</summary>
    private static readonly JsonSerializerOptions s_reflected = new(StateJson.Default.Options)
    {
        TypeInfoResolver = ReflectedJson.Resolver,
    };

    private readonly Lock _gate = new();
    private readonly FileStream _file;
    private readonly TimeProvider _time;
    private int _effects;

    private FileJournal(string folder, TimeProvider time)
    {
        Folder = folder;
        _time = time;
        _file = PrivateFiles.Append(Path.Combine(folder, FileName));
    }

    public string Folder { get; }

    /// <summary>Starts the record of a new run, and removes those of the oldest.</summary>
    public static FileJournal Start(StateFolder folder, TimeProvider time)
    {
        var name = time.GetUtcNow().ToString(NameFormat, CultureInfo.InvariantCulture);
        var path = Path.Combine(folder.Runs, name);
        for (var again = 2; Directory.Exists(path); again++)
        {
            path = Path.Combine(folder.Runs, string.Create(CultureInfo.InvariantCulture, $"{name}-{again:D3}"));
        }

        PrivateFiles.EnsureFolder(path);
        OldRuns.Remove(folder, time.GetUtcNow());
        return new FileJournal(path, time);
    }

    /// <summary>When the run of this folder began; null when the name is no run's.</summary>
    internal static DateTimeOffset? StartOf(string folder) =>
        Path.GetFileName(folder) is { Length: >= NameLength } name
        && DateTimeOffset.TryParseExact(
            name[..NameLength],
            NameFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var start
        )
            ? start
            : null;

    public EffectId Intend(string phase, string target, string summary)
    {
        var effect = Interlocked.Increment(ref _effects);
        Write(
            new JournalLine
            {
                Time = _time.GetUtcNow(),
                Kind = JournalLineKind.Intend,
                Effect = effect,
                Phase = phase,
                Target = target,
                Text = summary,
            }
        );
        return new EffectId(effect);
    }

    public void Done(EffectId effect) =>
        Write(
            new JournalLine
            {
                Time = _time.GetUtcNow(),
                Kind = JournalLineKind.Done,
                Effect = effect.Number,
            }
        );

    public void Failed(EffectId effect, string reason) =>
        Write(
            new JournalLine
            {
                Time = _time.GetUtcNow(),
                Kind = JournalLineKind.Failed,
                Effect = effect.Number,
                Text = reason,
            }
        );

    public void Note(string kind, object payload) =>
        Write(
            new JournalLine
            {
                Time = _time.GetUtcNow(),
                Kind = JournalLineKind.Note,
                Text = kind,
                Payload = payload,
            },
            flush: false
        );

    public void Keep(string name, string content) => PrivateFiles.Write(Path.Combine(Folder, name), content);

    public void Dispose() => _file.Dispose();

    private void Write(JournalLine line, bool flush = true)
    {
        var isListed = line.Payload is null || StateJson.Default.GetTypeInfo(line.Payload.GetType()) is not null;
        var bytes = JsonSerializer.SerializeToUtf8Bytes(
            line,
            isListed ? StateJson.Default.JournalLine : s_reflected.GetTypeInfo(typeof(JournalLine))
        );
        lock (_gate)
        {
            PrivateFiles.Guard(_file.Name, () =>
            {
                _file.Write([.. bytes, (byte)'\n']);
                // An effect that is not on disk did not happen for whoever comes after a power cut.
                _file.Flush(flushToDisk: flush);
            });
        }
    }
}

/// <summary>
/// Removes the records of runs that nobody will ask for any more: a cluster that is looked after daily would fill the disk with them.
/// </summary>
internal static class OldRuns
{
    public const int Kept = 100;

    /// <summary>Runs that 'slipway rollback' can undo.</summary>
    public const int Undoable = 20;

    /// <summary>Retention of the files for 'slipway rollback': they hold keys, and nobody rolls back further than this.</summary>
    public static readonly TimeSpan UndoableFor = TimeSpan.FromDays(30);

    /// <summary>Keeps the newest, and however old it is the one that tells how etcd was bootstrapped.</summary>
    public static void Remove(StateFolder folder, DateTimeOffset now)
    {
        // A night of attempts at a failover must not push out the runs that an operator may want to undo.
        var kinds = JournalReader.RunFolders(folder).ToLookup(run => JournalReader.IsFailover(run.Path));
        var runs = kinds[false].ToList();
        foreach (var (run, _) in kinds.SelectMany(kind => kind.SkipLast(Kept)))
        {
            Try(() =>
            {
                if (!JournalReader.HasEffect(run, PhaseIds.Bootstrap))
                {
                    Directory.Delete(run, recursive: true);
                }
            });
        }

        var undoable = runs.TakeLast(Undoable).Where(run => now - run.Started < UndoableFor);
        foreach (
            var former in runs.Except(undoable).Select(run => Path.Combine(run.Path, FileJournal.FormerFolder)).Where(Directory.Exists)
        )
        {
            Try(() => Directory.Delete(former, recursive: true));
        }
    }

    /// <summary>Files that stay take some room, and are no reason against a run.</summary>
    private static void Try(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next run tries again.
        }
    }
}
