using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>etcd on this node: start conditions and membership.</content>
internal sealed partial class RehearsedNode
{
    private EtcdState? _etcd;
    private bool _bootstrapIntent;

    /// <summary>True for a control plane that has no etcd data, was not bootstrapped and is waiting to join.</summary>
    public bool WaitsForEtcd { get; private set; }

    public EtcdState? Etcd => _etcd;

    /// <summary>The etcd cluster in which this node is a learner, or null if the node is not a learner.</summary>
    public EtcdState? LearnsFrom => WaitsForEtcd && Cluster?.Etcd is { } etcd && etcd.Learner?.Node == this ? etcd : null;

    /// <summary>Whether the other node's firewall accepts connections from this node.</summary>
    public bool Reaches(RehearsedNode other, int port) => other.Admits(Info.Address, port);

    /// <summary>
    /// Handles Bootstrap, checking the preconditions in Talos' order (v1alpha1_server.go). The request is kept only in memory, so it is
    /// lost without an error if the node reboots before etcd has written its data.
    /// </summary>
    /// <param name="recovers">True to recover from the snapshot uploaded with <see cref="ReceiveEtcdSnapshot"/>.</param>
    public void Bootstrap(bool recovers = false, bool skipsHash = false)
    {
        lock (_simulation.Gate)
        {
            var criUp = _services.TryGetValue("cri", out var cri) && cri.IsUp;
            var installing = Traits.AppliesWithoutReboot && Install is not (InstallPhase.None or InstallPhase.Installed);
            if (!criUp || installing || (Traits.AppliesWithoutReboot && _rebootRequested))
            {
                throw SimulatedRpcException.NotNow("bootstrap is not available yet");
            }

            if (!IsControlPlane)
            {
                throw SimulatedRpcException.NotServed("bootstrap can only be performed on a control plane node");
            }

            if (Traits.AppliesWithoutReboot && _active!.EtcdCa is null)
            {
                throw new SimulatedRpcException(RefusalCode.InvalidArgument, "etcd CA is not configured");
            }

            if (!TimeSynced)
            {
                throw SimulatedRpcException.NotNow("time is not in sync yet");
            }

            if (_disk.EtcdData)
            {
                throw new SimulatedRpcException(RefusalCode.AlreadyExists, "etcd data directory is not empty");
            }

            Write(LedgerKind.BootstrapRequested);
            if (!_bootstrapIntent)
            {
                _bootstrapIntent = true;
                After(Takes(3, 6, "etcd-bootstrap"), () => BeginEtcd(recovers, skipsHash));
            }
        }
    }

    /// <summary>
    /// Lists the etcd members, which requires a leader. Talos forwards a non-local query to a random control plane (v1alpha1_server.go,
    /// EtcdMemberList). The simulation picks the learner if there is one.
    /// </summary>
    /// <exception cref="SimulatedRpcException">
    /// etcd is not running on this node, the member is a learner, or there is no quorum.
    /// </exception>
    public IReadOnlyList<EtcdMembership> EtcdMembers(bool local = true)
    {
        lock (_simulation.Gate)
        {
            if (LearnsFrom is not null || (!local && _etcd?.Learner is not null))
            {
                throw new SimulatedRpcException(RefusalCode.Unknown, "etcdserver: rpc not supported for learner");
            }

            var etcd = RunningEtcd();
            return etcd.HasQuorum
                ? [.. etcd.Members.Append(etcd.Learner).OfType<EtcdMembership>()]
                : throw new SimulatedRpcException(RefusalCode.Unknown, "etcdserver: no leader");
        }
    }

    /// <summary>True if etcd keeps exiting, because of an injected fault or because its member was removed while running.</summary>
    public bool EtcdExits => _etcd is { } etcd && (!etcd.Running.Contains(this) || Has(Misconfiguration.EtcdExits));

    /// <summary>Returns the node's etcd, or throws the error that Talos returns when etcd is unavailable.</summary>
    public EtcdState RunningEtcd()
    {
        if (!IsControlPlane)
        {
            throw SimulatedRpcException.NotServed("member list is only available on control plane nodes");
        }

        if (!_services.ContainsKey("etcd"))
        {
            throw new SimulatedRpcException(
                RefusalCode.Unknown,
                "error building etcd client TLS config: open /system/secrets/etcd/admin.crt: no such file or directory"
            );
        }

        // Talos waits for a stopped etcd until the call's deadline. Here the deadline passes at once.
        if (_etcd is not { } etcd || EtcdExits)
        {
            throw new SimulatedRpcException(RefusalCode.DeadlineExceeded, "context deadline exceeded");
        }

        // Talos passes the call's deadline to etcd, and returns etcd's timeout error with the gRPC code Unknown.
        if (Has(Misconfiguration.SlowEtcd) || etcd.AwaitingQuorum.Contains(this))
        {
            throw new SimulatedRpcException(RefusalCode.Unknown, "context deadline exceeded");
        }

        return etcd;
    }

    /// <exception cref="SimulatedRpcException">etcd is not running on this node.</exception>
    public byte[] TakeEtcdSnapshot()
    {
        lock (_simulation.Gate)
        {
            RunningEtcd();
            return Cluster!.TakeSnapshot(_etcd);
        }
    }

