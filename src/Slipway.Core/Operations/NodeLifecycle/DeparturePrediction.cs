using Slipway.Core.Configs;

namespace Slipway.Core.Leaving;

/// <summary>Predicts the state of a cluster after nodes have left it and before any of them is installed again.</summary>
internal static class DeparturePrediction
{
    public static ObservedState Predict(IEnumerable<Departure> departures, ObservedState observed)
    {
        var machines = observed.Nodes.ToDictionary();
        var cluster = observed.Cluster;
        var wiped = observed.Local.Wiped.ToHashSet();
        foreach (var departure in departures)
        {
            var state = new DepartureState(departure, observed);
            var name = departure.Node.Name;
            cluster = WithoutNode(cluster, state);
            if (state.KeepsRegisteredNode)
            {
                cluster = cluster with { Nodes = [.. cluster.Nodes!, PredictKeptNode(state)] };
                wiped.Add(name);
            }

            if (state.NeedsWipe && machines.TryGetValue(name, out var machine))
            {
                machines[name] = PredictWipedMachine(departure.Node, machine);
            }
        }

        return observed with
        {
            Nodes = machines,
            Cluster = cluster,
            Local = observed.Local with { Wiped = wiped },
        };
    }

    private static ClusterObservation WithoutNode(ClusterObservation cluster, DepartureState state)
    {
        var member = state.EtcdMember;
        var registered = state.RegisteredNode;
        return cluster with
        {
            Etcd = cluster.Etcd?.Where(other => other != member).ToList(),
            StaleMembers = [.. cluster.StaleMembers.Where(name => name != state.Node.Name)],
            Nodes = cluster.Nodes?.Where(other => other != registered).ToList(),
        };
    }

    private static KubernetesNode PredictKeptNode(DepartureState state)
    {
        var registered = state.RegisteredNode!;
        var isCordonedByDrain = state.NeedsDrain && !registered.HasForeignCordon;
        return registered with { Ready = false, IsCordonedByUs = registered.IsCordonedByUs || isCordonedByDrain };
    }

    private static NodeObservation PredictWipedMachine(NodeSpec node, NodeObservation seen) =>
        seen with
        {
            Mode = NodeMode.Maintenance,
            Failure = null,
            Stage = NodeStage.Maintenance,
            MachineType = null,
            Hostname = null,
            Config = null,
            ActiveConfig = null,
            EtcdMemberId = null,
            Fingerprint = null,
            NetworkKey = KeptNetwork.Find(node, seen).Key ?? seen.NetworkKey,
        };
}
