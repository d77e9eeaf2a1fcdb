using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Fit;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses unsafe changes of the cluster endpoint. Besides being the API's address, the endpoint is the issuer of every token and a name in
/// certificates. It may change only if the new address already reaches this cluster and the old address stays valid.
/// </summary>
internal static class EndpointRefusals
{
    public static ChangeRefusal? Find(
        DesiredState desired,
        ObservedState observed,
        NodeSpec node,
        ConfigCredentials before,
        ConfigCredentials after
    )
    {
        if (
            before.Endpoint is not { } old
            || after.Endpoint is not { } wanted
            || EtcdBootstrap.HasHappened(desired.Spec, observed) == false
        )
        {
            return null;
        }

        if (old == wanted)
        {
            return FindInvalidTokens(desired.Spec, observed, node, before, after);
        }

        if (node.Role == NodeRole.Worker && Uri.TryCreate(wanted, UriKind.Absolute, out var own) && own != desired.Spec.Endpoint)
        {
            var endpoint = desired.Spec.Endpoint.GetLeftPart(UriPartial.Authority);
            return new ChangeRefusal(
                [node.Name],
                $"the worker would look for the Kubernetes API at {wanted}, and the spec has it at {endpoint}",
                endpoint,
                wanted,
                "remove cluster.controlPlane.endpoint from the patch; to move the API, change endpoint in the spec"
            );
        }

        var seen = observed.Cluster;
        var silence = seen.EndpointSilence?.Reason ?? (seen.ApiReady ? null : seen.Gaps.Kubernetes);
        if (silence is not null && !AwaitsControlPlane(desired.Spec, observed))
        {
            return new ChangeRefusal(
                [node.Name],
                $"the endpoint cannot change from {old} to {wanted}: this cluster's API does not respond there, so all nodes would lose it",
                $"the cluster's API at {wanted}",
                silence,
                SuggestWorkingEndpoint(desired.Spec, observed, old)
            );
        }

        return FindInvalidTokens(desired.Spec, observed, node, before, after);
    }

    /// <summary>
    /// Refuses an endpoint that no machine will serve: an unused address in a new cluster, or a virtual IP that was removed from the spec.
    /// </summary>
    public static IEnumerable<ChangeRefusal> FindUnraised(DesiredState desired, ObservedState observed)
    {
        if (UnassignedEndpoint.Find(desired, observed) is not { } free)
        {
            yield break;
        }

        const string Expected = "an endpoint that leads to the control planes";
        if (desired.Spec.ControlPlanes.Any(node => Raises(observed.Nodes.GetValueOrDefault(node.Name), free)))
        {
            yield return new ChangeRefusal(
                [.. desired.Spec.ControlPlanes.Select(node => node.Name)],
                $"the control planes would lose their virtual IP {free.Address}, which is the endpoint",
                Expected,
                "neither network.virtualIP nor a patch has that address",
                $"set 'virtualIP: {free.Address}' under 'network' in the spec, or move the endpoint first"
            );
        }
        else if (IsVacant(free, observed) && EtcdBootstrap.HasHappened(desired.Spec, observed) == false)
        {
            yield return new ChangeRefusal(
                [],
                free.Cause,
                Expected,
                observed.Cluster.EndpointSilence!.Reason,
                free.SuggestFix(desired.Spec, observed)
            );
        }
    }

    /// <summary>
    /// Refuses a virtual IP at which another server responds. The control planes would take the address from a load balancer or another
    /// cluster.
    /// </summary>
    public static IEnumerable<ChangeRefusal> FindTaken(DesiredState desired, ObservedState observed) =>
        observed.Cluster.StrangerAtVirtualIp is { } answer
            ?
            [
                new ChangeRefusal(
                    [],
                    $"another server responds at the virtual IP {desired.Spec.Network.VirtualIp}",
                    "a free address",
                    answer,
                    "choose a free address as endpoint and virtualIP; if that server is your load balancer, remove network.virtualIP"
                ),
            ]
            : [];

