using System.Collections.Concurrent;

namespace Slipway.Core.Validators.Effects;

/// <summary>Prevents a run from stopping a node that became the holder through a concurrent switch while the run was waiting.</summary>
internal sealed class SwitchBarrier(ClusterSpec spec, PairAccess pairs, IdentityLock identities, ClientLogKeeper crashes, IFacts latest)
{
    /// <summary>The last known role of each node.</summary>
    private readonly ConcurrentDictionary<string, PairRole> _roles = [];

    public static SwitchBarrier For(RunContext run) =>
        new(run.Desired.Spec, PairAccess.For(run), run.Identities, ClientLogKeeper.For(run), run.Facts);

    /// <exception cref="SlipwayException">Unsafe: the node was a spare earlier in this run, and is the holder now.</exception>
    public async Task<PairRole> CheckRoleAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (FindPair(node) is not { } validator)
        {
            return PairRole.Unknown;
        }

        var role = FindRole(await pairs.ObserveAsync(validator, cancellationToken), node.Name);
        if (role == PairRole.Holder && _roles.GetValueOrDefault(node.Name) == PairRole.Spare)
        {
            throw BecameHolder(node, validator);
        }

        if (role != PairRole.Unknown)
        {
            _roles[node.Name] = role;
        }

        return role;
    }

    /// <inheritdoc cref="Rollouts.IValidatorGate.BlockSwitchesAsync"/>
    public async Task<IAsyncDisposable?> BlockAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        // Every restart, drain and reboot calls this just before the pod is deleted, so save the log of a crashed client here.
        if (latest.Cluster.ApiReady)
        {
            await crashes.KeepIfCrashedAsync(node.Name, cancellationToken);
        }

        if (FindPair(node) is not { } validator)
        {
            return null;
        }

        var wasHolder = _roles.GetValueOrDefault(node.Name) == PairRole.Holder;
        var held = await identities.AcquireAsync(validator.Name, cancellationToken);
        try
        {
            if (!wasHolder && await CheckRoleAsync(node, cancellationToken) == PairRole.Holder)
            {
                throw BecameHolder(node, validator);
            }

            return held;
        }
        catch (Exception)
        {
            await held.DisposeAsync();
            throw;
        }
    }

    private static PairRole FindRole(PairObservation pair, string node)
    {
        if (pair.On(node) is not { } member)
        {
            return PairRole.Unknown;
        }

        var holder = pair.Voter ?? pair.Recorded;
        if (member == holder || pair.IsStaked(member))
        {
            return PairRole.Holder;
        }

        if (holder is null && member.Record?.State == HolderRecord.Released)
        {
            return PairRole.Unknown;
        }

        var isSpare = member.Problem is null && (holder is not null || Handover.ObeysRecord(member));
        return isSpare ? PairRole.Spare : PairRole.Unknown;
    }

    private ValidatorSpec? FindPair(NodeSpec node) =>
        latest.Cluster.ApiReady && spec.ValidatorOn(node.Name) is { Nodes.Count: 2 } validator ? validator : null;

    private static SlipwayException BecameHolder(NodeSpec node, ValidatorSpec validator) =>
        new(FailureReason.Unsafe, $"{node.Name} was not taken down: it became the holder of {validator.Name} while this run waited")
        {
            Node = node.Name,
            Step = NextStep.Retry("run the same command again when 'slipway validator status' shows a spare that has caught up"),
            IsBusy = true,
        };
}

internal enum PairRole
{
    /// <summary>The node's pod cannot be queried, a switch away from the node is unfinished, or its validator has no second node.</summary>
    Unknown,
    Spare,
    Holder,
}
