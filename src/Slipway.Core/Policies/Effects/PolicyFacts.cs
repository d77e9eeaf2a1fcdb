using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Probes;

namespace Slipway.Core.Policies.Effects;

/// <summary>Reads the policies of the spec, those that Slipway applied earlier, and everybody else's.</summary>
internal sealed class PolicyFacts(ICluster kubernetes, KubernetesFacts api, RunState state, TimeProvider time)
    : ObjectFacts(UnknownParts.Policies, api, state)
{
    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        var objects = new Dictionary<ManifestId, JsonObject>();
        foreach (var id in State.Desired.Policies.Select(manifest => manifest.Id))
        {
            if (await kubernetes.GetAsync(id, cancellationToken) is { } live)
            {
                objects[id] = live;
            }
        }

        var owned = new Dictionary<ManifestId, JsonObject>();
        var others = new List<Manifest>();
        foreach (var (apiVersion, kind) in PolicySet.Kinds)
        {
            foreach (var (id, live) in await kubernetes.OwnedAsync(apiVersion, kind, cancellationToken))
            {
                owned[id] = live;
            }

            others.AddRange(
                (await kubernetes.ObjectsAsync(apiVersion, kind, cancellationToken)).Where(policy =>
                    !owned.ContainsKey(policy.Id) && !objects.ContainsKey(policy.Id)
                )
            );
        }

        // Leftovers of a killed 'verify' in other namespaces are removed together with its own namespace.
        foreach (var (id, live) in await kubernetes.OwnedAsync("v1", "Namespace", cancellationToken))
        {
            if (ProbeManifests.IsLeftOver(live, time.GetUtcNow()))
            {
                owned[id] = live;
            }
        }

        State.Cluster = State.Cluster with { Objects = objects, OwnedPolicies = owned, OtherPolicies = others };
    }
}
