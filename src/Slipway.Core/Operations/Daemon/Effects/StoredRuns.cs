using System.Buffers.Text;
using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// Stores the daemon's state directory in the cluster: one Secret for each recent run, and one for the per-node records. The next leader
/// resumes from them, and 'slipway rollback' can read them from any machine.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StoredRuns(ICluster cluster, DesiredState desired, StateFolder folder, TimeProvider time)
{
    /// <summary>Stays below Kubernetes' limit of 1 MiB per Secret.</summary>
    internal const int MaxBytes = 900 * 1024;

    private const string Namespace = "kube-system";
    private const string RunPrefix = "slipway-run-";
    private const string Records = "slipway-node-records";
    private const string Key = "files";

    private readonly SealedFiles _seal = SealedFiles.For(desired);
    private readonly Dictionary<string, List<SealedFile>> _saved = [];

    private IEnumerable<string> RecordFiles => [folder.UpgradeRecord, folder.ValidatorRecord, folder.ResetRecord];

    /// <summary>Copies the daemon's runs into an operator's state directory. The operator's next run does not resume them.</summary>
    /// <returns>A warning for each Secret that cannot be used.</returns>
    public Task<IReadOnlyList<string>> FetchForRollbackAsync(CancellationToken cancellationToken) =>
        FetchAsync(isLeader: false, cancellationToken);

    /// <summary>Copies the runs and node records of previous leaders into a new leader's state directory.</summary>
    /// <inheritdoc cref="FetchForRollbackAsync"/>
    internal Task<IReadOnlyList<string>> FetchForLeaderAsync(CancellationToken cancellationToken) =>
        FetchAsync(isLeader: true, cancellationToken);

    /// <summary>Saves the files that have changed since the last call. Must not be called concurrently.</summary>
    /// <exception cref="SlipwayException">Unsafe: the run is too large.</exception>
    internal async Task SaveAsync(string runFolder, CancellationToken cancellationToken)
    {
        await SaveAsync(Records, ReadFiles(folder.Path, RecordFiles.Where(File.Exists)), cancellationToken);
        // Skip etcd snapshots, which are too large and useless when stored in etcd itself. Also skip dot files, which are still being
        // written.
        var files = Directory
            .EnumerateFiles(runFolder, "*", SearchOption.AllDirectories)
            .Where(path => Path.GetFileName(path)[0] != '.' && Path.GetExtension(path) != ".db");
        await SaveAsync(RunPrefix + Path.GetFileName(runFolder).ToLowerInvariant(), ReadFiles(runFolder, files), cancellationToken);
    }

    /// <summary>Deletes old runs, with the same count and age limits that a state directory uses for 'slipway rollback'.</summary>
    internal async Task RemoveOldAsync(CancellationToken cancellationToken)
    {
        var runs = (await ListAsync(cancellationToken)).FindAll(secret => secret.Id.Name != Records);
        foreach (var old in runs.Except(runs.Where(IsRecent).TakeLast(OldRuns.Undoable)))
        {
            await cluster.DeleteAsync(old.Id, cancellationToken);
        }
    }

    private async Task<IReadOnlyList<string>> FetchAsync(bool isLeader, CancellationToken cancellationToken)
    {
        List<string> problems = [];
        foreach (var secret in (await ListAsync(cancellationToken)).Where(one => one.Id.Name == Records ? isLeader : IsRecent(one)))
        {
            var text = $"{secret.Content["data"]?[Key]}";
            if ((Base64.IsValid(text) ? _seal.Open(secret.Id.Name, Convert.FromBase64String(text)) : null) is not { } files)
            {
                problems.Add($"{secret.Id} is ignored: it is damaged, or was not written with this cluster's secrets");
            }
            else if (secret.Id.Name == Records)
            {
                // Keep a newer local file, which an operator who shares the daemon's state directory may have written.
                WriteFiles(folder.Path, files.Where(file => File.GetLastWriteTimeUtc(Path.Combine(folder.Path, file.Name)) < file.Written));
            }
            else
            {
                string[] marks = isLeader ? [JournalReader.DaemonMark] : [JournalReader.DaemonMark, JournalReader.UnlockedMark];
                CopyRun(RunName(secret), [.. files, .. marks.Select(mark => new SealedFile(mark, "", time.GetUtcNow().UtcDateTime))]);
            }
        }

        return problems;
    }

    /// <summary>
    /// Writes a run into the state directory. It replaces an earlier copy, but never a run that was executed from this directory.
    /// </summary>
    private void CopyRun(string name, List<SealedFile> files)
    {
        var path = Path.Combine(folder.Runs, name);
        if (IsOwn(path))
        {
            var journal = Path.Combine(path, FileJournal.FileName);
            var first = File.Exists(journal) ? File.ReadLines(journal).FirstOrDefault() : null;
            if (
                first is not null
                && files.Exists(file => file.Name == FileJournal.FileName && file.Text.StartsWith(first, StringComparison.Ordinal))
            )
            {
                return;
            }

            // The existing directory belongs to a different run that started in the same second.
            path += "-daemon";
        }

        PrivateFiles.Write(Path.Combine(folder.Path, ".gitignore"), "*\n");
        // Write to a temporary directory and rename it, because a partial copy would cause a partial rollback.
        var draft = Path.Combine(folder.Runs, $".{name}");
        PrivateFiles.Guard(path, () =>
        {
            Delete(draft);
            // Encrypt the machine configs here if the operator uses SOPS. A daemon in the cluster has unencrypted secrets, so it has not
            // encrypted them.
            WriteFiles(draft, files.Select(file => SealedConfig.Seal(desired, file)));
            Delete(path);
            Directory.Move(draft, path);
        });

        static bool IsOwn(string run) => Directory.Exists(run) && !File.Exists(Path.Combine(run, JournalReader.DaemonMark));

        static void Delete(string run)
        {
            if (Directory.Exists(run))
            {
                Directory.Delete(run, recursive: true);
            }
        }
    }

    private async Task SaveAsync(string name, List<SealedFile> files, CancellationToken cancellationToken)
    {
        if (files.SequenceEqual(_saved.GetValueOrDefault(name) ?? []))
        {
            return;
        }

        var pack = _seal.Seal(name, files) is { Length: <= MaxBytes } whole ? whole : _seal.Seal(name, WithoutProgress(files));
        if (pack.Length > MaxBytes)
        {
            throw new SlipwayException(FailureReason.Unsafe, "the run was stopped: what a rollback needs does not fit into a Secret")
            {
                Expected = $"at most {MaxBytes / 1024} KiB after compression",
                Found = $"{pack.Length / 1024} KiB",
                Hint = "make this change with 'slipway up'",
            };
        }

        var data = new JsonObject { [Key] = Convert.ToBase64String(pack) };
        await cluster.ApplyAsync(PolicyJson.Object("v1", "Secret", Namespace, name, "data", data), cancellationToken);
        _saved[name] = files;
    }

    /// <summary>Drops logs and progress events. Keeps the effects, the run's result, and everything that a rollback reads.</summary>
    private static List<SealedFile> WithoutProgress(List<SealedFile> files) =>
        [
            .. files
                .Where(file => file.Name is not ("plan.json" or "report.json") && Path.GetExtension(file.Name) != ".log")
                .Select(file =>
                    file.Name == FileJournal.FileName
                        ? file with
                        {
                            Text = string.Concat(file.Text.Split('\n').Where(IsEssential).Select(line => line + "\n")),
                        }
                        : file
                ),
        ];

    private static bool IsEssential(string line) =>
        JournalReader.TryRead(line) is { Kind: not JournalLineKind.Note } or { Text: JournalReporter.Up or JournalReporter.Finished };

    /// <summary>Lists the stored Secrets, with the oldest run first.</summary>
    private async Task<List<Manifest>> ListAsync(CancellationToken cancellationToken) =>
        [
            .. (await cluster.OwnedAsync("v1", "Secret", cancellationToken))
                .Select(secret => new Manifest(secret.Id, secret.Live))
                .Where(secret => secret.Id.Namespace == Namespace)
                .Where(secret => secret.Id.Name == Records || secret.Id.Name.StartsWith(RunPrefix, StringComparison.Ordinal))
                .OrderBy(secret => secret.Id.Name, StringComparer.Ordinal),
        ];

    private bool IsRecent(Manifest run) => time.GetUtcNow() - FileJournal.StartOf(RunName(run)) < OldRuns.UndoableFor;

    private static string RunName(Manifest run) => run.Id.Name[RunPrefix.Length..].ToUpperInvariant();

    private static List<SealedFile> ReadFiles(string root, IEnumerable<string> paths) =>
        [
            .. paths
                .Order(StringComparer.Ordinal)
                .Select(path => new SealedFile(
                    Path.GetRelativePath(root, path),
                    RegularFile.ReadText(path),
                    File.GetLastWriteTimeUtc(path)
                )),
        ];

    private static void WriteFiles(string root, IEnumerable<SealedFile> files)
    {
        foreach (var file in files)
        {
            var path = Path.Combine(root, file.Name);
            PrivateFiles.Write(path, file.Text);
            File.SetLastWriteTimeUtc(path, file.Written);
        }
    }
}
