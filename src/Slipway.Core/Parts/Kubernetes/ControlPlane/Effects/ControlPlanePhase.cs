using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.ControlPlane.Effects;

/// <summary>The Kubernetes API answers at the cluster's endpoint.</summary>
internal sealed class ControlPlanePhase(KubernetesFacts api, ITalosFleet fleet, DesiredState desired, IFacts latest, RunOptions options)
    : Phase
{
    public static ControlPlanePhase For(RunContext run) =>
        new(KubernetesFacts.For(run), run.Ports.Fleet, run.Wanted, run.Facts, run.Options);

    public override Verification Verify() =>
        new(
            [new Condition($"the Kubernetes API is ready at {desired.Spec.Endpoint.Authority}", null, CheckReadyAsync)],
            options.ControlPlaneTimeout
        );

    private async Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken)
    {
        if (await api.ObserveReadinessAsync(cancellationToken) is not { } reason)
        {
            return Verdict.Met;
        }

        var failing = await Task.WhenAll(
            desired
                .Spec.ControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured })
                .Select(node => FindFailingPodAsync(node, cancellationToken))
        );
        return Verdict.Waiting(ShortList.Sentences([reason, .. failing.OfType<string>()], 4));
    }

    /// <summary>Talos knows the pod's status while the API does not answer. The other two pods fail for as long as it is away.</summary>
    private async Task<string?> FindFailingPodAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var pods = await fleet.Node(node).ControlPlanePodsAsync(cancellationToken);
            return pods.FirstOrDefault(pod => pod is { Name: "kube-apiserver", Fails: true }) is { } server
                ? $"{node.Name}: {server.Problem(redefined: false)}"
                : null;
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Interrupted)
        {
            // The API's own reason stands.
            return null;
        }
    }
}
