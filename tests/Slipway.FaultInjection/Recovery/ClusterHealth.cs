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

        if (machine.KubeletAddress != machine.Address || (node.IsControlPlane && machine.EtcdAddress != machine.Address))
        {
            return $"has moved its kubelet or etcd to {machine.PrivateAddress}";
        }

        return FindFirewallProblem(site, spec, node, machine.Active.Firewall) ?? (machine.HasAllVolumes ? null : "lacks a volume");
    }

    /// <summary>The internal ports must admit every address of each node that needs them, and no address of any other machine.</summary>
    private static string? FindFirewallProblem(Site site, EditableSpec spec, Entry node, Firewall firewall)
    {
        foreach (var port in node.IsControlPlane ? [Config.KubeletPort, Config.EtcdPort] : (int[])[Config.KubeletPort])
        {
            var peers = spec.Nodes.Where(peer => port != Config.EtcdPort || peer.IsControlPlane);
            var needed = peers.SelectMany(peer => site.Owning(peer.Install)!.Addresses).ToHashSet();
            if (needed.FirstOrDefault(address => !firewall.Admits(address, port)) is { } closed)
            {
                return $"has port {port} closed to {closed}";
            }

            var members = site.Machines.Where(other => other.Runs && site.Behind(other.Active!.Hostname) == other);
            var removed = site
                .Machines.SelectMany(other => other.Addresses)
                .Except(needed)
                .Except(members.SelectMany(other => other.Addresses));
            if (removed.FirstOrDefault(address => firewall.Admits(address, port)) is { } stale)
            {
                return $"has port {port} open to {stale}, which no node of the cluster has";
            }
        }

        return null;
    }
}
