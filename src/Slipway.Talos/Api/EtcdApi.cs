using System.Globalization;
using Google.Protobuf.WellKnownTypes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>etcd on one control-plane node.</summary>
public sealed class EtcdApi(TalosConnection connection)
{
    private readonly Wire.Machine.MachineService.MachineServiceClient _machine = new(connection.Invoker);

    /// <summary>
    /// Starts a new etcd cluster on this node. The node keeps the request only in memory, and a reboot loses it; verify the result with
    /// <see cref="MembersAsync"/>.
    /// </summary>
    /// <exception cref="SlipwayException">
    /// AlreadyDone: the node already has etcd data; NotYet: the node is not ready to bootstrap.
    /// </exception>
    public async Task BootstrapAsync(CancellationToken cancellationToken) =>
        _ = await _machine.BootstrapAsync(new Wire.Machine.BootstrapRequest(), cancellationToken: cancellationToken);

    /// <summary>
    /// Uploads a snapshot and bootstraps a new etcd cluster from it. The node reads the snapshot after the call returns, and reports errors
    /// in the state of its etcd service.
    /// </summary>
    /// <inheritdoc cref="BootstrapAsync"/>
    public async Task RecoverAsync(Stream snapshot, CancellationToken cancellationToken)
    {
        using (var call = _machine.EtcdRecover(cancellationToken: cancellationToken))
        {
            await call.SendAllAsync(snapshot, chunk => new Wire.Common.Data { Bytes = chunk }, cancellationToken);
            _ = await call.ResponseAsync;
        }

        var request = new Wire.Machine.BootstrapRequest { RecoverEtcd = true };
        _ = await _machine.BootstrapAsync(request, cancellationToken: cancellationToken);
    }

    /// <param name="local">
    /// True to query only this node's etcd. Even then, the call fails without a leader (Talos: v1alpha1_server.go, WithRequireLeader).
    /// </param>
    public async Task<IReadOnlyList<EtcdMember>> MembersAsync(bool local, CancellationToken cancellationToken)
    {
        var answer = await _machine.EtcdMemberListAsync(
            new Wire.Machine.EtcdMemberListRequest { QueryLocal = local },
            cancellationToken: cancellationToken
        );
        return
        [
            .. answer
                .Messages.Only(connection, "EtcdMemberList")
                .Members.Select(member => new EtcdMember(Hex(member.Id), member.Hostname, [.. member.PeerUrls], member.IsLearner)),
        ];
    }

    public async Task<EtcdStatus> StatusAsync(CancellationToken cancellationToken)
    {
        var status = (await _machine.EtcdStatusAsync(new Empty(), cancellationToken: cancellationToken))
            .Messages.Only(connection, "EtcdStatus")
            .MemberStatus;
        return new EtcdStatus
        {
            MemberId = Hex(status.MemberId),
            LeaderId = status.Leader == 0 ? null : Hex(status.Leader),
            DatabaseBytes = status.DbSize,
            DatabaseBytesInUse = status.DbSizeInUse,
            RaftIndex = status.RaftIndex,
            RaftAppliedIndex = status.RaftAppliedIndex,
            IsLearner = status.IsLearner,
            Errors = [.. status.Errors],
        };
    }

    /// <summary>Writes an etcd snapshot to <paramref name="target"/>. It contains all secrets of the cluster.</summary>
    public async Task SnapshotAsync(Stream target, CancellationToken cancellationToken)
    {
        using var call = _machine.EtcdSnapshot(new Wire.Machine.EtcdSnapshotRequest(), cancellationToken: cancellationToken);
        await call.CopyToAsync(target, cancellationToken);
    }

    /// <param name="memberId">Hexadecimal, as <see cref="MembersAsync"/> gives it.</param>
    /// <exception cref="SlipwayException">BadInput: not an id; NotFound: unknown id.</exception>
    public async Task RemoveMemberAsync(string memberId, CancellationToken cancellationToken)
    {
        if (!ulong.TryParse(memberId, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id))
        {
            throw new SlipwayException(FailureReason.BadInput, $"{connection.Target}: '{memberId}' is not an etcd member id")
            {
                Node = connection.Target.Name,
                Expected = "a hexadecimal id, as shown by 'talosctl etcd members'",
                Found = $"'{memberId}'",
            };
        }

        await RemoveMemberAsync(id, cancellationToken);
    }

    /// <exception cref="SlipwayException">NotFound: unknown id; Unknown: etcd would lose its quorum.</exception>
    public async Task RemoveMemberAsync(ulong id, CancellationToken cancellationToken)
    {
        var request = new Wire.Machine.EtcdRemoveMemberByIDRequest { MemberId = id };
        _ = await _machine.EtcdRemoveMemberByIDAsync(request, cancellationToken: cancellationToken);
    }

    /// <summary>
    /// Removes this node from the etcd cluster, stops its etcd and deletes its data. If etcd is unhealthy, Talos retries for 5 minutes.
    /// </summary>
    public async Task LeaveAsync(CancellationToken cancellationToken) =>
        _ = await _machine.EtcdLeaveClusterAsync(new Wire.Machine.EtcdLeaveClusterRequest(), cancellationToken: cancellationToken);

    // Formats a member id as etcdctl prints it.
    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
