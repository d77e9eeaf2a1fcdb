using Grpc.Core;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Common;
using Slipway.Talos.Wire.Machine;
using Empty = Google.Protobuf.WellKnownTypes.Empty;

namespace Slipway.Rehearsal.Services;

/// <content>etcd.</content>
internal sealed partial class MachineApi
{
    public override Task<BootstrapResponse> Bootstrap(BootstrapRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.Bootstrap(request.RecoverEtcd, request.RecoverSkipHashCheck);
        return Task.FromResult(new BootstrapResponse { Messages = { new Bootstrap() } });
    }

    public override Task<EtcdMemberListResponse> EtcdMemberList(EtcdMemberListRequest request, ServerCallContext context)
    {
        var members = new EtcdMembers();
        var (listed, learner) = NodeCall.Ask(context, node => (node.EtcdMembers(request.QueryLocal), node.Etcd?.Learner));
        foreach (var member in listed)
        {
            members.LegacyMembers.Add(member.Hostname);
            members.Members.Add(
                new EtcdMember
                {
                    Id = member.Id,
                    Hostname = member.Hostname,
                    IsLearner = member == learner,
                    PeerUrls = { member.PeerUrl },
                    ClientUrls = { $"https://{member.Address}:2379" },
                }
            );
        }

        return Task.FromResult(new EtcdMemberListResponse { Messages = { members } });
    }

    public override Task<EtcdStatusResponse> EtcdStatus(Empty request, ServerCallContext context)
    {
        var status = NodeCall.Ask(context, node => StatusOf(node.LearnsFrom ?? node.RunningEtcd(), node));
        return Task.FromResult(new EtcdStatusResponse { Messages = { new EtcdStatus { MemberStatus = status } } });
    }

    public override async Task EtcdSnapshot(
        EtcdSnapshotRequest request,
        IServerStreamWriter<Data> responseStream,
        ServerCallContext context
    )
    {
        var snapshot = NodeCall.Create(context).Node.TakeEtcdSnapshot();
        await SendAsync(context, responseStream, snapshot.Chunk(32 * 1024));
    }

    public override async Task<EtcdRecoverResponse> EtcdRecover(IAsyncStreamReader<Data> requestStream, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        node.CheckEtcdRecovery();
        using var snapshot = new MemoryStream();
        while (await requestStream.MoveNext(context.CancellationToken))
        {
            await snapshot.WriteAsync(requestStream.Current.Bytes.Memory, context.CancellationToken);
        }

        node.ReceiveEtcdSnapshot(snapshot.ToArray());
        return new EtcdRecoverResponse { Messages = { new EtcdRecover() } };
    }

    public override Task<EtcdRemoveMemberByIDResponse> EtcdRemoveMemberByID(EtcdRemoveMemberByIDRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.RemoveEtcdMember(request.MemberId);
        return Task.FromResult(new EtcdRemoveMemberByIDResponse { Messages = { new EtcdRemoveMemberByID() } });
    }

    public override Task<EtcdLeaveClusterResponse> EtcdLeaveCluster(EtcdLeaveClusterRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.LeaveEtcd();
        return Task.FromResult(new EtcdLeaveClusterResponse { Messages = { new EtcdLeaveCluster() } });
    }

    public override Task<EtcdForfeitLeadershipResponse> EtcdForfeitLeadership(
        EtcdForfeitLeadershipRequest request,
        ServerCallContext context
    )
    {
        var other = NodeCall.Ask(context, node => node.RunningEtcd().Members.Find(member => member.Node != node))
            ?? throw SimulatedRpcException.NotNow("no other member to take the leadership");
        return Task.FromResult(new EtcdForfeitLeadershipResponse { Messages = { new EtcdForfeitLeadership { Member = other.Hostname } } });
    }

    public override Task<EtcdAlarmResponse> EtcdAlarmList(Empty request, ServerCallContext context) =>
        FromRunningEtcd(context, new EtcdAlarmResponse { Messages = { new EtcdAlarm() } });

    public override Task<EtcdAlarmResponse> EtcdAlarmDisarm(Empty request, ServerCallContext context) => EtcdAlarmList(request, context);

    public override Task<EtcdDefragmentResponse> EtcdDefragment(Empty request, ServerCallContext context) =>
        FromRunningEtcd(context, new EtcdDefragmentResponse { Messages = { new EtcdDefragment() } });

    private static Task<T> FromRunningEtcd<T>(ServerCallContext context, T answer)
    {
        NodeCall.Ask(context, node => node.RunningEtcd());
        return Task.FromResult(answer);
    }

    private static EtcdMemberStatus StatusOf(EtcdState etcd, RehearsedNode node) =>
        new()
        {
            MemberId = Self(etcd, node).Id,
            IsLearner = node.LearnsFrom is not null,
            Leader = etcd.HasQuorum ? etcd.Members.First(member => etcd.Running.Contains(member.Node)).Id : 0,
            DbSize = 4_194_304,
            DbSizeInUse = 2_097_152,
            RaftIndex = (ulong)etcd.RaftIndex,
            RaftAppliedIndex = (ulong)etcd.RaftIndex,
            RaftTerm = 2,
            ProtocolVersion = "3.6.4",
            StorageVersion = "3.6.0",
        };

    private static EtcdMembership Self(EtcdState etcd, RehearsedNode node) =>
        etcd.Members.Append(etcd.Learner).FirstOrDefault(member => member?.Node == node)
        ?? throw SimulatedRpcException.NotNow("this node was removed from the etcd cluster");
}
