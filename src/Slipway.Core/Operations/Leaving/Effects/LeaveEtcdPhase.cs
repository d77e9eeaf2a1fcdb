using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>Takes a member out of etcd: by its own node while that runs, else by another control plane.</summary>
internal sealed class LeaveEtcdPhase(
    Departure departure,
    DepartureGuard guard,
    ITalosFleet fleet,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    private readonly NodeSpec _node = departure.Node;

    public override Task ObserveAsync(CancellationToken cancellationToken) => guard.ObserveMembersAsync(cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await guard.CheckRemovalAsync(cancellationToken);
            await effects.EffectAsync(action, () =>
                clock.RetryUntilAsync(clock.Options.EtcdTimeout, TryAsync, reason => OutOfTime(reason), cancellationToken)
            );
        }
    }

    /// <summary>Null when etcd does not list the member any more. An answer may be lost on its way, so the list counts.</summary>
    private async Task<string?> TryAsync(CancellationToken cancellationToken)
    {
        try
        {
            await guard.ObserveMembersAsync(cancellationToken);
            if (latest.Cluster.Etcd is null)
            {
                return latest.Cluster.Gaps.Etcd ?? "no control plane lists the members of etcd";
            }

            if (DeparturePlanner.FindMember(departure, latest.Snapshot()) is not { } member)
            {
                return null;
            }

            await RemoveAsync(member, cancellationToken);
            await guard.ObserveMembersAsync(cancellationToken);
            return DeparturePlanner.FindMember(departure, latest.Snapshot()) is null ? null : "etcd still lists the member";
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
        {
            return error.Message;
        }
    }

    private Task RemoveAsync(EtcdMember member, CancellationToken cancellationToken) =>
        !departure.IsDead && latest.Nodes.GetValueOrDefault(_node.Name) is { Mode: NodeMode.Configured, EtcdMemberId: not null }
            ? fleet.Node(_node).EtcdLeaveAsync(cancellationToken)
            : fleet
                .Node(guard.Others.First(other => latest.Nodes.GetValueOrDefault(other.Name) is { EtcdMemberId: not null }))
                .EtcdRemoveMemberAsync(
                    ulong.Parse(member.Id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
                    cancellationToken
                );

    private SlipwayException OutOfTime(string reason) =>
        new(FailureReason.TimedOut, $"{_node.Name} ({_node.Address}) could not be taken out of etcd")
        {
            Node = _node.Name,
            Expected = "etcd without this member",
            Found = reason,
            Hint = "the machine was not wiped; check the other control planes with 'slipway status', then run the same command to continue",
        };
}
