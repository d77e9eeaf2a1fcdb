using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Observes everything once more: the plan must be empty and every node must report that it is ready;
/// then the doctor's list must find nothing that fails. Findings of 'slipway verify' that need no probe pods become warnings.
/// </summary>
internal sealed class VerifyPhase(
    ConvergedCheck converged,
    ReplacedNetworking replaced,
    PoliciesInForce policies,
    FilterConditions filter,
    CheckupConditions checkups,
    EvidenceWarnings evidence,
    MountedVolumes volumes,
    BootstrapFile bootstrap,
    RunOptions options
) : Phase
{
    public static VerifyPhase For(RunContext run) =>
        new(
            ConvergedCheck.For(run),
            ReplacedNetworking.For(run),
            PoliciesInForce.For(run),
            FilterConditions.For(run),
            CheckupConditions.For(run),
            EvidenceWarnings.For(run),
            MountedVolumes.For(run),
            new(run.Folder),
            run.Options
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        bootstrap.EndDayZero();
        return Task.CompletedTask;
    }

    public override Verification Verify() =>
        Verify(converged.ObserveAsync) with
        {
            // Last but for the checkup, so that one broken disk holds up neither etcd nor Cilium nor policies.
            Then = new Verification(volumes.Create(), options.VerifyTimeout)
            {
                Then = new Verification([.. checkups.CreateForAll().Conditions, .. evidence.Create()], options.VerifyTimeout),
            },
        };

    /// <summary>For somebody who has just observed everything.</summary>
    /// <param name="examine">False for somebody who examines the nodes by himself.</param>
    public Verification VerifyObserved(bool examine) =>
        Verify(_ => Task.FromResult(converged.Evaluate())) with
        {
            Then = examine ? checkups.CreateForAll() : null,
        };

    /// <summary>Conditions that hold also while changes are pending.</summary>
    public Verification VerifyLive(Plan pending) => new([.. policies.CreateForLive(pending)], options.VerifyTimeout);

    private Verification Verify(Func<CancellationToken, Task<Verdict>> judge) =>
        new(
            [
                new Condition("no pending changes, and all nodes are ready", null, judge),
                replaced.IsGone(),
                .. policies.Create(),
                .. filter.Create(),
            ],
            options.VerifyTimeout
        );
}
