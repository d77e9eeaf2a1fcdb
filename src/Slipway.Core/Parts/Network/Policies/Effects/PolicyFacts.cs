using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Probes;
using Slipway.Core.Running;

namespace Slipway.Core.Policies.Effects;

/// <summary>Reads the policies of the spec, those that Slipway applied earlier, and everybody else's.</summary>
internal sealed class PolicyFacts(ICluster kubernetes, KubernetesFacts api, DesiredState desired, FactStore latest, TimeProvider time)
    : ObjectFacts(UnknownParts.Policies, api, latest)
{
    public static PolicyFacts For(RunContext run) => new(run.Kubernetes, KubernetesFacts.For(run), run.Wanted, run.Facts, run.Ports.Time);

    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        var objects = new Dictionary<ManifestId, JsonObject>();
        foreach (var id in desired.Policies.Select(manifest => manifest.Id))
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
            if (ProbeMarks.IsLeftOver(live, time.GetUtcNow()))
            {
                owned[id] = live;
            }
        }

        Latest.Cluster = Latest.Cluster with { Objects = objects, OwnedPolicies = owned, OtherPolicies = others };
    }
}
