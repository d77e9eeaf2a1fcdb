using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Observing.Effects;

/// <summary>Reads whether the Kubernetes API is ready, and its nodes. Changes nothing.</summary>
internal sealed class KubernetesFacts(ICluster kubernetes, DesiredState desired, FactStore latest, RunClock clock)
{
    public static KubernetesFacts For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Clock);

    /// <summary>Observes the API. If it is unreachable or denies access, records the error as a fact instead of throwing.</summary>
    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        try
        {
            await AskKubernetesAsync(cancellationToken);
        }
        catch (SlipwayException error)
        {
            SetKubernetes(null, error.Message);
        }
    }

    /// <summary>Observes the API once and throws if it is not ready. Used by commands that cannot plan without the API.</summary>
    public async Task RequireAsync(CancellationToken cancellationToken)
    {
        await ObserveAsync(cancellationToken);
        if (latest.Cluster.Gaps.Kubernetes is { } gap)
        {
            throw new SlipwayException(FailureReason.Unreachable, "the Kubernetes API does not respond")
            {
                Found = gap,
                Hint = "'slipway status' shows the control planes",
            };
        }
    }

    /// <summary>
    /// Probes the cluster endpoint before the cluster exists. An external load balancer must be reachable at that address, and a virtual IP
    /// must be unused.
    /// </summary>
    public async Task ObserveForeignEndpointAsync(CancellationToken cancellationToken)
    {
        var spec = desired.Spec;
        var isForeign = spec.FindForeignEndpoint() is not null;
        var isVirtual = IpText.TryParse(spec.Endpoint.DnsSafeHost, out var host) && host.Equals(spec.Network.VirtualIp);
        try
        {
            var error = isForeign || isVirtual ? await kubernetes.ProbeEndpointAsync(cancellationToken) : null;
            latest.Cluster = latest.Cluster with { EndpointSilence = isForeign ? ToSilence(error) : null, StrangerAtVirtualIp = null };
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.UntrustedPeer)
        {
            // A load balancer may answer with a certificate of its own until it has a backend.
            latest.Cluster = latest.Cluster with { EndpointSilence = null, StrangerAtVirtualIp = isVirtual ? error.Message : null };
        }
    }

    /// <summary>Waits until the Kubernetes API responds, and refreshes the facts.</summary>
    public Task AwaitApiAsync(CancellationToken cancellationToken) => AwaitAsync(_ => Task.CompletedTask, cancellationToken);

    /// <summary>
    /// Like <see cref="ObserveAsync"/>, but waits until the API is ready. Used by phases that cannot continue without the API.
    /// </summary>
    /// <param name="gather">
    /// The phase's next query. If the API becomes unavailable during the query, the query is repeated once the API is back.
    /// </param>
    public Task AwaitAsync(Func<CancellationToken, Task> gather, CancellationToken cancellationToken) =>
        clock.WaitUntilAsync(
            "the Kubernetes API responds",
            clock.Options.ControlPlaneTimeout,
            async token =>
            {
                try
                {
                    return await TryGatherAsync(gather, token);
                }
                catch (SlipwayException error) when (error.Reason != FailureReason.PermissionDenied)
                {
                    // Retry once to find the cause. If the API became unavailable, the retry returns that reason and the wait continues. If
                    // the query itself is at fault, the retry throws again.
                    return await TryGatherAsync(gather, token);
                }
            },
            reason => Silent(reason),
            cancellationToken
        );

    /// <returns>Why the API is not ready; null when it is.</returns>
    public async Task<string?> ObserveReadinessAsync(CancellationToken cancellationToken)
    {
        var reason = await kubernetes.NotReadyReasonAsync(cancellationToken);
        SetKubernetes(latest.Cluster.Nodes, reason);
        return reason;
    }

    /// <exception cref="SlipwayException">The API denies access, or became unavailable after it reported that it is ready.</exception>
    private async Task AskKubernetesAsync(CancellationToken cancellationToken)
    {
        var reason = await kubernetes.NotReadyReasonAsync(cancellationToken);
        var nodes = reason is null ? await kubernetes.NodesAsync(cancellationToken) : null;
        SetKubernetes(nodes, reason);
        latest.UpgradeMarks = nodes
            ?.Where(node => node.Upgrade is not null)
            .DistinctBy(node => node.Name)
            .ToDictionary(node => node.Name, node => node.Upgrade!)
            ?? latest.UpgradeMarks;
    }

    private EndpointOutage? ToSilence(SlipwayException? error) => error is null ? null : EndpointOutage.From(desired.Spec.Endpoint, error);

    private void SetKubernetes(IReadOnlyList<KubernetesNode>? nodes, string? reason) =>
        latest.Cluster = latest.Cluster with
        {
            ApiReady = reason is null,
            EndpointSilence = ToSilence(kubernetes.EndpointFailure),
            Nodes = nodes,
            Gaps = latest.Cluster.Gaps with { Kubernetes = reason },
        };

    /// <returns>Null if the API was ready and the query ran; otherwise the reason why the API was not ready.</returns>
    private async Task<string?> TryGatherAsync(Func<CancellationToken, Task> gather, CancellationToken cancellationToken)
    {
        try
        {
            await AskKubernetesAsync(cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.PermissionDenied)
        {
            SetKubernetes(null, error.Message);
        }

        if (latest.Cluster.ApiReady)
        {
            await gather(cancellationToken);
        }

        return latest.Cluster.Gaps.Kubernetes;
    }

    private SlipwayException Silent(string reason) =>
        new(
            FailureReason.TimedOut,
            $"the Kubernetes API at {desired.Spec.Endpoint.Authority} was not ready for "
                + $"{DurationText.Format(clock.Options.ControlPlaneTimeout)}"
        )
        {
            Expected = "the Kubernetes API is ready",
            Found = reason,
            Step = new NextStep("check the control planes with", AdvisedCommand.Status).Append(", then run the same command to continue"),
        };
}
