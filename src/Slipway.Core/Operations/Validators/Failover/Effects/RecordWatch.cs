using Slipway.Core.Daemon;
using Slipway.Core.Operating;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>Mends a <see cref="RecordFault"/> of one validator once it has lasted, as far as the spec allows.</summary>
internal sealed class RecordWatch(Action<ValidatorNews> tell)
{
    /// <summary>Each switch writes the new holder's record a moment before the term.</summary>
    private readonly Streak _lasting = new(TimeSpan.FromSeconds(3));

    public async Task MendAsync(
        ValidatorSpec validator,
        OperationRunner runner,
        PairObservation pair,
        Asked asked,
        CancellationToken cancellationToken
    )
    {
        var look = runner.ReadOnlyContext();
        var fault = RecordFault.Find(pair);
        var lasts = _lasting.HasHeld(asked, fault is not null) || fault?.Kind == RecordFaultKind.TwoHolders;
        if (fault is null || !lasts || !MayMend(fault, pair, validator, look.Desired.Spec) || await IsLeftByFailoverAsync())
        {
            return;
        }

        if (
            await new DaemonRecords(look.Kubernetes).FindAsync(cancellationToken) is not { Pause: not null }
            && await runner.RunUnattendedAsync(run => IdentitySwitch.For(run).SettleAsync(validator, cancellationToken), cancellationToken)
                is { } mended
        )
        {
            var deed = mended.Kind == RecordFaultKind.TwoHolders ? "ended the older holder" : "put back the term";
            tell(new(NewsKind.Mended, validator.Name, $"The daemon has {deed} of {validator.Name}. It found that {mended.Cause}."));
        }

        // Such a failover is closed when its holder votes, or else by a person.
        async Task<bool> IsLeftByFailoverAsync() =>
            fault.Kind == RecordFaultKind.LostTerm
            && pair.Term > 0
            && (await new SwitchHistory(look.Kubernetes).FindLastAsync(validator, cancellationToken))?.IsOpenFailoverTo(pair.Voter?.Node)
                == true;
    }

    private static bool MayMend(RecordFault fault, PairObservation pair, ValidatorSpec validator, ClusterSpec spec) =>
        pair.Members.All(member => Handover.IsAsInSpec(member, validator))
        && pair.Voter is not { Pod.IsEnding: true }
        && fault.Kind switch
        {
            RecordFaultKind.LostTerm => validator.Failover == FailoverMode.On || spec.Daemon.Policy != DaemonPolicy.Observe,
            RecordFaultKind.TwoHolders or RecordFaultKind.RevokedVoter => validator.Failover == FailoverMode.On,
            _ => false,
        };
}
