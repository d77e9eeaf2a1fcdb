using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>etcd on this node: start conditions and membership.</content>
internal sealed partial class RehearsedNode
{
    private EtcdState? _etcd;
    private bool _bootstrapIntent;

    /// <summary>A control plane that has no etcd data and was not told to begin: it wants to join.</summary>
    public bool WaitsForEtcd { get; private set; }

    public EtcdState? Etcd => _etcd;

    /// <summary>The cluster in which this node is a learner; null if it is none.</summary>
    public EtcdState? LearnsFrom => WaitsForEtcd && Cluster?.Etcd is { } etcd && etcd.Learner?.Node == this ? etcd : null;

    /// <summary>Whether the other node's firewall takes connections from this one.</summary>
    public bool Reaches(RehearsedNode other, int port) => other.Active is not { } config || NodeFirewall.Admits(config, Info.Address, port);

    /// <summary>
    /// Bootstrap, with its preconditions in Talos' order (v1alpha1_server.go). The intent is kept in memory only: a reboot
    /// before etcd has written its data loses it, and nobody is told.
    /// </summary>
    /// <param name="recovers">From the snapshot of <see cref="ReceiveEtcdSnapshot"/>.</param>
    public void Bootstrap(bool recovers = false, bool skipsHash = false)
    {
        lock (_simulation.Gate)
        {
            var criUp = _services.TryGetValue("cri", out var cri) && cri.IsUp;
            var installing = Traits.AppliesWithoutReboot && Install is not (InstallPhase.None or InstallPhase.Installed);
            if (!criUp || installing || (Traits.AppliesWithoutReboot && _rebootRequested))
            {
                throw Refusal.NotNow("bootstrap is not available yet");
            }

            if (!IsControlPlane)
            {
                throw Refusal.NotServed("bootstrap can only be performed on a control plane node");
            }

            if (Traits.AppliesWithoutReboot && _active!.EtcdCa is null)
            {
                throw new Refusal(RefusalCode.InvalidArgument, "etcd CA is not configured");
            }

            if (!TimeSynced)
            {
                throw Refusal.NotNow("time is not in sync yet");
            }

            if (_disk.EtcdData)
            {
                throw new Refusal(RefusalCode.AlreadyExists, "etcd data directory is not empty");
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
    /// Lists the members, which needs a leader. Talos sends a query that is not local to a random control plane (v1alpha1_server.go,
    /// EtcdMemberList). Here it reaches the learner whenever there is one.
    /// </summary>
    /// <exception cref="Refusal">No member runs here, or there is no quorum.</exception>
    public IReadOnlyList<EtcdMembership> EtcdMembers(bool local = true)
    {
        lock (_simulation.Gate)
        {
            if (LearnsFrom is not null || (!local && _etcd?.Learner is not null))
            {
                throw new Refusal(RefusalCode.Unknown, "etcdserver: rpc not supported for learner");
            }

            var etcd = RunningEtcd();
            return etcd.HasQuorum
                ? [.. etcd.Members.Append(etcd.Learner).OfType<EtcdMembership>()]
                : throw new Refusal(RefusalCode.Unknown, "etcdserver: no leader");
        }
    }

    /// <summary>By a fault, or since its member was removed while it ran.</summary>
    public bool EtcdExits => _etcd is { } etcd && (!etcd.Running.Contains(this) || Has(Misconfiguration.EtcdExits));

    /// <summary>Returns the node's etcd, or throws the error that Talos returns when etcd is unavailable.</summary>
    public EtcdState RunningEtcd()
    {
        if (!IsControlPlane)
        {
            throw Refusal.NotServed("member list is only available on control plane nodes");
        }

        if (!_services.ContainsKey("etcd"))
        {
            throw new Refusal(
                RefusalCode.Unknown,
                "error building etcd client TLS config: open /system/secrets/etcd/admin.crt: no such file or directory"
            );
        }

        // Talos waits for a stopped etcd until the call's deadline. Here the deadline passes at once.
        if (_etcd is not { } etcd || EtcdExits)
        {
            throw new Refusal(RefusalCode.DeadlineExceeded, "context deadline exceeded");
        }

        // Talos passes the call's deadline to etcd, and returns the error without its code.
        if (Has(Misconfiguration.SlowEtcd) || etcd.AwaitingQuorum.Contains(this))
        {
            throw new Refusal(RefusalCode.Unknown, "context deadline exceeded");
        }

        return etcd;
    }

    /// <exception cref="Refusal">No member runs here.</exception>
    public byte[] TakeEtcdSnapshot()
    {
        lock (_simulation.Gate)
        {
            RunningEtcd();
            return Cluster!.TakeSnapshot(_etcd);
        }
    }

    /// <summary>The database on the disk, whether or not etcd runs. It is a snapshot without the checksum.</summary>
    public byte[] CopyEtcdDatabase()
    {
        lock (_simulation.Gate)
        {
            return Cluster!.TakeSnapshot(_disk.Etcd)[..^System.Security.Cryptography.SHA256.HashSizeInBytes];
        }
    }

    /// <summary>EtcdRecover, with its preconditions in Talos' order (v1alpha1_server.go).</summary>
    public void CheckEtcdRecovery()
    {
        lock (_simulation.Gate)
        {
            if (!_services.ContainsKey("cri"))
            {
                throw Refusal.NotNow("etcd service is not ready for recovery yet");
            }

            if (!IsControlPlane)
            {
                throw Refusal.NotServed("etcd recover is only available on control plane nodes");
            }
        }
    }

    /// <summary>Keeps it for a bootstrap that recovers; nobody looks at it before.</summary>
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

            // The API server of a control plane asks the etcd beside it, and stops without it.
            Cluster!.ApiServerDown(this);
        }
    }

    public void RemoveEtcdMember(ulong id)
    {
        lock (_simulation.Gate)
        {
            var etcd = RunningEtcd();
            var member = EtcdMembers().FirstOrDefault(member => member.Id == id)
                ?? throw new Refusal(RefusalCode.NotFound, $"failed to remove member {id}: etcdserver: member not found");
            Remove(etcd, member, "failed to remove member");
        }
    }

    /// <summary>
    /// Changes of the members need a leader, and etcd protects its quorum. Talos passes its errors on without their codes.
    /// </summary>
    private void Remove(EtcdState etcd, EtcdMembership member, string call)
    {
        if (!etcd.HasQuorum)
        {
            throw new Refusal(RefusalCode.Unknown, "etcdserver: no leader");
        }

        if (etcd.RefuseRemoval(member) is { } why)
        {
            throw new Refusal(RefusalCode.Unknown, $"{call}: failed to remove member {member.Id}: {why}");
        }

        etcd.Remove(member);
        Write(LedgerKind.EtcdLeft, member.Hostname);
    }

    /// <summary>The cluster took this node in; called under the lock.</summary>
    public void JoinedEtcd(EtcdState etcd)
    {
        Write(LedgerKind.EtcdJoined);
        EtcdRuns(etcd);
    }

    /// <summary>The leader of another cluster has replaced this member's data; called under the lock.</summary>
    public void MoveToEtcd(EtcdState etcd)
    {
        _etcd = etcd;
        _disk = _disk with { Etcd = etcd };
    }

    private void StartEtcd()
    {
        if (_disk.Etcd is { } etcd)
        {
            // A member that comes back finds its data and its peers.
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
                // The call was answered long ago. The service stays so until the next call.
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

    /// <summary>There is an API to register with; called under the lock.</summary>
    public void KubernetesAppeared()
    {
        if (_services.TryGetValue("kubelet", out var kubelet) && kubelet.IsUp && _active is { } config)
        {
            Cluster!.KubeletUp(this, config);
        }
    }
}
