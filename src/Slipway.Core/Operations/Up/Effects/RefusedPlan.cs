using System.ComponentModel;
using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Maintenance.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Tells that 'up' would refuse a plan, before anybody is asked to approve it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RefusedPlan
{
    /// <param name="run">One whose cluster was looked at.</param>
    /// <returns>The refusal that a run would end with; null when it would go on.</returns>
    public static SlipwayException? Find(RunContext run) =>
        Catch(PhaseIds.Connect, () => FingerprintGate.For(run).ThrowIfUnproven(run.Wanted.Spec.Nodes))
        ?? Catch(PhaseIds.Preflight, DayZero.Preflight(run).ThrowIfRefused);

    /// <returns>The refusal of a plan that has to wait for a maintenance window; null when it may begin now.</returns>
    public static SlipwayException? FindClosedWindow(RunContext run, Plan plan) => MaintenanceGate.For(run).FindRefusal(plan);

    private static SlipwayException? Catch(string phase, Action check)
    {
        try
        {
            check();
            return null;
        }
        catch (SlipwayException refusal) when (refusal.Reason == FailureReason.Unsafe)
        {
            refusal.Phase = phase;
            return refusal;
        }
    }
}
