namespace Slipway.Core.ControlPlane.Effects;

/// <summary>Waits until the Kubernetes API is ready at the cluster's endpoint or on a control plane.</summary>
internal sealed class ControlPlanePhase(KubernetesFacts api, ITalosFleet fleet, DesiredState desired, IFacts latest, RunClock clock) : Phase
{
    private readonly Dictionary<string, BackgroundQuery<string>> _pods = desired.ActiveControlPlanes.ToDictionary(
        node => node.Name,
        node => new BackgroundQuery<string>(token => ApiServerPod.FindProblemAsync(fleet.Node(node), token), clock.Time, TimeSpan.Zero)
    );

    public static ControlPlanePhase For(RunContext run) => new(KubernetesFacts.For(run), run.Ports.Fleet, run.Wanted, run.Facts, run.Clock);

    public override Verification Verify() =>
        new(
            [new Condition($"the Kubernetes API is ready at {desired.Spec.Endpoint.Authority} or a control plane", null, CheckReadyAsync)],
            clock.Options.ControlPlaneTimeout
        );

    private async Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken)
    {
        if (await api.ObserveReadinessAsync(cancellationToken) is not { } reason)
        {
            return Verdict.Met;
        }

        // Check only the API server's pod. The controller manager and the scheduler fail anyway while it is down.
        var failing = await Task.WhenAll(
            desired
                .ActiveControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured })
                .Select(async node => await _pods[node.Name].PollAsync(cancellationToken) is { } problem ? $"{node.Name}: {problem}" : null)
        );
        return Verdict.Waiting(ShortList.Sentences([reason, .. failing.OfType<string>()], 4));
    }
}
