using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

namespace Slipway.Core.ControlPlane.Effects;

/// <summary>The Kubernetes API answers at the cluster's endpoint.</summary>
internal sealed class ControlPlanePhase(KubernetesFacts api, RunState state, RunOptions options) : Phase
{
    public override Verification Verify() =>
        new(
            [new Condition($"the Kubernetes API is ready at {state.Spec.Endpoint.Authority}", null, CheckReadyAsync)],
            options.ControlPlaneTimeout
        );

    private async Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken)
    {
        var reason = await api.ObserveReadinessAsync(cancellationToken);
        return Verdict.From(reason is null, reason ?? "");
    }
}
