using System.Collections.Concurrent;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>Tracks for the validator gate which validators are running, which are down, and which a run has stopped.</summary>
/// <param name="spec">Includes the nodes that the run skips, because their validators count too.</param>
internal sealed class ValidatorRoster(
    ClusterSpec spec,
    ValidatorRpcFinder clients,
    LastingFaultDetector troubles,
    CiliumFacts facts,
    ICluster kubernetes,
    StateFolder folder,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    /// <summary>How long the state folder keeps the record that Slipway stopped a validator and expects it to start again.</summary>
    private static readonly TimeSpan s_recordLifetime = TimeSpan.FromDays(1);

    /// <summary>The voting identity of each node when it passed the gate. An identity that was set manually is lost in a restart.</summary>
    private readonly ConcurrentDictionary<string, string> _voters = [];

    /// <summary>The nodes that passed the gate. If their validator still responds, it may just not have stopped yet.</summary>
    private readonly HashSet<string> _stopping = [];

    private readonly HashSet<string> _warned = [];

    private readonly Lock _lock = new();

    public static ValidatorRoster For(RunContext run, ValidatorRpcFinder clients, LastingFaultDetector troubles) =>
        new(run.Desired.Spec, clients, troubles, CiliumFacts.For(run), run.Kubernetes, run.Folder, run.Facts, run.Log, run.Clock);

    /// <summary>
    /// False if no validator can be running on the node, for example on a machine that this run installed or before Cilium is installed.
    /// </summary>
    public async Task<bool> MayRunAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (
            latest.Blank.Contains(node.Name)
            || EtcdBootstrap.HasHappened(spec, latest.Snapshot()) == false
            || await FindValidatorsAsync([node], cancellationToken) is []
        )
        {
            return false;
        }

        if (!latest.Cluster.ApiReady || latest.Cluster.Release is not null)
        {
            return true;
        }

        try
        {
            await facts.ObserveReleaseAsync(cancellationToken);
            return latest.Cluster.Release is not null;
        }
        catch (SlipwayException)
        {
            return true;
        }
    }

    public async Task<ValidatorStatus> AskAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var status = await AskClientAsync(node, cancellationToken);
        bool isDeployed;
        try
        {
            var set = (await kubernetes.ValidatorsAsync(cancellationToken)).WantedOn(node).FirstOrDefault();
            isDeployed = set is not null;
            if (
                status.State == ValidatorState.Absent
                && set is not null
                && (await kubernetes.FindPodAsync(set.PodId, cancellationToken))?.Containers.Any(one => one.IsReady) == true
            )
            {
                status = ValidatorStatus.OnOtherPorts;
            }
        }
        catch (SlipwayException error)
        {
            return status.State == ValidatorState.Absent ? new(ValidatorState.Silent, $"cannot be looked up: {error.Message}") : status;
        }

        lock (_lock)
        {
            var wasStopped = IsRemembered(folder.ValidatorRecord, node);
            if (status.State == ValidatorState.CaughtUp && !_stopping.Contains(node.Name))
            {
                Forget(folder.ValidatorRecord, node);
                Forget(folder.RestartRecord, node);
            }

            return status.State == ValidatorState.Absent && (isDeployed || wasStopped)
                ? ValidatorStatus.Stopped
                : status with
                {
                    IsDeployed = isDeployed,
                };
        }
    }

    /// <param name="late">The nodes whose validators were down before this run stopped them.</param>
    /// <returns>The other validators that are down and that block this node's restart.</returns>
    public async Task<List<DownValidator>> FindDownAsync(NodeSpec node, ICollection<string> late, CancellationToken cancellationToken)
    {
        List<DownValidator> down = [];
        NodeSpec[] named = [.. spec.Nodes, node];

        // Also check Kubernetes nodes that are not in the spec. Their name is enough to query them.
        var unnamed = (latest.Cluster.Nodes ?? [])
            .Where(seen => !named.Any(known => known.Name == seen.Name || seen.InternalAddresses.Contains(known.Address)))
            .Select(seen => node with { Name = seen.Name, Address = "", Profile = null, Layout = null });
        var others = spec.Workers.Where(other => other.Name != node.Name).Concat(unnamed);
        foreach (var other in await FindValidatorsAsync(others, cancellationToken))
        {
            if (await AskAsync(other, cancellationToken) is not { IsDown: true } status)
            {
                continue;
            }

            if (!await HoldsBackAsync(other, node, late.Contains(other.Name), cancellationToken))
            {
                WarnOnce($"the validator of {other.Name} is down or behind; {node.Name} does not depend on it, and goes on");
                continue;
            }

            var trouble = await FindTroubleAsync(other, status, cancellationToken);
            down.Add(new(other, status.Reason + (trouble is null && HasForeignCordon(other) ? ", and the node is cordoned" : ""), trouble));
        }

        return down;
    }

    public async Task<Advice?> FindTroubleAsync(NodeSpec node, ValidatorStatus status, CancellationToken cancellationToken) =>
        status.LacksOwnBlock
            ? ValidatorGateMessages.Stands(spec.ValidatorOn(node.Name))
            : await troubles.FindAsync(node.Name, cancellationToken);

    public bool HasForeignCordon(NodeSpec node) => latest.Cluster.NodeFor(node) is { HasForeignCordon: true };

    public void NoteStop(NodeSpec node, ValidatorStatus own)
    {
        if (own is { IsDelinquent: false, Identity: { } voter })
        {
            _voters[node.Name] = voter;
        }

        lock (_lock)
        {
            _stopping.Add(node.Name);
            if (spec.ValidatorOn(node.Name) is not null && !own.IsDown)
            {
                Remember(folder.RestartRecord, node);
            }

            if (own is { IsDeployed: false, State: ValidatorState.CaughtUp or ValidatorState.Behind })
            {
                // This validator has no StatefulSet, so save a record that it was running. Otherwise, neither this run nor the next could
                // notice if it does not come back.
                Remember(folder.ValidatorRecord, node);
            }
        }
    }

    public void NoteCaughtUp(NodeSpec node)
    {
        lock (_lock)
        {
            Forget(folder.RestartRecord, node);
        }
    }

    public void NoteReturn(NodeSpec node, bool wasAwaited)
    {
        lock (_lock)
        {
            _stopping.Remove(node.Name);
            if (wasAwaited)
            {
                Forget(folder.ValidatorRecord, node);
            }
        }
    }

    /// <summary>Queries the validator client. A client that lost its voting identity in a restart counts as behind.</summary>
    private async Task<ValidatorStatus> AskClientAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        // A machine that has not joined Kubernetes runs no pod that could be queried.
        if (latest.Cluster.Nodes is not null && latest.Cluster.NodeFor(node) is null)
        {
            return ValidatorStatus.Absent;
        }

        var rpc = await clients.FindAsync(node, cancellationToken);
        var status = await rpc.AskStatusAsync(cancellationToken);
        if (status.State != ValidatorState.CaughtUp)
        {
            return status;
        }

        if (status.SlotsBehind is null)
        {
            WarnOnce($"{node.Name}: its validator {status.Reason}");
        }

        if (_voters.TryGetValue(node.Name, out var voter) && status.IsDelinquent is null && status.Identity != voter)
        {
            // A failover tool may have moved the identity to a spare meanwhile.
            rpc = await clients.FindAsync(node, cancellationToken);
            if (!await rpc.VotesAsync(voter, cancellationToken))
            {
                return new(ValidatorState.Behind, $"runs as {status.Identity}, and its previous identity {voter} votes nowhere");
            }
        }

        return status;
    }

    /// <summary>
    /// True if the validator that is down blocks this node's restart: either this node is its backup, or the change that broke it may break
    /// this node too.
    /// </summary>
    private async Task<bool> HoldsBackAsync(NodeSpec down, NodeSpec node, bool wasDownBefore, CancellationToken cancellationToken)
    {
        try
        {
            var sets = await kubernetes.ValidatorsAsync(cancellationToken);
            var other = sets.WantedOn(down).FirstOrDefault();
            var own = sets.WantedOn(node).FirstOrDefault();
            if (other is null || own is null || RestartDependencies.MayStandIn(other, own))
            {
                return true;
            }

            if (RestartDependencies.MayShareCluster(other, own) && IsRemembered(folder.RestartRecord, down))
            {
                return true;
            }

            if (wasDownBefore)
            {
                return false;
            }

            var otherPod = await kubernetes.FindPodAsync(other.PodId, cancellationToken);
            var ownPod = await kubernetes.FindPodAsync(own.PodId, cancellationToken);
            return RestartDependencies.WarnsOfImage(other, otherPod, own, ownPod);
        }
        catch (SlipwayException)
        {
            return true;
        }
    }

    private async Task<List<NodeSpec>> FindValidatorsAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        IReadOnlyList<StatefulSetView> sets = [];
        try
        {
            sets = latest.Cluster.ApiReady ? await kubernetes.ValidatorsAsync(cancellationToken) : [];
        }
        catch (SlipwayException error)
        {
            WarnOnce($"validators are known by the spec and by the labels of nodes alone: {error.Message}");
        }

        return [.. nodes.Where(node => DeployedValidator.MayRunOn(node, latest.Cluster, sets))];
    }

    private void WarnOnce(string warning)
    {
        lock (_lock)
        {
            if (_warned.Add(warning))
            {
                log.Notice(warning, warning: true);
            }
        }
    }

    private void Remember(string record, NodeSpec node) =>
        NodeRecords.Change(record, StateJson.Default.Times, stopped => stopped[node.Name] = clock.Time.GetUtcNow());

    private bool IsRemembered(string record, NodeSpec node) =>
        NodeRecords.Read(record, StateJson.Default.Times).TryGetValue(node.Name, out var at)
        && clock.Time.GetUtcNow() - at < s_recordLifetime;

    private void Forget(string record, NodeSpec node)
    {
        if (IsRemembered(record, node))
        {
            NodeRecords.Change(record, StateJson.Default.Times, stopped => stopped.Remove(node.Name));
        }
    }
}

internal sealed record DownValidator(NodeSpec Node, string Reason, Advice? Trouble = null);
