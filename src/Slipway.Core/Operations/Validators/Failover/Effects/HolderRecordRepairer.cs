using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Repairs a persistent <see cref="RecordFault"/> of one validator, as far as the spec allows.</summary>
internal sealed class HolderRecordRepairer(Action<ValidatorNotification> notify)
{
    /// <summary>
    /// Tracks how long a fault has lasted. A brief fault is normal, because a switch writes the new holder's record just before it updates
    /// the switch counter in Kubernetes.
    /// </summary>
    private readonly Streak _faultStreak = new(TimeSpan.FromSeconds(3));

    public async Task RepairAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        PairObservation pair,
        RequestTime asked,
        CancellationToken cancellationToken
    )
    {
        var readOnly = runner.ReadOnlyContext();
        var fault = RecordFault.Find(pair);
        var hasLasted = _faultStreak.HasHeld(asked, fault is not null);
        if (fault is null)
        {
            return;
        }

        var isDue = hasLasted || fault.Kind == RecordFaultKind.TwoHolders;
        if (!isDue || !MayRepair(fault, pair, validator, readOnly.Desired.Spec))
        {
            return;
        }

        if (fault.Kind == RecordFaultKind.LostTerm && pair.Term > 0)
        {
            // Do not repair the switch counter while a failover is unresolved. The counter is raised when the new holder's first vote, or
            // an operator, resolves that failover.
            var last = await new SwitchHistory(readOnly.Kubernetes).FindLastAsync(validator, cancellationToken);
            if (last is not null && last.IsOpenFailoverTo(pair.Voter?.Node))
            {
                return;
            }
        }

        if (await new DaemonRecords(readOnly.Kubernetes).FindAsync(cancellationToken) is { Pause: not null })
        {
            return;
        }

        if (await TrySettleAsync(validator, runner, pair, cancellationToken) is { } repaired)
        {
            var action = repaired.Kind == RecordFaultKind.TwoHolders ? "ended the older holder" : "put back the term";
            notify(
                new(
                    ValidatorNotificationKind.Mended,
                    validator.Name,
                    $"The daemon has {action} of {validator.Name}. It found that {repaired.Cause}."
                )
            );
        }
    }

    /// <returns>The repaired fault; null if the records have changed since they were judged.</returns>
    private static async Task<RecordFault?> TrySettleAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        PairObservation pair,
        CancellationToken cancellationToken
    )
    {
        var allowed = RecordRepair.Plan(pair)?.Intent ?? ActionIntent.Implied;
        try
        {
            return await runner.RunUnattendedAsync(
                run => IdentitySwitch.For(run).SettleAsync(validator, allowed, cancellationToken),
                cancellationToken
            );
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.NotApproved)
        {
            return null;
        }
    }

    private static bool MayRepair(RecordFault fault, PairObservation pair, ValidatorSpec validator, ClusterSpec spec)
    {
        var matchesSpec = pair.Members.All(member => Handover.IsAsInSpec(member, validator));
        if (!matchesSpec || pair.Voter is { Pod.IsEnding: true })
        {
            return false;
        }

        return fault.Kind switch
        {
            RecordFaultKind.LostTerm => validator.Failover == FailoverMode.On || spec.Daemon.Policy != DaemonPolicy.Observe,
            RecordFaultKind.TwoHolders or RecordFaultKind.RevokedVoter => validator.Failover == FailoverMode.On,
            _ => false,
        };
    }
}
