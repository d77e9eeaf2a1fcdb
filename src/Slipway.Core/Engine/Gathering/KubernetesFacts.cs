using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Observing.Effects;

/// <summary>Reads whether the Kubernetes API is ready, and its nodes. Changes nothing.</summary>
internal sealed class KubernetesFacts(ICluster kubernetes, DesiredState desired, FactStore latest, RunClock clock)
{
    public static KubernetesFacts For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Clock);

    /// <summary>An API that does not answer, or refuses us, is an observation too.</summary>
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

    /// <summary>Observes the API once, for a command that has nothing to plan without it.</summary>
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

    /// <summary>Before there is a cluster: a load balancer must have the endpoint's address, and a virtual IP must be free.</summary>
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

    /// <summary>As <see cref="ObserveAsync"/>, for phases that cannot do without an answer.</summary>
    /// <param name="gather">The phase's next query. When the API goes away under it, it is waited for and asked again.</param>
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
                    // Was it the API, or what was asked? It is the latter when it happens again at once.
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

    /// <exception cref="SlipwayException">The API refuses us, or went away after it had said that it is ready.</exception>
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

    private EndpointSilence? ToSilence(SlipwayException? error) =>
        error is null ? null : EndpointSilence.From(desired.Spec.Endpoint, error);

    private void SetKubernetes(IReadOnlyList<KubernetesNode>? nodes, string? reason) =>
        latest.Cluster = latest.Cluster with
        {
            ApiReady = reason is null,
            EndpointSilence = ToSilence(kubernetes.EndpointFailure),
            Nodes = nodes,
            Gaps = latest.Cluster.Gaps with { Kubernetes = reason },
        };

    /// <returns>Null when the API was ready and looked at, else why it was not.</returns>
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
