using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Records how far a restore got, and decides what is left of an interrupted one.</summary>
internal sealed class RestoreProgress(StateFolder folder, TimeProvider time)
{
    private readonly RestoreFile _file = new(folder);

    private RestoreRecord? Last => _file.Read(time.GetUtcNow());

    public static RestoreProgress For(RunContext run) => new(run.Folder, run.Ports.Time);

    /// <summary>Adds the nodes that the interrupted restore left out, unless they have returned.</summary>
    public RestoreRequest InheritDead(RestoreRequest request, ClusterSpec spec, ObservedState observed)
    {
        if (!request.Resumes || Last is not { } last)
        {
            return request;
        }

        var unreachable = new QuorumRecovery(spec, observed).Unreachable;
        return request with { Dead = [.. request.Dead.Union(last.Dead.Intersect(unreachable))] };
    }

    /// <summary>Returns true if the request continues a restore whose etcd runs already.</summary>
    public bool HasStartedEtcd(RestoreRequest request, EtcdHealth health) =>
        health.Members is not null && (request.Resumes || (IsWipedFor(request) && Last?.IsUndoneBy(health.Members) == false));

    /// <summary>Completes a request that has to start etcd with the snapshot and the progress of the interrupted restore.</summary>
    /// <exception cref="SlipwayException">Unsafe: the request resumes a restore that cannot be resumed.</exception>
    public async Task<RestoreRequest> ContinueAsync(RestoreRequest request, EtcdHealth health, CancellationToken cancellationToken)
    {
        var last = Last;
        // The control planes still wait for etcd, and only the node that was sent the snapshot can have data.
        var skipsWipe =
            IsWipedFor(request)
            && request.StartNode == last?.Node
            && health.Nodes.All(node => node.IsStarting)
            && request.Survivors.All(name => name == request.StartNode);
        if (!request.Resumes && (!skipsWipe || request.File is not null))
        {
            return request with { SkipsWipe = skipsWipe };
        }

        if (last is null || !(skipsWipe || last.AwaitsStart(request.Survivors)))
        {
            throw new SlipwayException(FailureReason.Unsafe, "etcd has no quorum, and no interrupted restore is waiting to start it")
            {
                Step = new("see the next step with", AdvisedCommand.Status),
            };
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
            SkipsWipe = skipsWipe,
        };
    }

    /// <summary>Records the restore before its first wipe.</summary>
    /// <param name="runFolder">Contains the databases that the run has saved.</param>
    public async Task BeginAsync(RestoreRequest request, EtcdSnapshot source, string runFolder, CancellationToken cancellationToken)
    {
        var members = new SortedSet<string>(Last?.PreviousMembers ?? [], StringComparer.Ordinal);
        foreach (var path in Directory.GetFiles(runFolder, "etcd-*.db", SearchOption.AllDirectories).Union([source.Path]))
        {
            members.UnionWith(await SnapshotMembers.ReadJoinedAsync(path, cancellationToken));
        }

        var stage = request.SkipsWipe ? RestoreStage.Wiped : RestoreStage.Wiping;
        _file.Write(
            new(stage, time.GetUtcNow(), request.StartNode!, Path.GetRelativePath(folder.Path, source.Path), source.Sha256)
            {
                Dead = [.. request.Dead],
                PreviousMembers = [.. members],
            }
        );
    }

    public void MarkWiped()
    {
        if (Last is { } last)
        {
            _file.Write(last with { Stage = RestoreStage.Wiped });
        }
    }

    /// <param name="members">The current members. They are old ones if the operator has accepted an undone restore.</param>
    public void Finish(IEnumerable<EtcdMember> members)
    {
        if (Last is { } last)
        {
            var previous = last.PreviousMembers.Except(members.Select(member => member.Id));
            _file.Write(last with { Stage = RestoreStage.Finished, PreviousMembers = [.. previous] });
        }
    }

    private bool IsWipedFor(RestoreRequest request) =>
        Last is { Stage: RestoreStage.Wiped } last && (request.File is null || request.File.Sha256 == last.Sha256);
}
