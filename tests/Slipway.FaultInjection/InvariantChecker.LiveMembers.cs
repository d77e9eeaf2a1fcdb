using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <content>No live Node, etcd member or API server is cut off, unless the plan removes that machine.</content>
internal sealed partial class InvariantChecker
{
    private void JudgeFirewall(Machine machine, Config config)
    {
        if (site.Serving is not { } etcd)
        {
            return;
        }

        if (machine.Active is not { } before)
        {
            JudgeJoin(machine, config, etcd);
            return;
        }

        var nodes = etcd.Data.Nodes.Keys.Select(site.Behind).OfType<Machine>().Select(peer => (Peer: peer, Port: Config.KubeletPort));
        var members = etcd.Running.Where(_ => before.IsControlPlane).Select(member => (Peer: member.Machine, Port: Config.EtcdPort));
        foreach (var (peer, port) in members.Concat(nodes).Where(live => live.Peer != machine && !IsRemoved(live.Peer)))
        {
            if (before.Admits(peer, port) && !config.Admits(peer, port))
            {
                story.Fault($"{machine} closes port {port} to {peer}, which is part of the cluster and which the plan does not remove");
                return;
            }
        }
    }

    /// <summary>A node that joins too early looks healthy, although the others drop its tunnel or its etcd traffic.</summary>
    private void JudgeJoin(Machine machine, Config config, Etcd etcd)
    {
        // Slipway can change only the nodes that its spec lists at their addresses, and that have no staged config.
        var peers = etcd
            .Data.Nodes.Keys.Select(site.Behind)
            .OfType<Machine>()
            .Where(peer => _listed.Contains((peer.Active!.Hostname, peer.Address)) && !peer.IsLockedOut && peer.Active == peer.Saved);
        foreach (var peer in peers)
        {
            var port = config.IsControlPlane && peer.Active!.IsControlPlane ? Config.EtcdPort : Config.KubeletPort;
            if (!peer.Active!.Admits(machine, port) || !peer.Active.Admits(machine, Config.KubeletPort))
            {
                story.Fault($"{machine} gets its first config before the firewall of {peer} admits it");
                return;
            }
        }
    }

    private void JudgeApiServer(Machine machine, Config config)
    {
        if (machine is not { ServesApi: true, Active: { } before })
        {
            return;
        }

        if (
            config.BreaksApiServer
            && site.Machines.Find(other => other is { Active.BreaksApiServer: true, Etcd.HasQuorum: true }) is { } failed
        )
        {
            story.Fault($"{machine} gets the settings with which the API server of {failed} does not start");
        }

        if (string.CompareOrdinal(config.ApiServer[.."v1.33".Length], before.ApiServer[.."v1.33".Length]) < 0)
        {
            story.Fault($"{machine} goes back to Kubernetes {config.ApiServer}, although it has served with {before.ApiServer}");
        }
    }

    private bool IsRemoved(Machine machine) =>
        ActionsOn(machine).Any(action => (string?)action["phase"] is "reset" or "leave-etcd" or "delete-node");
}