    /// <summary>
    /// Warns about an unreachable endpoint that does not cause a refusal. A load balancer may drop packets until it has a backend.
    /// </summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (observed.Cluster.EndpointSilence is not { } silence)
        {
            yield break;
        }

        if (silence.Kind != EndpointOutageKind.Refused && UnassignedEndpoint.Find(desired, observed) is { } free)
        {
            if (!FindUnraised(desired, observed).Any())
            {
                yield return $"the endpoint does not respond, and {free.Cause}; {free.SuggestFix(desired.Spec, observed)}";
            }
        }
        else if (observed.Cluster.ApiReady)
        {
            yield return $"the endpoint {desired.Spec.Endpoint.Authority} does not respond, so Slipway uses a control plane's own address";
        }
    }

    private static ChangeRefusal? FindInvalidTokens(
        ClusterSpec spec,
        ObservedState observed,
        NodeSpec node,
        ConfigCredentials before,
        ConfigCredentials after
    )
    {
        // A cluster without a ready node has nothing that depends on the old address.
        var isUnused = observed.Cluster.Nodes?.All(kubelet => !kubelet.Ready) == true;
        if (node.Role == NodeRole.Worker || isUnused || !EndpointChanges.DropsPreviousEndpoint(spec, before, after))
        {
            return null;
        }

        var previous = EndpointChanges.ListPreviousEndpoints(spec, [before]);
        var step = previous.SequenceEqual(spec.PreviousEndpoints)
            ? new NextStep($"keep {before.Issuers[0]} as the token issuer in the patches, and change the issuer in a separate run")
            : NextStep.Do(
                new ManualStep.EditSpec(Node: null, "previousEndpoints", string.Join(", ", previous)),
                $"list {string.Join(", ", previous)} under previousEndpoints in the spec; a full 'slipway up' does that itself"
            );
        return new ChangeRefusal(
            [node.Name],
            $"the config for the endpoint {after.Endpoint} would invalidate the tokens of running pods, or remove the previous endpoint "
                + "from the API server's certificate",
            $"tokens of {before.Issuers[0]} and certificates for {before.Endpoint} stay valid",
            "they do not",
            step
        );
    }

    /// <summary>True if the API is down everywhere, and the endpoint is a reachable control plane that will serve it.</summary>
    private static bool AwaitsControlPlane(ClusterSpec spec, ObservedState observed) =>
        !observed.Cluster.ApiReady
        && spec.Endpoint.Port == ClusterSpec.ApiServerPort
        && spec.ControlPlanes.Any(node =>
            NodeEndpoints.IsAddressOf(node, spec.Endpoint) && observed.Nodes.GetValueOrDefault(node.Name) is { IsSilent: false }
        );

    private static NextStep SuggestWorkingEndpoint(ClusterSpec spec, ObservedState observed, string old)
    {
        // Do not suggest reverting to the old endpoint if the new one is a control plane: that change is often made because the old address
        // is gone.
        var isControlPlane = spec.ControlPlanes.Any(node => NodeEndpoints.IsAddressOf(node, spec.Endpoint));
        if (isControlPlane && NodeEndpoints.FindAlternative(spec, observed) is { } alternative)
        {
            return NodeEndpoints.SuggestMove(alternative);
        }

        return NextStep.Do(
            new ManualStep.EditSpec(Node: null, "endpoint", old),
            $"set endpoint to {old} in the spec; or first make the new endpoint reach the control planes (add network.virtualIP in a "
                + "separate run), then run the same command again"
        );
    }

    private static bool IsVacant(UnassignedEndpoint free, ObservedState observed) =>
        free.IsOnLink && observed.Cluster.EndpointSilence is { Kind: EndpointOutageKind.Vacant };

    private static bool Raises(NodeObservation? seen, UnassignedEndpoint free) =>
        seen?.Config is { } config && NodeNetworkReader.ReadVirtualIps(config.Reveal()).Contains(free.Address);
}
