using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Saves the data that a restore is about to wipe, and chooses the file that etcd starts from.</summary>
internal sealed class RestoreSource(ITalosFleet fleet, IJournal journal, EtcdBackup backup, EffectRecorder effects, RunLog log)
{
    /// <summary>The file in the run's folder that holds the path of the saved data chosen for the restore.</summary>
    private const string ChoiceFile = "restored-from";

    public static RestoreSource For(RunContext run) => new(run.Ports.Fleet, run.Journal, EtcdBackup.For(run), run.Effects, run.Log);

    /// <summary>
    /// Finds the data that an interrupted restore saved and chose, which the wiped nodes no longer have. Returns null if etcd has run
    /// since.
    /// </summary>
    public static async Task<EtcdSnapshot?> FindUnfinishedAsync(StateFolder folder, CancellationToken cancellationToken)
    {
        var runsWithoutEtcd = JournalReader.Runs(folder).Reverse().TakeWhile(run => !HadEtcd(run));
        var choice = runsWithoutEtcd.Select(run => Path.Combine(run, ChoiceFile)).FirstOrDefault(File.Exists);
        if (choice is null)
        {
            return null;
        }

        var path = Path.Combine(folder.Runs, await File.ReadAllTextAsync(choice, cancellationToken));
        return File.Exists(path) ? await SnapshotFile.CheckAsync(path, mayBeCopy: true, cancellationToken) : null;
    }

    public static SlipwayException NoData(string found, AdvisedCommand fromFile) =>
        new(FailureReason.Unsafe, "no control plane has data of etcd to start from")
        {
            Expected = "a control plane with etcd's database, or a file",
            Found = found,
            Step = new NextStep("no data were deleted; name a snapshot in", fromFile).Append(
                ". Runs keep their snapshots in the state directory, as runs/*/former/etcd-*.db"
            ),
        };

    /// <returns>A complete snapshot, with its checksum.</returns>
    /// <exception cref="SlipwayException">Unsafe: the data could not be saved, or there is no data to start from.</exception>
    public async Task<EtcdSnapshot> PrepareAsync(RestoreRequest request, NodeSpec[] wiped, CancellationToken cancellationToken)
    {
        var health = await EtcdSurvey.AskAsync(fleet, wiped, cancellationToken);
        List<EtcdSnapshot> saved = request.Unfinished is { } earlier ? [earlier] : [];
        if (health.HasQuorum)
        {
            // With this backup, the operator can undo a restore from the wrong file.
            await backup.SaveAsync(cancellationToken);
        }
        else
        {
            saved.AddRange(await SaveMembersAsync(request, wiped, health, cancellationToken));
        }

        if (request.File is { } file)
        {
            return await AddChecksumAsync(file, cancellationToken);
        }

        // On a tie MaxBy returns the first item. The members are sorted so that those that have applied more of etcd's log come first.
        var newest = saved.MaxBy(data => data.Newest ?? DateTimeOffset.MinValue)
            ?? throw NoData("no database that could be read", AdvisedCommand.RestoreEtcd("SNAPSHOT", request.Dead, blank: null));
        journal.Keep(ChoiceFile, Path.GetRelativePath(Path.GetDirectoryName(journal.Folder)!, newest.Path));
        log.Notice($"etcd starts from {newest.Path}, with the data of {newest.Age}");
        return await AddChecksumAsync(newest, cancellationToken);
    }

    /// <summary>Saves the database of each member, and returns the databases that etcd may start from.</summary>
    private async Task<List<EtcdSnapshot>> SaveMembersAsync(
        RestoreRequest request,
        NodeSpec[] nodes,
        EtcdHealth health,
        CancellationToken cancellationToken
    )
    {
        var candidates = new List<EtcdSnapshot>();
        foreach (var (node, member) in MemberData.Rank(nodes, health))
        {
            if (await SaveAsync(node, member, cancellationToken) is not { } data)
            {
                continue;
            }

            log.Notice($"the data of {node.Name} ({data.Age}) were saved to {data.Path}");
            if (!request.OldMembers.Contains(node.Name))
            {
                candidates.Add(data);
            }
        }

        return candidates;
    }

    /// <returns>Null if the node's database is missing or damaged, which may be the reason for the restore.</returns>
    private async Task<EtcdSnapshot?> SaveAsync(NodeSpec node, EtcdNode member, CancellationToken cancellationToken)
    {
        var path = BackupPath(node.Name);
        var machine = fleet.Node(node);
        EtcdSnapshot? saved = null;
        try
        {
            log.Report(node, "saving its data of etcd");
            await effects.StepAsync(node.Name, "save its data of etcd", async () =>
                saved = MemberData.GivesSnapshot(member, lacksQuorum: true)
                    ? await SnapshotFile.SaveAsync(machine, path, replace: false, cancellationToken)
                    : await CopyAsync(machine, path, cancellationToken)
            );

            // CopyAsync has checked the pages of a copy. For a snapshot, only the checksum has been checked so far.
            return saved is null || saved.IsCopy ? saved : await CheckAsync(machine, path, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.LocalState)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"no data were deleted, because those of {node.Name} could not be saved",
                error
            )
            {
                Node = node.Name,
                Found = error.Message,
                Step = NextStep
                    .Do(new ManualStep.Retry(), "run the same command again")
                    .Append($"; to do without them, switch {node.Name} off and add --dead {node.Name}"),
            };
        }
    }

    /// <summary>Copies the database. A damaged copy is kept too, because etcd's own tools may recover data from it.</summary>
    private async Task<EtcdSnapshot?> CopyAsync(ITalosNode node, string path, CancellationToken cancellationToken)
    {
        try
        {
            SecretFiles.Prepare(path);
            using (var draft = new DraftFile(path))
            {
                await MemberData.CopyAsync(node, draft.Stream, cancellationToken);
                draft.Commit();
            }

            return await CheckAsync(node, path, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.NotFound)
        {
            return null;
        }
    }

    /// <returns>Null if the saved database is damaged.</returns>
    private async Task<EtcdSnapshot?> CheckAsync(ITalosNode node, string path, CancellationToken cancellationToken)
    {
        try
        {
            return await SnapshotFile.CheckAsync(path, mayBeCopy: true, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.Rejected)
        {
            log.Notice($"the database of {node.Spec.Name} is damaged, and is only kept as {path}: {error.Found}", warning: true);
            return null;
        }
    }

    private async Task<EtcdSnapshot> AddChecksumAsync(EtcdSnapshot copy, CancellationToken cancellationToken)
    {
        if (!copy.IsCopy)
        {
            return copy;
        }

        await using var file = RegularFile.Open(copy.Path);
        return await SnapshotFile.SaveAsync(
            target => file.CopyToAsync(target, cancellationToken),
            isCopy: true,
            BackupPath("the.restore"),
            replace: false,
            cancellationToken
        );
    }

    private static bool HadEtcd(string run) =>
        JournalReader.Read(run) is { Succeeded: true } record && (record.IsUp || JournalReader.HasEffect(run, RestorePlanner.Phase));

    private string BackupPath(string origin) => Path.Combine(journal.Folder, FileJournal.FormerFolder, $"etcd-of-{origin}.db");
}