    /// <summary>Returns the etcd database file, whether or not etcd is running. The file equals a snapshot without the checksum.</summary>
    public byte[] CopyEtcdDatabase()
    {
        lock (_simulation.Gate)
        {
            return Cluster!.TakeSnapshot(_disk.Etcd)[..^System.Security.Cryptography.SHA256.HashSizeInBytes];
        }
    }

    /// <summary>Checks the preconditions of EtcdRecover in Talos' order (v1alpha1_server.go).</summary>
    public void CheckEtcdRecovery()
    {
        lock (_simulation.Gate)
        {
            if (!_services.ContainsKey("cri"))
            {
                throw SimulatedRpcException.NotNow("etcd service is not ready for recovery yet");
            }

            if (!IsControlPlane)
            {
                throw SimulatedRpcException.NotServed("etcd recover is only available on control plane nodes");
            }
        }
    }

    /// <summary>Stores the snapshot for a bootstrap with recovery. The snapshot is not validated until then.</summary>
    public void ReceiveEtcdSnapshot(byte[] snapshot)
    {
        lock (_simulation.Gate)
        {
            _disk = _disk with { EtcdSnapshot = snapshot };
        }
    }

    public void LeaveEtcd()
    {
        lock (_simulation.Gate)
        {
            var etcd = RunningEtcd();
            if (etcd.Members.Find(member => member.Node == this) is { } self)
            {
                Remove(etcd, self, "failed to leave cluster");
            }

            _disk = _disk with { Etcd = null };
            _etcd = null;
            Service("etcd", "Finished", "left the cluster", null);

            // An API server uses the etcd on its own node and stops without it.
            Cluster!.ApiServerDown(this);
        }
    }

    public void RemoveEtcdMember(ulong id)
    {
        lock (_simulation.Gate)
        {
            var etcd = RunningEtcd();
            var member = EtcdMembers().FirstOrDefault(member => member.Id == id)
                ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"failed to remove member {id}: etcdserver: member not found");
            Remove(etcd, member, "failed to remove member");
        }
    }

    /// <summary>
    /// Removes a member, unless there is no leader or the removal would break quorum. Talos forwards etcd's errors without their status
    /// codes.
    /// </summary>
    private void Remove(EtcdState etcd, EtcdMembership member, string call)
    {
        if (!etcd.HasQuorum)
        {
            throw new SimulatedRpcException(RefusalCode.Unknown, "etcdserver: no leader");
        }

        if (etcd.RefuseRemoval(member) is { } why)
        {
            throw new SimulatedRpcException(RefusalCode.Unknown, $"{call}: failed to remove member {member.Id}: {why}");
        }

        etcd.Remove(member);
        Write(LedgerKind.EtcdLeft, member.Hostname);
    }

    /// <summary>Called under the simulation lock when this node has joined the etcd cluster.</summary>
    public void JoinedEtcd(EtcdState etcd)
    {
        Write(LedgerKind.EtcdJoined);
        EtcdRuns(etcd);
    }

    /// <summary>
    /// Moves this member to another etcd cluster, whose leader has overwritten its data. Called under the simulation lock.
    /// </summary>
    public void MoveToEtcd(EtcdState etcd)
    {
        _etcd = etcd;
        _disk = _disk with { Etcd = etcd };
    }

    private void StartEtcd()
    {
        if (_disk.Etcd is { } etcd)
        {
            // A restarted member rejoins its cluster with its existing data.
            After(Takes(3, 8, "etcd-return"), () =>
            {
                Cluster!.EtcdUp(etcd, this);
                EtcdRuns(etcd);
            });
            return;
        }

        WaitsForEtcd = true;
        Cluster!.Join(this);
    }

    private void BeginEtcd(bool recovers, bool skipsHash)
    {
        if (_disk.EtcdData)
        {
            return;
        }

        WaitsForEtcd = false;
        byte[]? content = null;
        if (recovers)
        {
            if (EtcdSnapshot.Problem(_disk.EtcdSnapshot, skipsHash) is { } problem)
            {
                // The Bootstrap call has already returned success. The service stays failed until the next Bootstrap call.
                _bootstrapIntent = false;
                Service("etcd", "Failed", $"Failed to run pre stage: {problem}", null);
                return;
            }

            content = EtcdSnapshot.Content(_disk.EtcdSnapshot!);
            _disk = _disk with { EtcdSnapshot = null };
        }

        EtcdRuns(Cluster!.BootstrapEtcd(this, content));
    }

    private void EtcdRuns(EtcdState etcd)
    {
        _etcd = etcd;
        WaitsForEtcd = false;
        _disk = _disk with { Etcd = etcd };
        Up("etcd");
        Changed(ResourceTypes.EtcdMember);
        CheckBootDone();
        BeginStaticPods();
    }

    /// <summary>Called under the simulation lock when the Kubernetes API becomes available, so that the kubelet registers.</summary>
    public void KubernetesAppeared()
    {
        if (_services.TryGetValue("kubelet", out var kubelet) && kubelet.IsUp && _active is { } config)
        {
            Cluster!.KubeletUp(this, config);
        }
    }
}
