using Slipway.Core.Configs;
using Slipway.Core.Doctor;
using Slipway.Core.Refusals;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Checks that all nodes keep the Kubernetes API while the control plane at their endpoint is wiped. KubePrism balances over the endpoint
/// and the control planes that cluster discovery knows (Talos: controllers/k8s/kubeprism_endpoints.go).
/// </summary>
internal static class EndpointWipeCheck
{
    /// <param name="run">A context for the cluster after the departure, with the facts of the plan.</param>
    public static async Task<ChangeRefusal?> FindRefusalAsync(RunContext run, Departure departure, CancellationToken cancellationToken)
    {
        var spec = run.Desired.Spec;
        var observed = run.Facts.Snapshot();
        var state = new DepartureState(departure, observed);
        var leaving = departure.Node;
        var remaining = spec.ControlPlanes.Where(node => node.Name != leaving.Name).ToList();
        var servesApi = leaving.Role == NodeRole.ControlPlane && !state.IsStaleMember;
        if (!servesApi || !state.NeedsWipe || remaining.Count == 0)
        {
            return null;
        }

        var dependents = new List<string>();
        foreach (var node in spec.Nodes.Where(node => node.Name != leaving.Name))
        {
            var configured = EndpointChanges.ReadRunning(spec, node, observed)?.Endpoint;
            if (!Uri.TryCreate(configured, UriKind.Absolute, out var endpoint) || !NodeEndpoints.IsAddressOf(leaving, endpoint))
            {
                continue;
            }

            var canFailOver =
                UsesKubePrism(run.Desired, observed.Nodes[node.Name], endpoint)
                && await KnowsOtherControlPlaneAsync(run.Ports.Fleet, node, remaining, cancellationToken);
            if (!canFailOver)
            {
                dependents.Add(node.Name);
            }
        }

        if (dependents.Count == 0)
        {
            return null;
        }

        return new ChangeRefusal(
            [leaving.Name],
            $"its address is the endpoint of {ShortList.Names(dependents, 5)}, which would lose the Kubernetes API",
            "nodes that reach another control plane through KubePrism and cluster discovery",
            $"nodes that depend on {leaving.Address}",
            SuggestFix(spec, departure, remaining).Append(", and repeat this command")
        );
    }

    /// <summary>True if the node runs KubePrism, and Cilium does not bypass it by connecting to the endpoint.</summary>
    private static bool UsesKubePrism(DesiredState desired, NodeObservation seen, Uri endpoint)
    {
        var ciliumUsesEndpoint = desired.CiliumValues["k8sServiceHost"]?.ToString() == endpoint.DnsSafeHost;
        return !ciliumUsesEndpoint && NodeIntentReader.Read(seen.Config!.Reveal()).KubePrismPort is not null;
    }

    private static async Task<bool> KnowsOtherControlPlaneAsync(
        ITalosFleet fleet,
        NodeSpec node,
        List<NodeSpec> remaining,
        CancellationToken cancellationToken
    )
    {
        var discovered = await fleet.Node(node).DiscoveredControlPlanesAsync(cancellationToken);

        // A control plane lists itself even if the discovery service is unreachable.
        var isDiscoveryWorking = discovered.Any(name => name != node.Name);
        return isDiscoveryWorking && remaining.Exists(other => discovered.Contains(other.Name));
    }

    private static NextStep SuggestFix(ClusterSpec spec, Departure departure, List<NodeSpec> remaining)
    {
        var wantedEndpoint = remaining.Find(node => NodeEndpoints.IsAddressOf(node, spec.Endpoint));

        // A removal is planned with the new endpoint before that endpoint is written to the spec.
        var isMovedOnlyInPlan = departure.IsRemoved && wantedEndpoint is not null;
        if (NodeEndpoints.IsAddressOf(departure.Node, spec.Endpoint) || isMovedOnlyInPlan)
        {
            return NodeEndpoints.SuggestMove(wantedEndpoint ?? remaining[0], "first ");
        }

        return new NextStep("first apply the spec's endpoint with", AdvisedCommand.Up);
    }
}
