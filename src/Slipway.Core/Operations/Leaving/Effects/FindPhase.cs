using Slipway.Core.Configs.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Looks at the node that leaves and at all that must do without it, and ends the run before it makes a change that harms.
/// </summary>
internal sealed class FindPhase(
    Departure departure,
    ClusterSpec before,
    ClusterSpec wanted,
    DepartureFacts facts,
    ReinstallCheck reinstall,
    IFacts latest
) : Phase
{
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAsync(before, cancellationToken);
        if (DepartureRefusals.Find(departure, before, wanted, latest.Snapshot()) is { } refusal)
        {
            throw LeavingRun.Refuse(refusal);
        }

        if (departure.Returns && DeparturePlanner.Reset(departure, latest.Snapshot()).Count > 0)
        {
            await reinstall.RunAsync(departure.Node, cancellationToken);
        }
    }
}

/// <summary>The preflight comes after the wipe, when it is too late to find that the machine cannot be installed again.</summary>
internal sealed class ReinstallCheck(RunContext run)
{
    public async Task RunAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        // 'up' needs every control plane.
        await new ConnectPhase(run).ObserveAsync(cancellationToken);
        foreach (var check in DayZero.InstallChecks(run))
        {
            await check.RunAsync(cancellationToken);
        }

        await ConfigDryRun.For(run).RunAsync([node], cancellationToken);
    }
}
