using Slipway.Core.Cilium.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Running;

namespace Slipway.Core.Refusals.Effects;

/// <summary>Refuses what the running cluster would not survive.</summary>
internal sealed class HarmfulChangesCheck(
    NodeFacts nodeFacts,
    KubernetesFacts api,
    CiliumFacts cilium,
    PolicyFacts policies,
    DesiredState desired,
    IFacts latest,
    RunLog log
) : IPreflightCheck
{
    public static HarmfulChangesCheck For(RunContext run) =>
        new(NodeFacts.For(run), KubernetesFacts.For(run), CiliumFacts.For(run), PolicyFacts.For(run), run.Wanted, run.Facts, run.Log);

    /// <summary>Queries etcd, Kubernetes and helm if they are reachable now; the phases that need them ask again.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await nodeFacts.ObserveEtcdAsync(cancellationToken);
        try
        {
            await api.ObserveAsync(cancellationToken);
            await cilium.ObserveReleaseAsync(cancellationToken);
            await policies.ObserveAsync(cancellationToken);
        }
        catch (SlipwayException error)
        {
            log.Notice($"could not check the Cilium release and policies: {error.Message}", warning: true);
        }

        ThrowIfRefused();
    }

    public void ThrowIfRefused() => HarmfulChanges.ThrowIfAny(desired, latest);
}
