using System.Collections.Concurrent;

namespace Slipway.Core.Validators.Effects;

/// <summary>Makes the report of one validator from its pod, its RPC and its node's disks.</summary>
/// <param name="sets">All validators of the cluster.</param>
internal sealed class ValidatorExaminer(ICluster kubernetes, ITalosFleet fleet, ClusterObservation cluster, IReadOnlyList<SetView> sets)
{
    /// <summary>Validators mostly share a namespace, whose pods are listed once.</summary>
    private readonly ConcurrentDictionary<string, Lazy<Task<IReadOnlyList<ClusterPod>>>> _pods = [];

    /// <param name="isWhole">False asks only what tells whether it conflicts with another validator.</param>
    public async Task<ValidatorReport> ExamineAsync(NodeSpec node, ValidatorRpc rpc, bool isWhole, CancellationToken cancellationToken)
    {
        var set = sets.WantedOn(node).FirstOrDefault();
        var pod = set is null ? null : await FindPodAsync(set, cancellationToken);
        var status =
            cluster.NodeFor(node) is null ? ValidatorStatus.Absent
            : isWhole ? await rpc.AskStatusAsync(cancellationToken)
            : await rpc.IdentifyAsync(cancellationToken);
        if (status.State == ValidatorState.Absent && pod is not null)
        {
            status = pod.State == "ready" ? ValidatorStatus.OnOtherPorts : ValidatorStatus.Stopped;
        }

        var stopped = sets.FirstOrDefault(one => one.Node == node.Name && one.IsStoppedOnPurpose);
        if (set is null && stopped is not null && status.Identity is null)
        {
            return ValidatorSurvey.Report(node.Name, ValidatorStatus.StoppedOnPurpose) with
            {
                StoppedOnPurpose = true,
                Pair = stopped.Pair,
                Disks = isWhole ? await FindDisksAsync(node, cancellationToken) : null,
            };
        }

        var gossip = isWhole && status.Identity is not null ? await rpc.FindInGossipAsync(status.Identity, cancellationToken) : null;
        var outlook = isWhole && status.Identity is { } key ? await rpc.FindOutlookAsync(key, !status.IsDown, cancellationToken) : null;
        var loss = status.Identity is null ? KubeletSigns.FindLoss(rpc.Kubelet, node.Name, cluster.NodeFor(node)) : null;
        var report = ValidatorSurvey.Report(node.Name, status, outlook) with
        {
            Pod = pod,
            Loss = loss,
            PendingPod =
                set is not null && status.State == ValidatorState.Stopped ? PendingPod.Explain(set, rpc.Pod, cluster.NodeFor(node)) : null,
            IsEnding = status.Identity is not null && rpc.IsEnding,
            Client = gossip?.Client,
            Version = gossip?.Version,
            BamConnected = rpc.HasBamUrl || gossip?.IsBamConnected == true ? gossip?.IsBamConnected : null,
            SecondHolder = set is null ? null : SecondHolders.Find(set, sets),
            Pair = set?.Pair,
            Disks =
                isWhole && status.State != ValidatorState.Absent && rpc.Kubelet != KubeletSign.Missed
                    ? await FindDisksAsync(node, cancellationToken)
                    : null,
        };
        var named = set?.VoteAccount;

        // The arguments may name a file in the place of the address.
        var address = named is not null && ValidatorAnswers.IsKey(named) ? named : null;
        var mayVote = named is not null || status.IsDelinquent is not null;
        if (
            status.Identity is not { } identity
            || !mayVote
            || (!isWhole && report.Pair is null)
            || await rpc.FindVoteAccountAsync(address, identity, cancellationToken) is not { } account
        )
        {
            return report with { VoteAccount = address };
        }

        var role = ValidatorRoles.Find(identity, account, isInPair: named is not null && report.Pair is not null);
        // A holder whose votes have stopped counts as behind, by the age of its last vote.
        var keepsUp = status.State == ValidatorState.CaughtUp || status.HasStoppedVoting;
        report = report.WithVoteAge(keepsUp ? status.Slot - account.LastVote : null) with
        {
            Role = role,
            VoteAccount = account.Address,
            AccountIdentity = account.Identity,
            Delinquent = role == ValidatorRoles.Spare ? null : report.Delinquent,
        };
        return isWhole && role == ValidatorRoles.Holder ? await WithAccountsAsync(report, identity, rpc, cancellationToken) : report;
    }

    /// <returns>Null also when the Secret cannot be read; the state of the pod then tells of Kubernetes' trouble.</returns>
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

    /// <summary>Corrects the report of a holder that looked like a spare, because its vote account names the next identity.</summary>
    public static Task<ValidatorReport> AsHolderAsync(ValidatorReport report, ValidatorRpc rpc, CancellationToken cancellationToken)
    {
        if (report.SlotsWithoutVote is { } slots)
        {
            report = report with { State = ValidatorState.Behind, Detail = ValidatorStatus.NotVoting(slots).Reason, SlotsBehind = slots };
        }

        return WithAccountsAsync(report with { Role = ValidatorRoles.Holder }, report.Identity!, rpc, cancellationToken);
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

    private async Task<ValidatorPodStatus> FindPodAsync(SetView set, CancellationToken cancellationToken)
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

    /// <summary>A pod that only lacks new scripts is not worth a restart.</summary>
    private async Task<bool> IsOutdatedAsync(SetView set, CancellationToken cancellationToken)
    {
        if (!set.HasOnlyOlderPod)
        {
            return false;
        }

        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        return pod is not { IsFromManifest: false } || pod.Checksum != set.Template.Checksum;
    }
}
