using Slipway.Core.Journal;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Records the progress of a restore, and reads the inputs of an interrupted restore.</summary>
internal sealed class RestoreProgress(StateFolder folder, TimeProvider time)
{
    private readonly RestoreFile _file = new(folder);

    private RestoreRecord? Last => _file.Read(time.GetUtcNow());

    public static RestoreProgress For(RunContext run) => new(run.Folder, run.Ports.Time);

    /// <summary>Adds the interrupted restore's dead nodes to the request, unless they are reachable again.</summary>
    public RestoreRequest InheritDead(RestoreRequest request, ClusterSpec spec, ObservedState observed)
    {
        if (!request.Resumes || Last is not { } last)
        {
            return request;
        }

        var unreachable = new QuorumRecovery(spec, observed).Unreachable;
        return request with { Dead = [.. request.Dead.Union(last.Dead.Intersect(unreachable))] };
    }

    /// <summary>Adds the snapshot of the interrupted restore to a request that continues it and names no file.</summary>
    /// <exception cref="SlipwayException">Unsafe: that snapshot is missing or has changed.</exception>
    public async Task<RestoreRequest> InheritSnapshotAsync(RestoreRequest request, CancellationToken cancellationToken)
    {
        var continues = request.Resumes || request.Mode == RestoreMode.SkipWipe;
        if (!continues || request.File is not null || Last is not { } last)
        {
            return request;
        }

        var path = Path.GetFullPath(last.Source, folder.Path);
        var snapshot = File.Exists(path) ? await SnapshotFile.CheckAsync(path, mayBeCopy: true, cancellationToken) : null;
        if (snapshot is null || snapshot.Sha256 != last.Sha256)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{path}, the snapshot of the interrupted restore, is missing or has changed")
            {
                Step = new("name a snapshot in", AdvisedCommand.RestoreEtcd("SNAPSHOT", request.Dead, blank: null)),
            };
        }

        return request with
        {
            File = snapshot,
        };
    }

    /// <summary>Records the restore before its first wipe.</summary>
    /// <param name="runFolder">Contains the databases that the run has saved.</param>
    public async Task BeginAsync(RestoreRequest request, EtcdSnapshot source, string runFolder, CancellationToken cancellationToken)
    {
        var last = Last;
        var members = new SortedSet<string>(last?.PreviousMembers ?? [], StringComparer.Ordinal);
        foreach (var path in Directory.GetFiles(runFolder, "etcd-*.db", SearchOption.AllDirectories).Union([source.Path]))
        {
            members.UnionWith(await SnapshotMembers.ReadJoinedAsync(path, cancellationToken));
        }

        var stage = request.Mode == RestoreMode.SkipWipe ? RestoreStage.Wiped : RestoreStage.Wiping;
        _file.Write(
            new(stage, time.GetUtcNow(), request.StartNode!, Path.GetRelativePath(folder.Path, source.Path), source.Sha256)
            {
                Dead = [.. request.Dead],
                PreviousMembers = [.. members],
                Earlier = last?.Stage == RestoreStage.Wiping ? last.Earlier : last,
            }
        );
    }

    public void MarkWiped()
    {
        if (Last is { } last)
        {
            _file.Write(last with { Stage = RestoreStage.Wiped, Earlier = null });
        }
    }

    /// <param name="members">
    /// The current members. If the operator has accepted an undone restore, these are the members from before the restore.
    /// </param>
    public void Finish(IEnumerable<EtcdMember> members)
    {
        if (Last is { } last)
        {
            var previous = last.PreviousMembers.Except(members.Select(member => member.Id));
            _file.Write(last with { Stage = RestoreStage.Finished, PreviousMembers = [.. previous] });
        }
    }
}
