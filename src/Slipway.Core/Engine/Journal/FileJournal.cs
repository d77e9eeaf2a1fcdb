using System.ComponentModel;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Slipway.Core.Files;
using Slipway.Core.Serialization;

namespace Slipway.Core.Journal;

/// <summary>
/// Writes a run's journal.ndjson and the other files in its directory. Each line about an effect (a change that the run makes) is flushed
/// to disk before the call returns.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class FileJournal : IJournal, IDisposable
{
    public const string FileName = "journal.ndjson";

    /// <summary>The subdirectory of a run that stores the state before the run's changes. It contains secret keys.</summary>
    public const string FormerFolder = "former";

    /// <summary>The name format of a run's directory, which is its start time in UTC.</summary>
    private const string NameFormat = "yyyyMMdd'T'HHmmss'Z'";

    private const int NameLength = 16;

    /// <summary>Reflection-based options for note payloads whose type is not registered for source-generated serialization.</summary>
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

    /// <summary>Masks the secrets in what describes the run: its journal, plan, report, configs and logs.</summary>
    internal Func<string, string> Mask { get; set; } = text => text;

    /// <summary>Creates the journal of a new run, and deletes the oldest runs.</summary>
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

    /// <summary>Parses a run's start time from the name of its directory. Returns null if the name has another format.</summary>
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
                Text = Mask(summary),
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
                Text = Mask(reason),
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

    public void Keep(string name, string content)
    {
        var kept = Path.GetExtension(name) switch
        {
            // A rollback needs the real values.
            _ when name.StartsWith($"{FormerFolder}/", StringComparison.Ordinal) => content,
            ".json" => MaskJson(content),
            ".yaml" or ".log" => Mask(content),
            _ => content,
        };
        PrivateFiles.Write(Path.Combine(Folder, name), kept);
    }

    public void Dispose() => _file.Dispose();

    private void Write(JournalLine line, bool flush = true)
    {
        var isListed = line.Payload is null || StateJson.Default.GetTypeInfo(line.Payload.GetType()) is not null;
        var json = JsonSerializer.Serialize(line, isListed ? StateJson.Default.JournalLine : s_reflected.GetTypeInfo<JournalLine>());
        var bytes = Encoding.UTF8.GetBytes(line.Payload is null ? json : MaskJson(json));
        lock (_gate)
        {
            PrivateFiles.Guard(_file.Name, () =>
            {
                _file.Write([.. bytes, (byte)'\n']);
                // Flush effects to disk, so that the next run still finds them after a power failure.
                _file.Flush(flushToDisk: flush);
            });
        }
    }

    /// <summary>Masks only inside strings, so that the result is valid JSON even if a secret is a number.</summary>
    private string MaskJson(string json) => Mask(json) == json ? json : JsonString().Replace(json, text => Mask(text.Value));

    [GeneratedRegex(
        """
            "(?>[^"\\]+|\\.)*"
            """
    )]
    private static partial Regex JsonString();
}

/// <summary>Deletes the records of old runs, which would otherwise fill the disk when Slipway runs daily.</summary>
internal static class OldRuns
{
    public const int Kept = 100;

    /// <summary>The number of recent runs that 'slipway rollback' can undo.</summary>
    public const int Undoable = 20;

    /// <summary>
    /// How long the files for 'slipway rollback' are kept. They contain secret keys, and older runs are unlikely to be rolled back.
    /// </summary>
    public static readonly TimeSpan UndoableFor = TimeSpan.FromDays(30);

    /// <summary>Deletes all but the newest runs. A run that bootstrapped etcd is always kept.</summary>
    public static void Remove(StateFolder folder, DateTimeOffset now)
    {
        // Apply the limit to failover attempts and other runs separately, so that many failover attempts do not evict the runs that an
        // operator may want to undo.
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

    /// <summary>Ignores a failed deletion. Leftover files only use disk space, and must not stop a run.</summary>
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
