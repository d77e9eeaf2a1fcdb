using Slipway.Core.Etcd;

namespace Slipway.Core.Observing;

/// <summary>Finds the problems of etcd that must be fixed before anything else in the cluster.</summary>
internal static class EtcdProblems
{
    private const string Expected = "one etcd cluster with the current data";

    /// <summary>Returns the worst problem of etcd as a whole, and one problem for each stale member.</summary>
    public static IEnumerable<UnmetVerification> Find(ClusterSpec spec, ObservedState observed)
    {
        if ((FindSplit(spec, observed) ?? FindAfterRestore(spec, observed) ?? FindLostQuorum(spec, observed)) is { } advice)
        {
            yield return new(PhaseIds.Etcd, Expected, Node: null, advice.Cause) { Step = advice.Step, IsEtcdFailure = true };
        }

        foreach (var name in observed.Cluster.StaleMembers)
        {
            var stale = EtcdAdvice.ForStaleMember(name);
            yield return new(PhaseIds.Etcd, Expected, name, stale.Cause) { Step = stale.Step };
        }
    }

    /// <summary>
    /// Returns etcd problems as warnings that include the fix, because plans and run summaries do not show a problem's next step.
    /// </summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (FindSplit(desired.Spec, observed) is { } split)
        {
            yield return $"{PlanWarning.RefusalPrefix}{split}";
        }
        else if (FindAfterRestore(desired.Spec, observed) is { } restore)
        {
            yield return restore.ToString();
        }
    }

    /// <summary>Refuses changes while there are two etcd clusters, because a change could reach either of them.</summary>
    public static void ThrowIfSplit(ClusterSpec spec, ObservedState observed)
    {
        if (FindSplit(spec, observed) is { } split)
        {
            throw new SlipwayException(FailureReason.Unsafe, split.Cause) { Step = split.Step };
        }
    }

    public static Advice? FindSplit(ClusterSpec spec, ObservedState observed) =>
        observed.Cluster.IsEtcdSplit
            ? EtcdAdvice.ForSplit(observed.Cluster.StaleMembers, new QuorumRecovery(spec, observed).Unreachable)
            : null;

    public static Advice? FindUndoneRestore(ClusterSpec spec, ObservedState observed)
    {
        if (observed.Local.Restore?.IsUndoneBy(observed.Cluster.EtcdNodes ?? []) != true)
        {
            return null;
        }

        // Suggest powering on unreachable control planes first, because one of them may still have the restored data.
        var recovery = new QuorumRecovery(spec, observed);
        var undone = EtcdAdvice.ForUndoneRestore(recovery.Unreachable);
        return undone with { Step = recovery.OfferPowerOn(undone.Step) };
    }

    /// <summary>Finds a restore that was interrupted or undone.</summary>
    private static Advice? FindAfterRestore(ClusterSpec spec, ObservedState observed)
    {
        if (observed.Local.Restore is not { } restore || observed.Local.IsDayZero)
        {
            return null;
        }

        var recovery = new QuorumRecovery(spec, observed);
        if (!observed.Cluster.HasEtcdMembers)
        {
            var isPending = recovery.IsRestorePending && !observed.Cluster.ApiReady;
            return isPending ? new("an etcd restore has not finished, and etcd has no quorum", recovery.Suggest()) : null;
        }

        if (FindUndoneRestore(spec, observed) is { } undone)
        {
            return undone;
        }

        return restore.Stage == RestoreStage.Wiped
            ? new("an etcd restore has not finished: kubelets and Cilium may still use the previous data", recovery.SuggestResume())
            : null;
    }

    /// <summary>
    /// Detects a lost quorum while every control plane responds. If a control plane is unreachable, the problem is reported for that node
    /// instead.
    /// </summary>
    private static Advice? FindLostQuorum(ClusterSpec spec, ObservedState observed)
    {
        if (
            observed.Cluster is not { Etcd: null, ApiReady: false, EtcdNodes: { } answers }
            || answers.Count < spec.ControlPlanes.Count()
            || observed.Local.IsDayZero
        )
        {
            return null;
        }

        var broken = answers.Where(answer => answer.HasStopped || answer.HasData == false).Select(answer => answer.Node).ToList();
        if (2 * broken.Count < answers.Count)
        {
            return null;
        }

        var step = new QuorumRecovery(spec, observed).SuggestRestore();
        if (answers.FirstOrDefault(answer => answer.HasStopped) is { } stopped)
        {
            step = step.After($"first check whether 'slipway logs etcd {stopped.Node}' shows a cause that you can fix");
        }

        if (observed.Local.Bootstrap is null && answers.All(answer => answer.HasData == false))
        {
            step = step.Append("; if this cluster never ran, run 'slipway up --bootstrap-etcd' instead");
        }

        return new($"etcd has no quorum: it has stopped or has no data on {string.Join(", ", broken)}", step);
    }
}
