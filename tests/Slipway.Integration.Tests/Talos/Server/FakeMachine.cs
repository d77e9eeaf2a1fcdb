using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Talos.Wire.Machine;
using Data = Slipway.Talos.Wire.Common.Data;

namespace Slipway.Integration.Tests.Talos.Server;

internal sealed class FakeMachine(ScriptedNode node) : MachineService.MachineServiceBase
{
    public override Task<VersionResponse> Version(Empty request, ServerCallContext context)
    {
        node.Note(request, context);
        return node.Version is { } tag
            ? Task.FromResult(
                new VersionResponse { Messages = { new Slipway.Talos.Wire.Machine.Version { Version_ = new() { Tag = tag } } } }
            )
            : throw new RpcException(new Status(StatusCode.Unimplemented, "API is not implemented in maintenance mode"));
    }

    public override Task<ServiceListResponse> ServiceList(Empty request, ServerCallContext context)
    {
        node.Note(request, context);
        return Task.FromResult(new ServiceListResponse { Messages = { new ServiceList { Services = { node.Services } } } });
    }

    public override async Task<UpgradeResponse> Upgrade(UpgradeRequest request, ServerCallContext context)
    {
        await node.ActAsync(request, context);
        return new UpgradeResponse { Messages = { new Upgrade { ActorId = "actor-3" } } };
    }

    public override async Task<ApplyConfigurationResponse> ApplyConfiguration(ApplyConfigurationRequest request, ServerCallContext context)
    {
        await node.ActAsync(request, context);
        return new ApplyConfigurationResponse
        {
            Messages =
            {
                new ApplyConfiguration
                {
                    Mode = ApplyConfigurationRequest.Types.Mode.Reboot,
                    Warnings = { "old field" },
                    ModeDetails = "Applied configuration with a reboot",
                },
            },
        };
    }

    public override async Task<BootstrapResponse> Bootstrap(BootstrapRequest request, ServerCallContext context)
    {
        await node.ActAsync(request, context);
        return new BootstrapResponse { Messages = { new Bootstrap() } };
    }

    public override async Task<RebootResponse> Reboot(RebootRequest request, ServerCallContext context)
    {
        await node.ActAsync(request, context);
        return new RebootResponse { Messages = { new Reboot { ActorId = "actor-1" } } };
    }

    public override async Task<ResetResponse> Reset(ResetRequest request, ServerCallContext context)
    {
        await node.ActAsync(request, context);
        return new ResetResponse { Messages = { new Reset { ActorId = "actor-2" } } };
    }

    public override Task<EtcdMemberListResponse> EtcdMemberList(EtcdMemberListRequest request, ServerCallContext context) =>
        Task.FromResult(
            new EtcdMemberListResponse
            {
                Messages =
                {
                    new EtcdMembers
                    {
                        Members =
                        {
                            new EtcdMember
                            {
                                Id = 0x1f2e,
                                Hostname = "cp-1",
                                PeerUrls = { "https://10.0.0.11:2380" },
                            },
                        },
                    },
                },
            }
        );

    public override Task Read(ReadRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        node.Note(request, context);
        if (request.Path == "/endless")
        {
            return SendForEverAsync(responseStream, context.CancellationToken);
        }

        if (request.Path == "/huge")
        {
            return responseStream.WriteAsync(new Data { Bytes = UnsafeByteOperations.UnsafeWrap(new byte[(32 << 20) + 1]) });
        }

        if (request.Path == "/long")
        {
            return SendLinesAsync(responseStream);
        }

        return request.Path == "/proc/sys/kernel/random/boot_id"
            ? SendAsync("boot-7\n"u8.ToArray(), responseStream)
            : throw new RpcException(new Status(StatusCode.NotFound, $"stat {request.Path}: no such file or directory"));
    }

    public override Task Logs(LogsRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        node.Note(request, context);
        return SendAsync("line\n"u8.ToArray(), responseStream);
    }

    /// <summary>As Talos ends when it cannot read on in /dev/kmsg.</summary>
    public override async Task Dmesg(DmesgRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        node.Note(request, context);
        await SendAsync("line\n"u8.ToArray(), responseStream);
        await responseStream.WriteAsync(new Data { Metadata = new() { Error = "error reading from kmsg" } });
    }

    public override async Task Events(EventsRequest request, IServerStreamWriter<Event> responseStream, ServerCallContext context)
    {
        node.Note(request, context);
        foreach (var item in node.Events)
        {
            await responseStream.WriteAsync(item);
        }
    }

    private static async Task SendForEverAsync(IServerStreamWriter<Data> stream, CancellationToken cancellationToken)
    {
        var piece = new Data { Bytes = ByteString.CopyFrom(new byte[1024 * 1024]) };
        while (!cancellationToken.IsCancellationRequested)
        {
            await stream.WriteAsync(piece, cancellationToken);
        }
    }

    /// <summary>32 MiB.</summary>
    private static async Task SendLinesAsync(IServerStreamWriter<Data> stream)
    {
        var piece = new Data { Bytes = ByteString.CopyFromUtf8(string.Concat(Enumerable.Repeat($"{new string('.', 1023)}\n", 1024))) };
        for (var i = 0; i < 32; i++)
        {
            await stream.WriteAsync(piece);
        }
    }

    private static async Task SendAsync(byte[] bytes, IServerStreamWriter<Data> stream)
    {
        // Small pieces, so that a reader has to put them together.
        foreach (var piece in bytes.Chunk(100))
        {
            await stream.WriteAsync(new Data { Bytes = ByteString.CopyFrom(piece) });
        }
    }
}
