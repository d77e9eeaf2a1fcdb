using Slipway.Core.Fit;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Checks that the cluster endpoint itself responds. Slipway works without it, but kubeconfigs and new nodes depend on it.
/// </summary>
internal sealed class EndpointCheck(ICluster kubernetes, DesiredState desired, IFacts latest)
{
    public const string Id = "cluster.endpoint";

    public static EndpointCheck For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts);

    public Condition Condition => new($"the endpoint {desired.Spec.Endpoint.Authority} responds", null, CheckAsync);

    /// <summary>If the endpoint is unreachable, replaces the advice for nodes that are not ready with the endpoint's fix.</summary>
    public static DoctorReport NameCause(DoctorReport report)
    {
        var cause = report.ClusterChecks.FirstOrDefault(line => line is { Check: Id, Outcome: CheckOutcome.Fail });
        if (cause is null)
        {
            return report;
        }

        return report with
        {
            Nodes = [.. report.Nodes.Select(node => node with { Checks = [.. node.Checks.Select(Explain)] })],
        };

        CheckLine Explain(CheckLine line) =>
            WaitsForNodeReady(line) ? line with { Fix = $"the endpoint does not respond: {cause.Fix}" } : line;
    }

    /// <summary>True if the node.ready check failed on Talos' unmet condition "nodeReady".</summary>
    private static bool WaitsForNodeReady(CheckLine line) =>
        line is { Check: "node.ready", Outcome: CheckOutcome.Fail } && line.Got?.Contains("nodeReady", StringComparison.Ordinal) == true;

    /// <summary>Returns the doctor's result for the endpoint from the latest facts; null if the endpoint is not the problem.</summary>
    public CheckLine? Examine()
    {
        var observed = latest.Snapshot();
        return observed.Cluster.EndpointSilence is { } silence && Judge(silence, observed) is { } verdict
            ? CheckLine.From(Id, "kubectl and new nodes find the Kubernetes API at the endpoint", verdict)
            : null;
    }

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        if (await kubernetes.ProbeEndpointAsync(cancellationToken) is not { } error)
        {
            return Verdict.Met;
        }

        if (desired.LeftOut.FirstOrDefault(IsEndpoint) is { } skipped)
        {
            // The result for the skipped node already reports the cause and the fix.
            return Verdict.Skipped($"the endpoint is the address of {skipped.Name}, which is skipped");
        }

        var silence = EndpointOutage.From(desired.Spec.Endpoint, error);
        var observed = latest.Snapshot();
        return Judge(silence, observed) switch
        {
            null => Verdict.Waiting(silence.Reason),
            { Outcome: Outcome.Warning } verdict => Verdict.Skipped($"unknown: {verdict.Reason}"),
            // Fail immediately: waiting does not help if no machine has the address or will get it.
            { } verdict when silence.Kind == EndpointOutageKind.Vacant && UnassignedEndpoint.Find(desired, observed) is not null =>
                Verdict.Failed($"{verdict.Reason}; {verdict.Fix}", cause: FailureReason.Unfit) with
                {
                    Step = verdict.Step,
                },
            { } verdict => Verdict.Waiting($"{verdict.Reason}; {verdict.Fix}") with { Step = verdict.Step?.UnlessOnlyText() },
        };
    }

    /// <returns>Null when the control planes are unreachable too, so the endpoint may not be the cause.</returns>
    private Verdict? Judge(EndpointOutage silence, ObservedState observed)
    {
        var expected = $"a response from {desired.Spec.Endpoint.Authority}";
        if (silence.Kind != EndpointOutageKind.Refused && FindHolder(observed) is { } holder && observed.Cluster.ApiReady)
        {
            return Verdict.Warn(
                expected,
                $"{holder} has that address, but this computer does not reach it",
                "use kubectl from the control planes' network, or with --server and the address of a control plane"
            );
        }

        if (silence.Kind != EndpointOutageKind.Refused && UnassignedEndpoint.Find(desired, observed) is { } free)
        {
            // Only warn if the evidence is inconclusive: a load balancer may drop packets until it has a backend.
            return observed.Cluster.ApiReady || (silence.Kind == EndpointOutageKind.Vacant && free.IsOnLink)
                ? Verdict.FailWithStep(expected, free.Cause, free.SuggestFix(desired.Spec, observed))
                : Verdict.Warn(expected, free.Cause, free.Fix);
        }

        var owners = NodeCondition.DecideAll(desired.Spec, desired.Spec.ControlPlanes.Where(IsEndpoint), observed);
        if (observed.Cluster.ApiReady && owners.FirstOrDefault(owner => owner.IsAway) is { } missing)
        {
            return Verdict.FailWithStep(expected, missing.Problem!, missing.Advice!.Step);
        }

        return observed.Cluster.ApiReady
            ? Verdict.FailWithStep(expected, $"only the control planes' own addresses respond; {silence.Reason}", SuggestChecks(observed))
            : null;
    }

    private NextStep SuggestChecks(ObservedState observed)
    {
        var check = new NextStep(
            "check the load balancer or DNS record; for a virtual IP, its link in 'talosctl get operatorspecs' and the API servers"
        );

        // Another machine may have taken the address of a control plane that is gone.
        return UnassignedEndpoint.Find(desired, observed) is not null && NodeEndpoints.FindAlternative(desired.Spec, observed) is { } target
            ? check.Or(NodeEndpoints.SuggestMove(target, "if the address was a control plane's, "))
            : check;
    }

    private bool IsEndpoint(NodeSpec node) => NodeEndpoints.IsAddressOf(node, desired.Spec.Endpoint);

    private string? FindHolder(ObservedState observed) =>
        desired
            .ActiveControlPlanes.FirstOrDefault(node =>
                UnassignedEndpoint
                    .Addresses(observed.Nodes.GetValueOrDefault(node.Name))
                    .Any(own => $"{own.Address}" == desired.Spec.Endpoint.DnsSafeHost)
            )
            ?.Name;
}
