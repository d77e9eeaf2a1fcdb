using System.Globalization;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Carries out the steps of one node that leaves its cluster, in the order of this file.</summary>
/// <param name="before">The spec with all nodes that leave.</param>
/// <param name="wanted">The spec without the nodes that leave for good.</param>
internal sealed class DepartureSteps(
    Departure departure,
    ClusterSpec before,
    ClusterSpec wanted,
    LocalFacts local,
    NodeFacts nodes,
    KubernetesFacts api,
    NodeWaiter waiter,
    ReinstallCheck reinstall,
    NodeDrain drain,
    EtcdBackup backup,
    DataGuard guard,
    DownRequest request,
    WipeWayBack wayBack,
    ResetFile resets,
    ITalosFleet fleet,
    ICluster kubernetes,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const string Blank = "the machine is blank, in maintenance mode";

    private readonly NodeSpec _node = departure.Node;

    private IEnumerable<NodeSpec> Others => before.ControlPlanes.Where(other => other.Name != _node.Name);

    private ObservedState Seen => latest.Snapshot();

    public static DepartureSteps For(RunContext run, Departure departure, ClusterSpec before, ClusterSpec wanted) =>
        new(
            departure,
            before,
            wanted,
            LocalFacts.For(run),
            NodeFacts.For(run),
            KubernetesFacts.For(run),
            NodeWaiter.For(run),
            new ReinstallCheck(run),
            NodeDrain.For(run, ValidatorGate.For(run, wipes: true)),
            EtcdBackup.For(run),
            DataGuard.For(run, before),
            DownRequest.For(run),
            WipeWayBack.For(run),
            new ResetFile(run.Folder),
            run.Ports.Fleet,
            run.Kubernetes,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    /// <summary>Observes the node and all that must do without it, and ends the run before it makes a change that harms.</summary>
    public async Task FindAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(Others.Prepend(_node), ObservationDepth.Full, cancellationToken);
        if (departure.Returns || !departure.IsDead)
        {
            await AwaitAnswerAsync(cancellationToken);
        }

        await nodes.ObserveEtcdAsync(before.ControlPlanes, cancellationToken);
        await ObserveKubernetesAsync(cancellationToken);
        DataGuard.ThrowIfRefused(DepartureRefusals.Find(departure, before, wanted, Seen), "nothing was changed");
        if (departure.Returns && DeparturePlanner.Steps.Any(step => step.Plan(departure, Seen).Count > 0))
        {
            await reinstall.RunAsync(_node, cancellationToken);
        }
    }

    public async Task DrainAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await drain.CheckAsync([_node], cancellationToken);
            await effects.EffectAsync(action, () => drain.DrainAsync(_node, cancellationToken));
        }
    }

    /// <summary>Stands in the place of a drain that was turned off: a validator is still not stopped before it is idle.</summary>
    public Task AwaitValidatorAsync(CancellationToken cancellationToken) =>
        DeparturePlanner.HasPods(departure, Seen) ? drain.AwaitValidatorAsync(_node, cancellationToken) : Task.CompletedTask;

    /// <summary>As the others list them: the node that leaves may know less than they do.</summary>
    public Task ObserveMembersAsync(CancellationToken cancellationToken) => nodes.ObserveEtcdAsync(Others, cancellationToken);

    /// <summary>Takes a member out of etcd, which is saved first: by its own node while that runs, else by another control plane.</summary>
    public async Task LeaveEtcdAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await ObserveOthersAsync(cancellationToken);
            DataGuard.ThrowIfRefused(DepartureRefusals.Find(departure, before, wanted, Seen), Untouched);
            await backup.SaveAsync(cancellationToken);
            await effects.EffectAsync(action, () => clock.WaitUntilAsync(
                    $"{_node.Name} has left etcd",
                    clock.Options.EtcdTimeout,
                    token => TryToLeaveAsync(action, token),
                    reason => new SlipwayException(FailureReason.TimedOut, $"{_node.Name} ({_node.Address}) could not be taken out of etcd")
                    {
                        Node = _node.Name,
                        Expected = "etcd without this member",
                        Found = reason,
                        Step = NextStep.Do(
                            new ManualStep.Wait(),
                            "the machine was not wiped; check the other control planes with 'slipway status', then run the same "
                                + "command to continue"
                        ),
                    },
                    cancellationToken
                ));
        }
    }

    /// <summary>Wipes the machine, and waits until it is in maintenance mode: only then is it certain that it forgot the cluster.</summary>
    public async Task ResetAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (DeparturePlanner.HasLostAddress(departure, Seen))
        {
            // No wipe is planned then. If the address changed hands during the run, the node may still run elsewhere.
            DataGuard.ThrowIfRefused(DepartureRefusals.Find(departure, before, wanted, Seen), Untouched);
        }

        wayBack.KeepUpgradeMark(_node);
        foreach (var action in actions)
        {
            await ObserveOthersAsync(cancellationToken);
            DataGuard.ThrowIfRefused(DepartureRefusals.FindBeforeWipe(departure, before, wanted, Seen), Untouched);
            await guard.CheckWipeAsync(_node, action, Untouched, cancellationToken);
            await effects.EffectAsync(action, () => WipeAsync(cancellationToken));
        }

        if (departure.Returns && DeparturePlanner.IsBlank(latest.Nodes.GetValueOrDefault(_node.Name)))
        {
            resets.Note(_node.Name, clock.Time.GetUtcNow());
            local.Observe();
        }
    }

    /// <summary>
    /// Deletes the validators that the plan has named and that are still the node's: an operator may have moved one while the node was
    /// drained and wiped. Ends the run when the node has another.
    /// </summary>
    public async Task DeleteValidatorsAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        List<DeployedValidator> found = [];
        await api.AwaitAsync(async token => found = [.. await ValidatorFacts.FindAsync(kubernetes, _node, token)], cancellationToken);
        foreach (var (action, planned) in actions.Zip(departure.Validators ?? []))
        {
            if (found.Find(validator => validator.StatefulSet == planned.StatefulSet) is not { } now)
            {
                log.Notice($"{planned.StatefulSet} is not the validator of {_node.Name} any more; nothing of it is deleted");
                continue;
            }

            found.Remove(now);
            var agreed = now.Secret == planned.Secret ? now : now with { Secret = null };
            await effects.EffectAsync(action, () => api.AwaitAsync(token => DeleteAsync(agreed, token), cancellationToken));
        }

        if (found is [var other, ..])
        {
            throw new SlipwayException(FailureReason.NotApproved, $"{_node.Name}: not in the approved plan: delete {other.StatefulSet}")
            {
                Node = _node.Name,
                Step = NextStep.Retry(
                    "it was created since, or Kubernetes did not answer before; run the same command again for a new plan"
                ),
            };
        }
    }

    public Task ObserveKubernetesAsync(CancellationToken cancellationToken) => api.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

    /// <summary>Kubernetes then deletes what is left of the node's pods.</summary>
    public async Task DeleteNodeAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var id = new ManifestId("v1", "Node", "", DeparturePlanner.FindNode(departure, Seen)!.Name);
            await effects.EffectAsync(action, () => api.AwaitAsync(token => kubernetes.DeleteAsync(id, token), cancellationToken));
        }
    }

    /// <summary>The state in which a refusal after the drain leaves the node.</summary>
    private string Untouched =>
        departure.IsDead ? "etcd was not changed"
        : departure.SkipsDrain ? "the machine was not wiped"
        : "the machine was not wiped, and stays cordoned until 'slipway up' uncordons it";

    /// <summary>A drain takes minutes, and a run may have been stopped for hours, in which control planes may have come or gone.</summary>
    private async Task ObserveOthersAsync(CancellationToken cancellationToken)
    {
        await nodes.ObserveAsync(Others, ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(Others, cancellationToken);
    }

    /// <summary>A machine that an earlier run has wiped may be on its way back, and must not be drained meanwhile.</summary>
    private async Task AwaitAnswerAsync(CancellationToken cancellationToken)
    {
        var isLate = false;
        try
        {
            await waiter.WaitAsync(_node, "the machine answers on its Talos API", clock.Options.InstallTimeout, Answers, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            var fixes = new NodeFixes(before, _node, Seen);
            var wayOut = departure.IsRemoved
                ? NextStep.Do(new ManualStep.Retry("--dead"), "if it is gone for good, add --dead")
                : fixes.WayOut;
            var bringBack = fixes.IsUnlisted ? wayOut : fixes.PowerOn("start the machine and run the same command again").Or(wayOut);
            throw new SlipwayException(FailureReason.Unreachable, $"{_node.Name} ({_node.Address}) does not answer", error)
            {
                Node = _node.Name,
                Expected = error.Expected,
                Found = error.Found,
                Step = isLate ? fixes.PowerOn($"check the machine's console; {LateAnswer.Hint}") : bringBack,
            };
        }

        bool Answers(NodeObservation seen)
        {
            isLate = seen.Failure?.IsLate == true;
            var goesDown = seen.Stage is NodeStage.Resetting or NodeStage.Rebooting or NodeStage.ShuttingDown or NodeStage.Upgrading;
            return seen.IsBlank || (seen.Mode == NodeMode.Configured && !goesDown);
        }
    }

    /// <summary>Null when etcd does not list the member any more. An answer may be lost on its way, so the list counts.</summary>
    private async Task<string?> TryToLeaveAsync(PlannedAction action, CancellationToken cancellationToken)
    {
        try
        {
            await ObserveMembersAsync(cancellationToken);
            if (latest.Cluster.Etcd is null)
            {
                return latest.Cluster.Gaps.Etcd ?? "no control plane lists the members of etcd";
            }

            if (DeparturePlanner.FindMember(departure, Seen) is not { } member)
            {
                return null;
            }

            var runs = DeparturePlanner.Runs(departure, Seen) && latest.Nodes.GetValueOrDefault(_node.Name)?.EtcdMemberId == member.Id;
            await guard.CheckRemovalAsync(_node, member, runs, action, cancellationToken);
            await (runs ? fleet.Node(_node).EtcdLeaveAsync(cancellationToken) : RemoveAsync(member, cancellationToken));
            await ObserveMembersAsync(cancellationToken);
            return DeparturePlanner.FindMember(departure, Seen) is null ? null : "etcd still lists the member";
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason) || error.Reason == FailureReason.NotFound)
        {
            // A member that is not found was removed since it was listed.
            return error.Message;
        }
    }

    private Task RemoveAsync(EtcdMember member, CancellationToken cancellationToken) =>
        fleet
            .Node(
                Others
                    .ExceptBy(latest.Cluster.StaleMembers, other => other.Name)
                    .First(other => latest.Nodes.GetValueOrDefault(other.Name) is { EtcdMemberId: not null })
            )
            .EtcdRemoveMemberAsync(ulong.Parse(member.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture), cancellationToken);

    private async Task WipeAsync(CancellationToken cancellationToken)
    {
        var running = latest.Nodes[_node.Name];
        var machine = fleet.Node(_node);
        await wayBack.KeepNetworkAsync(_node, running, cancellationToken);
        await request.SendAsync(_node, running, () => machine.ResetAsync(CancellationToken.None), cancellationToken);
        var after = await WipeWayBack.ExplainSilenceAsync(
            _node,
            waiter.WaitAsync(_node, Blank, clock.Options.InstallTimeout, seen => seen.IsBlank || HasRebooted(seen), cancellationToken)
        );
        if (!after.IsBlank)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{_node.Name} ({_node.Address}) rebooted, but it was not wiped")
            {
                Node = _node.Name,
                Expected = Blank,
                Found = NodeDescription.Describe(after),
                Step = NextStep.Retry("the machine's console says why; then run the same command to continue"),
            };
        }

        bool HasRebooted(NodeObservation seen) =>
            seen is { Mode: NodeMode.Configured, BootId: { } boot } && running.BootId is { } last && boot != last;
    }

    /// <summary>The Secret first: after an interruption it could not be found without its StatefulSet.</summary>
    private async Task DeleteAsync(DeployedValidator validator, CancellationToken cancellationToken)
    {
        if (validator.Secret is { } secret)
        {
            await kubernetes.DeleteAsync(secret, cancellationToken);
        }

        await kubernetes.DeleteAsync(validator.StatefulSet, cancellationToken);
    }
}
