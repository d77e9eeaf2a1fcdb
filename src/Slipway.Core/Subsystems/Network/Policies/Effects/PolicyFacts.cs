using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Probes;

namespace Slipway.Core.Policies.Effects;

/// <summary>Reads the live policies: those in the spec, those that Slipway applied earlier, and those of other owners.</summary>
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

        // Include the expired probe namespaces of an aborted 'slipway verify'. Deleting such a namespace also removes that run's leftovers
        // in other namespaces.
        foreach (var (id, live) in await kubernetes.OwnedAsync("v1", "Namespace", cancellationToken))
        {
            if (ProbeMarks.IsLeftOver(live, time.GetUtcNow()))
            {
                owned[id] = live;
            }
        }

        var networkPolicies = await kubernetes.ObjectsAsync("networking.k8s.io/v1", "NetworkPolicy", cancellationToken);
        Latest.Cluster = Latest.Cluster with
        {
            Objects = objects,
            OwnedPolicies = owned,
            OtherPolicies = others,
            NetworkPolicies = networkPolicies,
        };
        var switched = await FindSwitchedAsync(cancellationToken);
        Latest.Cluster = Latest.Cluster with { SwitchedToAudit = switched };
    }

    private async Task<IReadOnlyList<string>> FindSwitchedAsync(CancellationToken cancellationToken)
    {
        if (Latest.Cluster.Release is not { Status: "deployed" } release || CiliumPlanner.IsAudit(release.Values))
        {
            return [];
        }

        var ready = HostPolicyNodes.Find(desired).Where(node => Latest.Cluster.NodeFor(node) is { Ready: true }).ToList();
        var answers = await InParallel.SelectAsync(
            await new AgentPods(kubernetes, Latest).FindAsync(ready, cancellationToken),
            async (pair, token) => (pair.Node.Name, Endpoints: (await pair.Agent.AskHostAsync(token)).Value ?? []),
            cancellationToken
        );
        var auditing = answers.Where(node => node.Endpoints.Any(host => host is { IsHost: true, IsAudit: true })).ToList();
        if (auditing.Count == 0)
        {
            return [];
        }

        // Outdated agents may still run in the mode of the previous helm revision.
        var workloads = await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken);
        if (workloads.FirstOrDefault(agents => agents is { Kind: "DaemonSet", Name: CiliumPlanner.Release, Current: false }) is { } rolling)
        {
            // While a node is down, the DaemonSet never finishes its rollout, so check each pod individually.
            var pods = await AgentPods.FindByNodeAsync(kubernetes, cancellationToken);
            var outdated = rolling.FindOutdated(pods.Values);
            var current = ready.Where(node =>
                pods.GetValueOrDefault(Latest.Cluster.NodeFor(node)?.Name ?? "") is { } pod && !outdated.Contains(pod)
            );
            auditing = [.. auditing.IntersectBy(current.Select(node => node.Name), node => node.Name)];
        }

        return [.. auditing.Select(node => node.Name)];
    }
}
