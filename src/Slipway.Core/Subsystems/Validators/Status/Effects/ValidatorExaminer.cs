using System.Collections.Concurrent;

namespace Slipway.Core.Validators.Effects;

/// <summary>Builds the report of one validator from its pod, its RPC and its node's disks.</summary>
/// <param name="sets">All validators of the cluster.</param>
internal sealed class ValidatorExaminer(
    ICluster kubernetes,
    ITalosFleet fleet,
    ClusterObservation cluster,
    IReadOnlyList<StatefulSetView> sets
)
{
    /// <summary>Caches the pods of each namespace, because most validators share a namespace.</summary>
    private readonly ConcurrentDictionary<string, Lazy<Task<IReadOnlyList<ClusterPod>>>> _pods = [];

    /// <summary>Creates the full report, with progress, leader schedule, disks and balances.</summary>
    public async Task<ValidatorReport> ExamineAsync(NodeSpec node, ValidatorRpc rpc, CancellationToken cancellationToken)
    {
        var seen = await ObserveAsync(node, rpc.AskStatusAsync, cancellationToken);
        if (ReportIfStoppedOnPurpose(seen) is { } stopped)
        {
            return stopped with { Disks = await FindDisksAsync(node, cancellationToken) };
        }

        if (seen.Status.Identity is not { } identity)
        {
            return await WithDisksAsync(CreateReport(seen, rpc, outlook: null), seen, rpc, cancellationToken);
        }

        var gossip = await rpc.FindInGossipAsync(identity, cancellationToken);
        var outlook = await rpc.FindOutlookAsync(identity, measures: !seen.Status.IsDown, cancellationToken);
        var report = CreateReport(seen, rpc, outlook) with
        {
            Client = gossip?.Client,
            Version = gossip?.Version,
            BamConnected = rpc.HasBamUrl || gossip?.IsBamConnected == true ? gossip?.IsBamConnected : null,
        };
        report = await WithDisksAsync(report, seen, rpc, cancellationToken);
        report = await WithRoleAsync(report, seen, rpc, cancellationToken);
        return report.Role == ValidatorRoles.Holder ? await WithAccountsAsync(report, identity, rpc, cancellationToken) : report;
    }

    /// <summary>Creates a report with only what is needed to detect a conflict with another validator.</summary>
    public async Task<ValidatorReport> ExamineBrieflyAsync(NodeSpec node, ValidatorRpc rpc, CancellationToken cancellationToken)
    {
        var seen = await ObserveAsync(node, rpc.IdentifyAsync, cancellationToken);
        if (ReportIfStoppedOnPurpose(seen) is { } stopped)
        {
            return stopped;
        }

        var report = CreateReport(seen, rpc, outlook: null);
        return report.Pair is null ? report : await WithRoleAsync(report, seen, rpc, cancellationToken);
    }

    /// <returns>
    /// The problem with the identity Secret, or null. Also null if the Secret cannot be read; the pod's state then reports the Kubernetes
    /// error.
    /// </returns>
    public async Task<Advice?> FindMissingIdentityAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            return sets.WantedOn(node).FirstOrDefault() is { } set
                ? await kubernetes.FindMissingIdentityAsync(set, cancellationToken)
                : null;
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    /// <summary>
    /// Changes a report's role from spare to holder. During an identity change, the holder looks like a spare because the vote account
    /// already names the new identity.
    /// </summary>
    public static Task<ValidatorReport> AsHolderAsync(ValidatorReport report, ValidatorRpc rpc, CancellationToken cancellationToken)
    {
        if (report.SlotsWithoutVote is { } slots)
        {
            report = report with { State = ValidatorState.Behind, Detail = ValidatorStatus.NotVoting(slots).Reason, SlotsBehind = slots };
        }

        return WithAccountsAsync(report with { Role = ValidatorRoles.Holder }, report.Identity!, rpc, cancellationToken);
    }

    private async Task<Observation> ObserveAsync(
        NodeSpec node,
        Func<CancellationToken, Task<ValidatorStatus>> askClient,
        CancellationToken cancellationToken
    )
    {
        var set = sets.WantedOn(node).FirstOrDefault();
        var pod = set is null ? null : await FindPodAsync(set, cancellationToken);
        var status = cluster.NodeFor(node) is null ? ValidatorStatus.Absent : await askClient(cancellationToken);
        if (status.State == ValidatorState.Absent && pod is not null)
        {
            status = pod.State == "ready" ? ValidatorStatus.OnOtherPorts : ValidatorStatus.Stopped;
        }

        return new(node, set, pod, status);
    }

    private ValidatorReport? ReportIfStoppedOnPurpose(Observation seen)
    {
        var stopped = sets.FirstOrDefault(set => set.Node == seen.Node.Name && set.IsStoppedOnPurpose);
        if (stopped is null || seen.Set is not null || seen.Status.Identity is not null)
        {
            return null;
        }

        var report = ValidatorSurvey.Report(seen.Node.Name, ValidatorStatus.StoppedOnPurpose);
        return report with { StoppedOnPurpose = true, Pair = stopped.Pair };
    }

    private ValidatorReport CreateReport(Observation seen, ValidatorRpc rpc, LeaderOutlook? outlook)
    {
        var (node, set, pod, status) = seen;
        var report = ValidatorSurvey.Report(node.Name, status, outlook) with
        {
            Pod = pod,
            Loss = status.Identity is null ? KubeletHealthRules.FindLoss(rpc.Kubelet, node.Name, cluster.NodeFor(node)) : null,
            IsEnding = status.Identity is not null && rpc.IsEnding,
            QueryAdvice = status.QueryAdvice,
        };
        if (set is null)
        {
            return report;
        }

        return report with
        {
            PendingPod = status.State == ValidatorState.Stopped ? PendingPod.Explain(set, rpc.Pod, cluster.NodeFor(node)) : null,
            SecondHolder = SecondHolders.Find(set, sets),
            Pair = set.Pair,
            // The arguments may name a keypair file instead of the address.
            VoteAccount = set.VoteAccount is { } account && ValidatorAnswers.IsKey(account) ? account : null,
        };
    }

    private async Task<ValidatorReport> WithDisksAsync(
        ValidatorReport report,
        Observation seen,
        ValidatorRpc rpc,
        CancellationToken cancellationToken
    )
    {
        if (seen.Status.State == ValidatorState.Absent || rpc.Kubelet == KubeletReachability.Missed)
        {
            return report;
        }

        return report with
        {
            Disks = await FindDisksAsync(seen.Node, cancellationToken),
        };
    }

    /// <summary>Adds the role and the vote age, if the client knows the validator's vote account.</summary>
    private static async Task<ValidatorReport> WithRoleAsync(
        ValidatorReport report,
        Observation seen,
        ValidatorRpc rpc,
        CancellationToken cancellationToken
    )
    {
        var status = seen.Status;
        var namesVoteAccount = seen.Set?.VoteAccount is not null;
        var mayVote = namesVoteAccount || status.IsDelinquent is not null;
        if (!mayVote || status.Identity is not { } identity)
        {
            return report;
        }

        if (await rpc.FindVoteAccountAsync(report.VoteAccount, identity, cancellationToken) is not { } account)
        {
            return report;
        }

        var role = ValidatorRoles.Find(identity, account, isInPair: namesVoteAccount && report.Pair is not null);
        return report.WithVoteAge(status.KeepsUp ? status.Slot - account.LastVote : null) with
        {
            Role = role,
            VoteAccount = account.Address,
            AccountIdentity = account.Identity,
            Delinquent = role == ValidatorRoles.Spare ? null : report.Delinquent,
        };
    }

    private static async Task<ValidatorReport> WithAccountsAsync(
        ValidatorReport report,
        string identity,
        ValidatorRpc rpc,
        CancellationToken cancellationToken
    )
    {
        var production = await rpc.FindProductionAsync(identity, cancellationToken);
        return report with
        {
            IdentityLamports = await rpc.FindBalanceAsync(identity, cancellationToken),
            VoteAccountLamports = report.VoteAccount is { } address ? await rpc.FindBalanceAsync(address, cancellationToken) : null,
            LeaderSlots = production?.LeaderSlots,
            SkippedSlots = production?.Skipped,
        };
    }

    private async Task<IReadOnlyList<DiskSpace>?> FindDisksAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var disks = await fleet.Node(node).DiskSpaceAsync(cancellationToken);
            return disks?.Select(disk => new DiskSpace(disk.Key, disk.Value.Size, disk.Value.Free)).ToList();
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    private async Task<ValidatorPodStatus> FindPodAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        var id = set.PodId;
        var name = $"{id.Namespace}/{id.Name}";
        try
        {
            var pods = await _pods.GetOrAdd(id.Namespace, ns => new(() => kubernetes.FindPodsAsync(ns, "", cancellationToken))).Value;
            var pod = pods.FirstOrDefault(pod => pod.Name == id.Name);
            var state = pod switch
            {
                null => "missing",
                { Ready: true } => "ready",
                { IsRunning: true } => "not ready",
                _ => "pending",
            };
            var missing = state == "pending" ? await kubernetes.FindMissingSecretAsync(set, cancellationToken) : null;
            var problem = missing is null ? pod?.Problem : $"it waits for the Secret {missing.Name}, which does not exist";
            return new(name, state, problem, pod is not null && await IsOutdatedAsync(set, cancellationToken));
        }
        catch (SlipwayException error)
        {
            return new(name, "unknown", error.Message, Outdated: false);
        }
    }

    /// <summary>True if the pod needs a restart to match its StatefulSet. A difference only in the scripts does not count.</summary>
    private async Task<bool> IsOutdatedAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        if (!set.HasOnlyOlderPod)
        {
            return false;
        }

        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        return pod is not { IsFromManifest: false } || pod.Checksum != set.Template.Checksum;
    }

    private sealed record Observation(NodeSpec Node, StatefulSetView? Set, ValidatorPodStatus? Pod, ValidatorStatus Status);
}
