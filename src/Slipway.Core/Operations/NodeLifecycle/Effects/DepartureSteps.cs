using System.Globalization;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Runs the steps that take one node out of its cluster. The methods appear in execution order.</summary>
/// <param name="before">The spec that still contains all leaving nodes.</param>
/// <param name="wanted">The spec without the nodes that leave permanently.</param>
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
    NodeShutdownRequest request,
    WipeRecovery recovery,
    ResetFile resets,
    ITalosFleet fleet,
    ICluster kubernetes,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const string ExpectedAfterWipe = "the machine is blank, in maintenance mode";
    private const string NotWiped = "the machine was not wiped";
    private const string EtcdUnchanged = "etcd was not changed";

    private readonly NodeSpec _node = departure.Node;

    private IEnumerable<NodeSpec> OtherControlPlanes => before.ControlPlanes.Where(other => other.Name != _node.Name);

    private ObservedState Observed => latest.Snapshot();

    private DepartureState State => new(departure, Observed);

    private bool HasStepsLeft => DeparturePlanner.Steps.Any(step => step.Plan(departure, Observed).Count > 0);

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
            NodeShutdownRequest.For(run),
            WipeRecovery.For(run),
            new ResetFile(run.Folder),
            run.Ports.Fleet,
            run.Kubernetes,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    /// <summary>Observes the node and the cluster, and stops the run before its first change if the departure is unsafe.</summary>
    public async Task CheckAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await nodes.ObserveAsync(OtherControlPlanes.Prepend(_node), ObservationDepth.Full, cancellationToken);
        if ((departure.Returns || !departure.IsDead) && !State.IsPoweredOff)
        {
            await AwaitTalosApiAsync(cancellationToken);
        }

        await nodes.ObserveEtcdAsync(before.ControlPlanes, cancellationToken);
        await ObserveKubernetesAsync(cancellationToken);
        ThrowIfRefused(DataGuard.NothingChanged);

        if (departure.Returns && HasStepsLeft)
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

    /// <summary>Waits until the node's validator may stop. Used when the drain, which includes this wait, is skipped.</summary>
    public Task AwaitValidatorAsync(CancellationToken cancellationToken) =>
        State.MayHavePods ? drain.AwaitValidatorAsync(_node, cancellationToken) : Task.CompletedTask;

    /// <summary>Lists the etcd members on the other control planes, because the leaving node's list may be out of date.</summary>
    public Task ObserveMembersAsync(CancellationToken cancellationToken) => nodes.ObserveEtcdAsync(OtherControlPlanes, cancellationToken);

    /// <summary>
    /// Saves an etcd snapshot and removes the member. A running node leaves by itself; otherwise another control plane removes it.
    /// </summary>
    public async Task LeaveEtcdAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await ObserveOthersAsync(cancellationToken);
            ThrowIfRefused(OutcomeAfterDrain);
            await backup.SaveAsync(cancellationToken);
            await effects.EffectAsync(action, () => LeaveWithRetriesAsync(action, cancellationToken));
        }
    }

    /// <summary>
    /// Wipes the machine, and waits until it is in maintenance mode or has powered off. This step runs even if no wipe is planned,
    /// such as when the machine is already blank or another node has its address.
    /// </summary>
    public async Task ResetAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        ThrowIfAddressChangedHands();
        recovery.KeepUpgradeMark(_node);
        foreach (var action in actions)
        {
            await CheckAndWipeAsync(action, cancellationToken);
        }

        if (departure.Returns && State.IsBlank)
        {
            RecordWipe();
        }
    }

    /// <summary>
    /// Deletes the planned validators that still belong to the node: an operator may have moved one during the drain or the wipe. Stops the
    /// run if the node has a validator that the plan did not show.
    /// </summary>
    public async Task DeleteValidatorsAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var found = await ListValidatorsAsync(cancellationToken);
        foreach (var (action, planned) in actions.Zip(departure.Validators ?? []))
        {
            if (found.Find(validator => validator.StatefulSet == planned.StatefulSet) is not { } current)
            {
                log.Notice($"{planned.StatefulSet} is not the validator of {_node.Name} any more; nothing of it is deleted");
                continue;
            }

            found.Remove(current);

            await effects.EffectAsync(action, () =>
                api.AwaitAsync(token => kubernetes.DeleteAsync(current.StatefulSet, token), cancellationToken)
            );
        }

        if (found is [var other, ..])
        {
            throw new SlipwayException(FailureReason.NotApproved, $"{_node.Name}: not in the approved plan: delete {other.StatefulSet}")
            {
                Node = _node.Name,
                Step = NextStep.Retry(
                    "it was created since, or Kubernetes did not respond before; run the same command again for a new plan"
                ),
            };
        }
    }

    /// <summary>Waits until the Kubernetes API responds, and observes its Nodes.</summary>
    public Task ObserveKubernetesAsync(CancellationToken cancellationToken) => api.AwaitApiAsync(cancellationToken);

    /// <summary>Deletes the Node object. Kubernetes then deletes the node's remaining pods.</summary>
    public async Task DeleteNodeAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var id = new ManifestId("v1", "Node", "", State.RegisteredNode!.Name);
            await effects.EffectAsync(action, () => api.AwaitAsync(token => kubernetes.DeleteAsync(id, token), cancellationToken));
        }
    }

    /// <summary>Describes the node's state for the error message of a refusal after the drain.</summary>
    private string OutcomeAfterDrain
    {
        get
        {
            var hasLeftEtcd = HasDone(DeparturePlanner.EtcdId);
            var leftEtcd = $"{_node.Name} was already taken out of etcd";
            if (departure.IsDead)
            {
                return hasLeftEtcd ? leftEtcd : EtcdUnchanged;
            }

            var wasDrained = HasDone(DeparturePlanner.DrainId);
            var machine = wasDrained ? $"{NotWiped}, and stays cordoned until 'slipway up' uncordons it" : NotWiped;
            return hasLeftEtcd ? $"{machine}; {leftEtcd}" : machine;
        }
    }

    /// <summary>Describes the node's state for the error message of a refused removal from etcd.</summary>
    private string OutcomeBeforeRemoval => departure.IsDead ? EtcdUnchanged : $"{EtcdUnchanged}; {OutcomeAfterDrain}";

    private bool HasDone(string phase) => effects.Done.Any(action => action.Phase == phase && action.Target == _node.Name);

    private void ThrowIfRefused(string outcome) =>
        DataGuard.ThrowIfRefused(DepartureRefusals.Find(departure, before, wanted, Observed), outcome);

    /// <summary>
    /// Observes the other control planes and etcd again. A drain takes minutes and a run may be suspended for hours, so control planes may
    /// have joined or left.
    /// </summary>
    private async Task ObserveOthersAsync(CancellationToken cancellationToken)
    {
        await nodes.ObserveAsync(OtherControlPlanes, ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(OtherControlPlanes, cancellationToken);
    }

    /// <summary>
    /// Waits until the machine responds and is not going down. An earlier run may have started a wipe, and the node must not be drained
    /// during it.
    /// </summary>
    private async Task AwaitTalosApiAsync(CancellationToken cancellationToken)
    {
        if (departure.PowersOff && State.Machine is { IsSilent: true })
        {
            log.Notice($"{_node.Name} does not respond; if an interrupted removal has powered it off, press Ctrl-C and add --dead");
        }

        var isLate = false;
        try
        {
            await waiter.WaitAsync(_node, "the machine responds on its Talos API", clock.Options.InstallTimeout, IsUp, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"{_node.Name} ({_node.Address}) does not respond", error)
            {
                Node = _node.Name,
                Expected = error.Expected,
                Found = error.Found,
                Step = SuggestForUnreachable(isLate),
            };
        }

        bool IsUp(NodeObservation seen)
        {
            isLate = seen.Failure?.IsLate == true;
            var goesDown = seen.Stage is NodeStage.Resetting or NodeStage.Rebooting or NodeStage.ShuttingDown or NodeStage.Upgrading;
            return seen.IsBlank || (seen.Mode == NodeMode.Configured && !goesDown);
        }
    }

    private NextStep SuggestForUnreachable(bool isLate)
    {
        var fixes = new NodeFixes(before, _node, Observed);
        if (isLate)
        {
            return fixes.PowerOn($"check the machine's console; {LateAnswer.Hint}");
        }

        var giveUp = departure.IsRemoved ? NextStep.Do(new ManualStep.Retry("--dead"), "if it is gone for good, add --dead") : fixes.WayOut;
        return fixes.IsUnlisted ? giveUp : fixes.PowerOn("start the machine and run the same command again").Or(giveUp);
    }

    private Task LeaveWithRetriesAsync(PlannedAction action, CancellationToken cancellationToken) =>
        clock.WaitUntilAsync(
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
                    $"{NotWiped}; check the other control planes with 'slipway status', then run the same command to continue"
                ),
            },
            cancellationToken
        );

    /// <summary>
    /// Makes one attempt to remove the member. Returns null once etcd no longer lists it, and otherwise the reason to retry. Success is
    /// read from the member list, because the response to a removal may be lost.
    /// </summary>
    private async Task<string?> TryToLeaveAsync(PlannedAction action, CancellationToken cancellationToken)
    {
        try
        {
            var beforeRequest = await ReadMembershipAsync(cancellationToken);
            if (beforeRequest.Member is not { } member)
            {
                return beforeRequest.ReasonToRetry;
            }

            var wasRequested = await TryRequestRemovalAsync(member, action, cancellationToken);
            if (!wasRequested)
            {
                // Talos reports no member ID while its etcd is slow, so observe the other control planes again before the next attempt.
                await nodes.ObserveAsync(OtherControlPlanes, ObservationDepth.Full, cancellationToken);
                return "no other control plane reports its etcd member ID";
            }

            var afterRequest = await ReadMembershipAsync(cancellationToken);
            return afterRequest.ReasonToRetry;
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason) || error.Reason == FailureReason.NotFound)
        {
            // NotFound means that the member was removed after it was listed.
            return error.Message;
        }
    }

    private async Task<Membership> ReadMembershipAsync(CancellationToken cancellationToken)
    {
        await ObserveMembersAsync(cancellationToken);
        if (latest.Cluster.Etcd is null)
        {
            return Membership.Unknown(latest.Cluster.Gaps.Etcd ?? "no control plane lists the members of etcd");
        }

        return State.EtcdMember is { } member ? Membership.Listed(member) : Membership.Gone;
    }

    /// <summary>Asks the node to leave, or another control plane to remove it. Returns false if there is no node to ask.</summary>
    private async Task<bool> TryRequestRemovalAsync(EtcdMember member, PlannedAction action, CancellationToken cancellationToken)
    {
        var leavesItself = State.NeedsWipe && State.Machine?.EtcdMemberId == member.Id;
        await guard.CheckRemovalAsync(_node, member, leavesItself, action, OutcomeBeforeRemoval, cancellationToken);
        if (leavesItself)
        {
            await fleet.Node(_node).EtcdLeaveAsync(cancellationToken);
            return true;
        }

        if (FindOtherCurrentMember() is not { } other)
        {
            return false;
        }

        var id = ulong.Parse(member.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        await fleet.Node(other).EtcdRemoveMemberAsync(id, cancellationToken);
        return true;
    }

    private NodeSpec? FindOtherCurrentMember() =>
        OtherControlPlanes
            .ExceptBy(latest.Cluster.StaleMembers, other => other.Name)
            .FirstOrDefault(other => latest.Nodes.GetValueOrDefault(other.Name) is { EtcdMemberId: not null });

    /// <summary>
    /// Checks again that the node may leave if another node responds at its address. In that case the wipe and its checks are skipped,
    /// although the leaving node may still run at another address.
    /// </summary>
    private void ThrowIfAddressChangedHands()
    {
        if (State.HasLostAddress)
        {
            ThrowIfRefused(OutcomeAfterDrain);
        }
    }

    private async Task CheckAndWipeAsync(PlannedAction action, CancellationToken cancellationToken)
    {
        await ObserveOthersAsync(cancellationToken);
        DataGuard.ThrowIfRefused(DepartureRefusals.FindBeforeWipe(departure, before, wanted, Observed), OutcomeAfterDrain);
        await guard.CheckWipeAsync(_node, action, OutcomeAfterDrain, cancellationToken);
        await effects.EffectAsync(action, () =>
            departure.PowersOff ? WipeAndPowerOffAsync(cancellationToken) : WipeAsync(cancellationToken)
        );
    }

    /// <summary>Records the wipe, so that a resumed run does not wipe the reinstalled machine again.</summary>
    private void RecordWipe()
    {
        resets.Note(_node.Name, clock.Time.GetUtcNow());
        local.Observe();
    }

    private async Task WipeAsync(CancellationToken cancellationToken)
    {
        var running = latest.Nodes[_node.Name];
        var machine = fleet.Node(_node);
        await recovery.KeepNetworkAsync(_node, running, cancellationToken);
        await request.SendAsync(_node, running, () => machine.ResetAsync(CancellationToken.None), cancellationToken);
        var restart = waiter.WaitAsync(
            _node,
            ExpectedAfterWipe,
            clock.Options.InstallTimeout,
            seen => seen.IsBlank || HasRebooted(running, seen),
            cancellationToken
        );
        ThrowIfNotWiped(await WipeRecovery.ExplainUnreachableAsync(_node, restart));
        local.NoteWipe(_node.Name);
    }

    private async Task WipeAndPowerOffAsync(CancellationToken cancellationToken)
    {
        var running = latest.Nodes[_node.Name];
        await request.SendAsync(_node, running, () => fleet.Node(_node).ResetAndPowerOffAsync(CancellationToken.None), cancellationToken);
        resets.NotePowerOff(_node.Name, running.BootId ?? "");
        local.Observe();
        var after = await waiter.WaitAsync(
            _node,
            "the machine powers off",
            clock.Options.InstallTimeout,
            seen => seen.IsSilent || seen.IsBlank || HasRebooted(running, seen),
            cancellationToken
        );
        ThrowIfNotWiped(after);

        // Talos stops its API before it wipes, and reboots if the wipe fails (Talos: v1alpha1_sequencer.go, Reset).
        log.Notice($"{_node.Name} no longer reports on its wipe; check that its machine is powered off", warning: true);
    }

    private void ThrowIfNotWiped(NodeObservation after)
    {
        if (after.Mode == NodeMode.Configured)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{_node.Name} ({_node.Address}) rebooted, but it was not wiped")
            {
                Node = _node.Name,
                Expected = "a machine without a config",
                Found = NodeDescription.Describe(after),
                Step = NextStep.Retry("the machine's console says why; then run the same command to continue"),
            };
        }
    }

    private static bool HasRebooted(NodeObservation before, NodeObservation seen) =>
        seen is { Mode: NodeMode.Configured, BootId: { } boot } && before.BootId is { } last && boot != last;

    /// <summary>Lists the node's validators, and retries until the Kubernetes API responds.</summary>
    private async Task<List<DeployedValidator>> ListValidatorsAsync(CancellationToken cancellationToken)
    {
        List<DeployedValidator> found = [];
        await api.AwaitAsync(async token => found = [.. await ValidatorFacts.FindAsync(kubernetes, _node, token)], cancellationToken);
        return found;
    }

    /// <summary>What the member list of etcd says about the leaving node.</summary>
    /// <param name="Member">Null unless etcd lists the node.</param>
    /// <param name="ReasonToRetry">Null only if the node is known to have left.</param>
    private sealed record Membership(EtcdMember? Member, string? ReasonToRetry)
    {
        public static Membership Gone => new(Member: null, ReasonToRetry: null);

        public static Membership Unknown(string reason) => new(Member: null, ReasonToRetry: reason);

        public static Membership Listed(EtcdMember member) => new(member, "etcd still lists the member");
    }
}
