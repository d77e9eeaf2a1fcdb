using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Observing;

namespace Slipway.FaultInjection.Simulation;

/// <content>The calls that read or change etcd.</content>
internal sealed partial class TalosPort
{
    public Task BootstrapEtcdAsync(CancellationToken cancellationToken) =>
        DoAsync(machine => StartEtcd(machine, snapshot: null), cancellationToken);

    public Task EtcdRecoverAsync(Stream snapshot, CancellationToken cancellationToken) =>
        DoAsync(machine => StartEtcd(machine, site.Snapshots.Read(snapshot)), cancellationToken);

    public Task CopyFileAsync(string path, Stream target, CancellationToken cancellationToken) =>
        DoAsync(
            machine =>
            {
                var etcd = machine.Etcd ?? throw Fail(FailureReason.NotFound, $"lstat {path}: no such file or directory");
                target.Write(site.Snapshots.WriteDatabase(etcd));
            },
            cancellationToken
        );

    public Task EtcdSnapshotAsync(Stream target, CancellationToken cancellationToken) =>
        DoAsync(machine => target.Write(site.Snapshots.Write(EtcdOf(machine))), cancellationToken);

    public Task<IReadOnlyList<EtcdMember>> EtcdMembersAsync(bool local, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<EtcdMember>>(
            machine =>
                [
                    .. QuorumOf(machine)
                        .Members.Select(member => new EtcdMember(
                            Hex(member),
                            member.Hostname,
                            [$"https://{member.Machine.EtcdAddress}:2380"],
                            member.IsLearner
                        )),
                ],
            cancellationToken
        );

    public Task<EtcdStatus> EtcdStatusAsync(CancellationToken cancellationToken) =>
        AskAsync(
            machine => new EtcdStatus
            {
                LeaderId = EtcdOf(machine) is { HasQuorum: true } etcd ? Hex(etcd.Running.First()) : null,
                MemberId = Hex(MemberOn(machine)!),
                DatabaseBytes = 4096,
                DatabaseBytesInUse = 4096,
                RaftIndex = 1000,
                RaftAppliedIndex = 1000,
                IsLearner = MemberOn(machine)!.IsLearner,
            },
            cancellationToken
        );

    public Task EtcdLeaveAsync(CancellationToken cancellationToken) =>
        DoAsync(
            machine =>
            {
                Remove(QuorumOf(machine), MemberOn(machine)!);
                (machine.Etcd, machine.HasLeftEtcd) = (null, true);
            },
            cancellationToken
        );

    public Task EtcdRemoveMemberAsync(ulong id, CancellationToken cancellationToken) =>
        DoAsync(
            machine =>
                Remove(
                    QuorumOf(machine),
                    machine.Etcd!.Members.Find(member => member.Id == id) ?? throw Fail(FailureReason.NotFound, "member not found")
                ),
            cancellationToken
        );

    public Task<IReadOnlyList<ServiceObservation>> ServicesAsync(CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<ServiceObservation>>(
            machine =>
                !machine.Active!.IsControlPlane ? []
                : MemberOn(machine) is not null ? [new("etcd", "Running", machine.Etcd!.HasQuorum, "")]
                : [new("etcd", machine is { Etcd: null, HasLeftEtcd: false } ? "Preparing" : "Finished", null, "")],
            cancellationToken
        );

    private void StartEtcd(Machine machine, KubernetesData? snapshot)
    {
        if (machine is not { Active.IsControlPlane: true, Etcd: null })
        {
            throw machine.Etcd is null
                ? Fail(FailureReason.WrongNode, "the node is a worker")
                : Fail(FailureReason.AlreadyDone, "etcd data directory is not empty");
        }

        checker.JudgeNewEtcd(machine, isEmpty: snapshot is null);
        site.StartEtcd(machine, snapshot);
    }

    private void Remove(Etcd etcd, Member member)
    {
        var others = etcd.Voters.Except([member]).ToList();
        if (etcd.Running.Intersect(others).Count() <= others.Count / 2)
        {
            throw Fail(FailureReason.NotYet, "etcdserver: unhealthy cluster");
        }

        checker.JudgeRemoval(member);
        etcd.Members.Remove(member);
    }

    private static Member? MemberOn(Machine machine) => machine.Etcd?.Members.Find(member => member.Machine == machine);

    private static string Hex(Member member) => member.Id.ToString("x", CultureInfo.InvariantCulture);

    private Etcd EtcdOf(Machine machine)
    {
        if (!machine.Active!.IsControlPlane)
        {
            throw Fail(FailureReason.NotSupported, "only available on control plane nodes");
        }

        if (MemberOn(machine) is null)
        {
            throw Fail(FailureReason.NotYet, "etcd does not run");
        }

        return machine.HasSeenQuorum ? machine.Etcd! : throw Fail(FailureReason.TimedOut, "context deadline exceeded");
    }

    private Etcd QuorumOf(Machine machine)
    {
        var etcd = EtcdOf(machine);
        if (MemberOn(machine)!.IsLearner)
        {
            throw Fail(FailureReason.NotYet, "etcdserver: rpc not supported for learner");
        }

        return etcd.HasQuorum ? etcd : throw Fail(FailureReason.Unreachable, "etcdserver: no leader");
    }
}
