using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection.Recovery;

/// <summary>Checks the simulated machines themselves, so that a status which misses a problem does not count as a recovery.</summary>
internal static class ClusterHealth
{
    public static IEnumerable<string> FindProblems(Site site, EditableSpec spec)
    {
        if (site.Clusters.FindAll(cluster => cluster.HasQuorum) is not [var etcd])
        {
            yield return "the site does not have exactly one etcd cluster with a quorum";
            yield break;
        }

        var controlPlanes = spec.Nodes.Where(node => node.IsControlPlane).Select(node => site.Owning(node.Install)).ToHashSet();
        if (etcd.Members.Count != controlPlanes.Count || !controlPlanes.SetEquals(etcd.Running.Select(member => member.Machine)))
        {
            yield return "the members of etcd are not the control planes of the spec";
        }

        if (site.WasRestoreOverwritten)
        {
            yield return "old members have overwritten the restored data";
        }

        if (!site.ServesApi(spec.Endpoint))
        {
            yield return "the endpoint does not respond";
        }

        if (site.Pair is { Voter: null })
        {
            yield return "no validator votes";
        }

        foreach (var node in spec.Nodes)
        {
            if (FindProblem(site, spec, node, etcd) is { } problem)
            {
                yield return $"{node.Name} {problem}";
            }
        }
    }

    private static string? FindProblem(Site site, EditableSpec spec, Entry node, Etcd etcd)
    {
        var machine = site.Owning(node.Install)!;
        if (!machine.Runs || machine.Address != node.Address || machine.Active!.Hostname != node.Name)
        {
            return $"does not run on {machine}";
        }

        if (etcd.Data.Nodes.GetValueOrDefault(node.Name) is not { IsCordoned: false })
        {
            return "is not a schedulable Node";
        }

        if (machine.Slots.Running.Talos != spec.Talos || machine.Active.Variable != spec.GetVariable(node.IsControlPlane))
        {
            return "does not run the image and config of the spec";
        }

        if (!machine.Active.Kubelet.StartsWith($"v1.{spec.KubernetesMinor}.", StringComparison.Ordinal) || machine.Active.BreaksApiServer)
        {
            return "does not run the Kubernetes of the spec";
        }

        if (site.Behind(node.Name) != machine)
        {
            return "does not have its own Node";
        }

        if (site.ReportsDefaultEntry && machine.Slots.Default != machine.Slots.Running)
        {
            return $"would boot {machine.Slots.Default}";
        }

        if (spec.Nodes.Find(peer => !machine.Active.Admits(site.Owning(peer.Install)!, Config.KubeletPort)) is { } closed)
        {
            return $"has its firewall closed to {closed.Name}";
        }

        return machine.HasAllVolumes ? null : "lacks a volume";
    }
}
