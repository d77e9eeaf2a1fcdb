using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Checks a validator's next pod before a restart, a reboot or a new StatefulSet. The next pod must never become a second holder of the
/// staked identity (invariant 5). If the validator is running, the next pod must also be able to start (invariant 6). That second check is
/// skipped for a validator that is already down, so that it can be recovered.
/// </summary>
internal sealed class NextPodCheck(
    ClusterSpec spec,
    NextPodFactsReader successors,
    HolderFacts holders,
    DiskRecords disks,
    ICluster kubernetes,
    ITalosFleet fleet,
    IdentitySwitch identities,
    PostponedUpdates postponed,
    RunLog log,
    RunClock clock
)
{
    public static NextPodCheck For(RunContext run) =>
        new(
            run.Desired.Spec,
            NextPodFactsReader.For(run),
            HolderFacts.For(run),
            DiskRecords.For(run),
            run.Kubernetes,
            run.Ports.Fleet,
            IdentitySwitch.For(run),
            run.Postponed,
            run.Log,
            run.Clock
        );

    private StartMoment? AfterReboot => clock.Options.Drain.Skip ? null : StartMoment.AfterDrain;

    /// <summary>Checks, without changing anything, whether a node's validator can safely be stopped and started again.</summary>
    /// <param name="moment">When the replacement pod will start; null if the current pod is kept, as in a reboot without a drain.</param>
    /// <returns>The refusal, or null if the restart is safe.</returns>
    public async Task<SlipwayException?> FindRefusalAsync(NodeSpec node, StartMoment? moment, CancellationToken cancellationToken) =>
        (await JudgeAsync(node, moment, cancellationToken)).Refusal;

    /// <summary>Checks, without changing anything, whether the validators on these nodes can safely go through a reboot.</summary>
    /// <returns>
    /// The first refusal, or null. Also null if the Kubernetes API is unreachable: the reboot may fix that, and the run checks again.
    /// </returns>
    public async Task<SlipwayException?> FindRebootRefusalAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        try
        {
            var workers = nodes.Where(node => node.Role == NodeRole.Worker).ToList();
            var all = await InParallel.SelectAsync(workers, (node, token) => FindRefusalAsync(node, AfterReboot, token), cancellationToken);
            return all.FirstOrDefault(refusal => refusal is not null);
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    /// <summary>
    /// Checks that the node's validator can safely be stopped, then pulls the next pod's images and revokes any outdated holder record.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: the validator cannot safely be restarted.</exception>
    public async Task PrepareStopAsync(NodeSpec node, StartMoment? moment, CancellationToken cancellationToken)
    {
        var (refusal, set, successor) = await JudgeAsync(node, moment, cancellationToken);
        if (refusal is not null)
        {
            throw refusal;
        }

        if (successor is not null)
        {
            await PullAsync(successor, cancellationToken);
        }

        if (set is not null)
        {
            await PrepareStartAsync(set, cancellationToken);
        }
    }

    /// <summary>
    /// Prepares a validator's stop before a reboot. An unreachable Kubernetes API causes only a warning here, because the drain reports it.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: the validator cannot safely be restarted.</exception>
    public async Task CheckRebootAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            await PrepareStopAsync(node, AfterReboot, cancellationToken);
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
        {
            log.Notice($"{node.Name}: it is unknown whether its validator could start again: {error.Message}", warning: true);
        }
    }

    /// <summary>
    /// Checks all planned restarts and pulls their images. Call this before changing any StatefulSet, because afterwards any eviction would
    /// start the new pod.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: a validator cannot safely be restarted.</exception>
    public async Task PrepareChangesAsync(DesiredState desired, ObservedState observed, CancellationToken cancellationToken)
    {
        foreach (var successor in await CheckChangesAsync(desired, observed, cancellationToken))
        {
            await PullAsync(successor, cancellationToken);
        }
    }

    /// <summary>Runs the read-only part of <see cref="PrepareChangesAsync"/>.</summary>
    /// <exception cref="SlipwayException">Unsafe: a validator cannot safely be restarted.</exception>
    public async Task<IReadOnlyList<NextPodFacts>> CheckChangesAsync(
        DesiredState desired,
        ObservedState observed,
        CancellationToken cancellationToken
    )
    {
        var all = await successors.GatherPlannedAsync(desired, observed, cancellationToken);
        foreach (var successor in all)
        {
            if (successor.FindObstacle() is { } obstacle)
            {
                throw CannotStart(successor.Node, obstacle);
            }
        }

        return all;
    }

    /// <summary>
    /// Revokes outdated holder records before a pod starts. The term is a counter that increases with every identity switch. If a record on
    /// disk has a higher term than the validator's ConfigMap, the ConfigMap is updated.
    /// </summary>
    /// <exception cref="SlipwayException">
    /// Unsafe: a node is recorded as the holder, and it is unknown whether that record was revoked.
    /// </exception>
    public async Task PrepareStartAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        if (set.Voter is not { Nodes: [var node], VoteAccount: { } account } validator)
        {
            return;
        }

        var ledger = set.Template.Ledger ?? AgaveArguments.DefaultLedger;
        var (term, _) = await kubernetes.ReadTermAsync(validator, cancellationToken);
        var sets = await kubernetes.ValidatorsAsync(cancellationToken);
        HashSet<string> nodes =
        [
            node,
            .. sets.Where(other => other.VoteAccount == account).Select(other => other.Node),
            .. spec.Validators.Where(other => other.VoteAccount == account).SelectMany(other => other.Nodes),
        ];
        var records = await disks.ReadAsync(nodes, _ => ledger, account, cancellationToken);
        var newest = HolderRecord.FindNewestTerm(records.Values);
        var claimant = records.FirstOrDefault(one => one.Value.State == HolderRecord.Holder).Key;
        if (term == 0 && claimant is not null && nodes.Except(records.Keys).FirstOrDefault() is { } unread)
        {
            var map = ValidatorObjects.Term(validator.Name, validator.Namespace, 0).Id;
            throw new SlipwayException(FailureReason.Unsafe, $"the validator of {node} was not started: it could be a second holder")
            {
                Node = node,
                Found = $"{claimant} is recorded as the holder, {map} is missing, and the disk of {unread} cannot be read",
                Step = new NextStep($"if {claimant} votes, run", AdvisedCommand.Up)
                    .Or(NextStep.Do(new ManualStep.PowerOn(unread), $"Else bring {unread} back"), ". ")
                    .Append(
                        $", or let {claimant} start as a spare: kubectl create configmap "
                            + $"-n {map.Namespace} {map.Name} --from-literal={HolderScripts.TermKey}={newest + 1}; "
                            + "then run the same command again"
                    ),
            };
        }

        if (newest > term)
        {
            await identities.RevokeAsync(validator, newest, cancellationToken);
        }
    }

    /// <summary>Throws if the validator's pod cannot start, so that the run does not wait for it.</summary>
    /// <exception cref="SlipwayException">Preflight: the pod cannot start.</exception>
    public async Task ThrowIfStuckAsync(NodeSpec node, StatefulSetView set, CancellationToken cancellationToken)
    {
        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);

        // Check a pod that is already scheduled as if its node had been drained, because a cordon or competing pods can no longer block it.
        var moment = pod?.Node is null ? StartMoment.Now : StartMoment.AfterDrain;
        if (
            pod is not { IsUp: true }
            && (await successors.GatherAsync(node, set, moment, cancellationToken)).FindObstacle() is { } obstacle
        )
        {
            throw new SlipwayException(FailureReason.Preflight, $"the validator of {node.Name} cannot start: {obstacle.Cause}")
            {
                Node = node.Name,
                Step = obstacle.Step,
            };
        }
    }

    private async Task<(SlipwayException? Refusal, StatefulSetView? Set, NextPodFacts? Successor)> JudgeAsync(
        NodeSpec node,
        StartMoment? moment,
        CancellationToken cancellationToken
    )
    {
        // The next pod comes from the StatefulSet as it will be after a postponed update.
        var sets = (await kubernetes.ValidatorsAsync(cancellationToken))
            .Select(live => postponed.Find(live.Node) is { } wanted && wanted.Id == live.Id ? new(wanted) : live)
            .ToList();
        if (sets.WantedOn(node).FirstOrDefault() is not { } set)
        {
            return default;
        }

        if (SecondHolders.Find(set, sets) is { } twice)
        {
            return (Refuse(node, "it could become a second holder", $"its next pod {twice.Cause}", twice.Step), set, null);
        }

        if (await holders.FindUnnamedHolderAsync(set, isWiped: false, cancellationToken) is { } unnamed)
        {
            return (Refuse(node, unnamed.Message, unnamed.Found, unnamed.Step), set, null);
        }

        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        if (moment is null || (pod is not { IsUp: true } && !await HasLastCopyAsync(set, pod, cancellationToken)))
        {
            return (null, set, null);
        }

        var successor = await successors.GatherAsync(node, set, moment.Value, cancellationToken);
        return (successor.FindObstacle() is { } obstacle ? CannotStart(node, obstacle) : null, set, successor);
    }

    /// <summary>
    /// True if the identity Secret was deleted and the pod has the last copy of the key. A pod keeps its mounted files even while its
    /// validator keeps crashing.
    /// </summary>
    private async Task<bool> HasLastCopyAsync(StatefulSetView set, PodView? pod, CancellationToken cancellationToken)
    {
        var key = pod?.Phase == PodPhase.Running ? PodReference.FindIdentity(pod.Spec, set.Id.Namespace) : null;
        return key is not null && !await kubernetes.ExistsAsync(key.Id, cancellationToken);
    }

    private async Task PullAsync(NextPodFacts successor, CancellationToken cancellationToken)
    {
        var node = successor.Node;
        foreach (var image in successor.NewImages)
        {
            // Talos cannot use the pod's imagePullSecrets, and would retry the pull for 20 minutes.
            if (successor.Pod.FieldItems("imagePullSecrets").Any())
            {
                log.Notice($"{node.Name}: only kubelet can use the pod's imagePullSecrets, so {image} stays unchecked", warning: true);
                continue;
            }

            try
            {
                log.Report(node, "pulling images", image);
                await fleet.Node(node).PrefetchAsync(image, ImageStore.Kubernetes, cancellationToken);
            }
            catch (SlipwayException error)
            {
                var hint =
                    $"check the image's name and tag. If the spec has new registry settings, first run: slipway up --node {node.Name}";
                throw CannotStart(node, new($"{node.Name} cannot pull {image}: {error.Found ?? error.Message}", hint));
            }
        }

        if (PodJson.ListContainers(successor.Pod).Any(container => container.FieldText("imagePullPolicy") == "Always"))
        {
            log.Notice(
                $"{node.Name}: its validator starts only if the registry responds then; use a fixed tag, not 'latest'",
                warning: true
            );
        }
    }

    private static SlipwayException CannotStart(NodeSpec node, Advice obstacle) =>
        Refuse(node, "it could not start again", obstacle.Cause, obstacle.Step);

    private static SlipwayException Refuse(NodeSpec node, string reason, string found, NextStep step) =>
        new(FailureReason.Unsafe, $"the validator of {node.Name} was not stopped: {reason}")
        {
            Node = node.Name,
            Found = found,
            Step = step,
        };
}
