using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>Adds waiting control planes to etcd one at a time, each first as a learner.</summary>
internal sealed class EtcdJoins(SimulationState world, Action onJoined)
{
    public void JoinNext(EtcdState etcd)
    {
        if (etcd.JoinInProgress || !etcd.HasQuorum || !etcd.Joining.TryDequeue(out var node))
        {
            return;
        }

        if (!node.WaitsForEtcd)
        {
            // The node has gone down or joined another cluster since it was queued.
            JoinNext(etcd);
            return;
        }

        if (etcd.Running.Any(member => !member.Reaches(node, EtcdState.PeerPort) || !node.Reaches(member, EtcdState.PeerPort)))
        {
            JoinLater(etcd, node);
            return;
        }

        // A member with the same name is left over from the machine's previous installation (Talos: services/etcd.go, addMember).
        if (etcd.Members.Find(member => member.Hostname == node.Hostname) is { } former)
        {
            if (etcd.RefuseRemoval(former) is not null)
            {
                JoinLater(etcd, node);
                return;
            }

            etcd.Remove(former);
        }

        etcd.JoinInProgress = true;
        etcd.Learner = EtcdMembership.Create(node, $"{world.Clock.GetUtcNow().ToUnixTimeSeconds()}");
        world.Clock.CreateTimer(_ => Joined(etcd, node), null, node.Takes(5, 20, "etcd-join"), Timeout.InfiniteTimeSpan);
    }

    private void JoinLater(EtcdState etcd, RehearsedNode node)
    {
        etcd.Joining.Enqueue(node);
        world.Clock.CreateTimer(_ => Retry(), null, TimeSpan.FromSeconds(3), Timeout.InfiniteTimeSpan);

        void Retry()
        {
            lock (world.Gate)
            {
                JoinNext(etcd);
            }
        }
    }

    private void Joined(EtcdState etcd, RehearsedNode node)
    {
        lock (world.Gate)
        {
            etcd.JoinInProgress = false;
            var learner = etcd.Learner;
            etcd.Learner = null;
            if (node.WaitsForEtcd && learner is not null)
            {
                etcd.Members.Add(learner);
                etcd.Running.Add(node);
                etcd.RaftIndex += 100;
                node.JoinedEtcd(etcd);
                onJoined();
            }

            JoinNext(etcd);
        }
    }
}
