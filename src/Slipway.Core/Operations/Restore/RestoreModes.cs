namespace Slipway.Core.Etcd;

internal enum RestoreMode
{
    /// <summary>Wipes the control planes, starts etcd from a snapshot, and restarts its clients.</summary>
    Full,

    /// <summary>An interrupted run has wiped the control planes, which still wait for the snapshot.</summary>
    SkipWipe,

    /// <summary>etcd is already running, so only the restarts are left.</summary>
    FinishOnly,
}

/// <summary>Decides how much of a restore is left to do.</summary>
internal static class RestoreModes
{
    /// <exception cref="SlipwayException">Unsafe: the request continues a restore that cannot be continued.</exception>
    public static RestoreMode Decide(RestoreRequest request, RestoreRecord? last, EtcdHealth health) =>
        health.Members is null ? DecideWithoutQuorum(request, last, health) : DecideWithQuorum(request, last, health);

    private static RestoreMode DecideWithQuorum(RestoreRequest request, RestoreRecord? last, EtcdHealth health)
    {
        if (request.File is null && last?.Stage == RestoreStage.Wiping && !last.IsUndoneBy(health.Nodes))
        {
            var again = AdvisedCommand.RestoreEtcd("SNAPSHOT", request.Dead, blank: null);
            throw new SlipwayException(FailureReason.Unsafe, "etcd has a quorum, but the interrupted restore did not load its snapshot")
            {
                Step = new($"to replace the current data, run '{again}'. To keep it, check the cluster with", AdvisedCommand.Status),
            };
        }

        var repeatsLast = last is not null && IsWipedFor(request, last) && !last.IsUndoneBy(health.Nodes);
        return request.Resumes || repeatsLast ? RestoreMode.FinishOnly : RestoreMode.Full;
    }

    private static RestoreMode DecideWithoutQuorum(RestoreRequest request, RestoreRecord? last, EtcdHealth health)
    {
        // Only the node that was sent the snapshot can have data.
        var awaitsSnapshot = health.Nodes.All(node => node.IsStarting) && request.Survivors.All(name => name == request.StartNode);
        if (awaitsSnapshot && last is not null && IsWipedFor(request, last) && request.StartNode == last.Node)
        {
            return RestoreMode.SkipWipe;
        }

        if (request.Resumes && last?.AwaitsStart(request.Survivors) != true)
        {
            throw new SlipwayException(FailureReason.Unsafe, "etcd has no quorum, and no interrupted restore is waiting to start it")
            {
                Step = new("see the next step with", AdvisedCommand.Status),
            };
        }

        return RestoreMode.Full;
    }

    private static bool IsWipedFor(RestoreRequest request, RestoreRecord last) =>
        last.Stage == RestoreStage.Wiped && !last.HasExpired && (request.File is null || request.File.Sha256 == last.Sha256);
}
