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
        var leaving = departure.Node;
        var remaining = spec.ControlPlanes.Where(node => node.Name != leaving.Name).ToList();
        var servesApi = leaving.Role == NodeRole.ControlPlane && !observed.Cluster.StaleMembers.Contains(leaving.Name);
        if (!servesApi || !DeparturePlanner.Runs(departure, observed) || remaining.Count == 0)
        {
            return null;
        }

        var dependents = new List<string>();
        foreach (var node in spec.Nodes.Where(node => node.Name != leaving.Name))
        {
            if (
                Uri.TryCreate(EndpointChanges.ReadRunning(spec, node, observed)?.Endpoint, UriKind.Absolute, out var endpoint)
                && NodeEndpoints.IsAddressOf(leaving, endpoint)
                && !await CanFailOverAsync(node, endpoint)
            )
            {
                dependents.Add(node.Name);
            }
        }

        if (dependents.Count == 0)
        {
            return null;
        }

        var current = remaining.Find(node => NodeEndpoints.IsAddressOf(node, spec.Endpoint));
        var needsEdit = NodeEndpoints.IsAddressOf(leaving, spec.Endpoint) || (departure.IsRemoved && current is not null);
        var step = needsEdit
            ? NodeEndpoints.SuggestMove(current ?? remaining[0], "first ")
            : new NextStep("first apply the spec's endpoint with", AdvisedCommand.Up);
        return new ChangeRefusal(
            [leaving.Name],
            $"its address is the endpoint of {ShortList.Names(dependents, 5)}, which would lose the Kubernetes API",
            "nodes that reach another control plane through KubePrism and cluster discovery",
            $"nodes that depend on {leaving.Address}",
            step.Append(", and repeat this command")
        );

        async Task<bool> CanFailOverAsync(NodeSpec node, Uri endpoint)
        {
            var ciliumUsesEndpoint = run.Desired.CiliumValues["k8sServiceHost"]?.ToString() == endpoint.DnsSafeHost;
            if (ciliumUsesEndpoint || NodeIntentReader.Read(observed.Nodes[node.Name].Config!.Reveal()).KubePrismPort is null)
            {
                return false;
            }

            var discovered = await run.Ports.Fleet.Node(node).DiscoveredControlPlanesAsync(cancellationToken);
            // A control plane lists itself even if the discovery service is unreachable.
            return discovered.Any(name => name != node.Name) && remaining.Exists(other => discovered.Contains(other.Name));
        }
    }
}
