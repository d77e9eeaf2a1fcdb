namespace Slipway.Core.ControlPlane.Effects;

/// <summary>The Kubernetes API answers at the cluster's endpoint.</summary>
internal sealed class ControlPlanePhase(KubernetesFacts api, ITalosFleet fleet, DesiredState desired, IFacts latest, RunClock clock) : Phase
{
    private readonly Dictionary<string, SideQuestion<string>> _pods = desired.ActiveControlPlanes.ToDictionary(
        node => node.Name,
        node => new SideQuestion<string>(token => ApiServerPod.FindProblemAsync(fleet.Node(node), token), clock.Time, TimeSpan.Zero)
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

        // The other two pods fail for as long as the API server is away.
        var failing = await Task.WhenAll(
            desired
                .ActiveControlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured })
                .Select(async node => await _pods[node.Name].PollAsync(cancellationToken) is { } problem ? $"{node.Name}: {problem}" : null)
        );
        return Verdict.Waiting(ShortList.Sentences([reason, .. failing.OfType<string>()], 4));
    }
}
