using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Files;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Common;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <content>Services, events, logs.</content>
internal sealed partial class MachineApi
{
    public override Task<ServiceListResponse> ServiceList(Google.Protobuf.WellKnownTypes.Empty request, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var list = new ServiceList();
        lock (node.Simulation.Gate)
        {
            list.Services.AddRange(node.Services.Select(Describe));
            if (node.EtcdExits && list.Services.FirstOrDefault(service => service.Id == "etcd") is { } etcd)
            {
                const string Exit = "Error running Containerd(etcd), going to restart forever: task \"etcd\" failed: exit code 1";
                etcd.State = "Waiting";
                etcd.Health.Healthy = false;
                etcd.Events.Events.Add(
                    new ServiceEvent
                    {
                        State = etcd.State,
                        Msg = Exit,
                        Ts = etcd.Health.LastChange,
                    }
                );
            }
        }

        if (node.Has(Misconfiguration.SickService) && list.Services.FirstOrDefault(service => service.Id == "kubelet") is { } kubelet)
        {
            kubelet.Health.Healthy = false;
            kubelet.Health.Unknown = false;
            kubelet.Health.LastMessage = "Get \"http://127.0.0.1:10248/healthz\": connection refused";
        }

        return Task.FromResult(new ServiceListResponse { Messages = { list } });
    }

    public override Task<ServiceRestartResponse> ServiceRestart(ServiceRestartRequest request, ServerCallContext context) =>
        Task.FromResult(
            new ServiceRestartResponse
            {
                Messages = { new ServiceRestart { Resp = NodeCall.Create(context).Node.RestartService(request.Id) } },
            }
        );

    public override Task<ServiceStartResponse> ServiceStart(ServiceStartRequest request, ServerCallContext context) =>
        Task.FromResult(
            new ServiceStartResponse { Messages = { new ServiceStart { Resp = NodeCall.Create(context).Node.StartService(request.Id) } } }
        );

    public override Task<ServiceStopResponse> ServiceStop(ServiceStopRequest request, ServerCallContext context) =>
        Task.FromResult(
            new ServiceStopResponse { Messages = { new ServiceStop { Resp = NodeCall.Create(context).Node.StopService(request.Id) } } }
        );

    /// <summary>Streams an empty first event, then the requested past events, then new events until the node goes down.</summary>
    public override async Task Events(EventsRequest request, IServerStreamWriter<Event> responseStream, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        var (past, listener) = NodeCall.Ask(context, _ => (Past(node, request), node.Events.Listen()));
        try
        {
            using (node.Simulation.Clock.Busy())
            {
                // Send the first event only after subscribing. The caller may act as soon as it arrives and must not miss the resulting
                // events.
                await responseStream.WriteAsync(new Event(), context.CancellationToken);
                foreach (var happened in past)
                {
                    await Send(happened);
                }
            }

            await foreach (var happened in listener.ReadAllAsync(context.CancellationToken))
            {
                await Send(happened);
            }
        }
        catch (OperationCanceledException)
        {
            // The caller canceled the stream or disconnected.
        }
        finally
        {
            listener.Dispose();
        }

        Task Send(NodeEvent happened) =>
            request.WithActorId.Length > 0 && happened.ActorId != request.WithActorId
                ? Task.CompletedTask
                : responseStream.WriteAsync(Wrap(happened), context.CancellationToken);
    }

    public override async Task Logs(LogsRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        List<string> lines;
        lock (node.Simulation.Gate)
        {
            var service = node.Services.FirstOrDefault(service => service.Id == request.Id)
                ?? throw new SimulatedRpcException(RefusalCode.Unknown, $"log \"{request.Id}\" was not registered");
            lines = [.. service.History.Select(entry => $"{entry.At:yyyy-MM-ddTHH:mm:ssZ} {request.Id}: {entry.State}: {entry.Message}\n")];
            lines.AddRange(request.Id == "kubelet" ? node.SandboxFailures : []);
        }

        // Zero, the protobuf default, means no past lines.
        await Lines(request.TailLines < 0 ? lines : lines.TakeLast(request.TailLines), request.Follow, responseStream, context);
    }

    public override async Task Dmesg(DmesgRequest request, IServerStreamWriter<Data> responseStream, ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        List<string> lines =
        [
            $"kern:  notice: [{node.BootedAt:yyyy-MM-ddTHH:mm:ss.fffffffZ}]: Linux version {ProcFiles.Kernel(node)}\n",
            $"kern:    info: [{node.BootedAt:yyyy-MM-ddTHH:mm:ss.fffffffZ}]: Command line: {NodeFiles.Cmdline(node)}\n",
        ];
        Listener<string> listener;
        lock (node.Simulation.Gate)
        {
            lines.AddRange(node.KernelLog.Past);
            listener = node.KernelLog.Listen();
        }

        try
        {
            await Lines(request.Tail ? [] : lines, follow: false, responseStream, context);
            if (request.Follow)
            {
                await foreach (var line in listener.ReadAllAsync(context.CancellationToken))
                {
                    await Lines([line], follow: false, responseStream, context);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The caller canceled the stream or disconnected.
        }
        finally
        {
            listener.Dispose();
        }
    }

    public override Task<LogsContainersResponse> LogsContainers(Google.Protobuf.WellKnownTypes.Empty request, ServerCallContext context)
    {
        var list = NodeCall.Ask(context, node => new LogsContainer { Ids = { node.Services.Select(service => service.Id) } });
        return Task.FromResult(new LogsContainersResponse { Messages = { list } });
    }

    private static async Task Lines(IEnumerable<string> lines, bool follow, IServerStreamWriter<Data> stream, ServerCallContext context)
    {
        await NodeCall.SendAsync(context, stream, lines.Select(line => new Data { Bytes = ByteString.CopyFromUtf8(line) }));

        if (follow)
        {
            // Nothing more is ever logged; the stream stays open until the caller or the node ends it.
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            await using (context.CancellationToken.Register(ended.SetResult))
            {
                await ended.Task;
            }
        }
    }

    private static List<NodeEvent> Past(RehearsedNode node, EventsRequest request)
    {
        IEnumerable<NodeEvent> past = node.Events.Past;
        if (request.TailId.Length > 0)
        {
            return [.. past.Where(happened => string.CompareOrdinal(happened.Id, request.TailId) > 0)];
        }

        if (request.TailSeconds > 0)
        {
            var since = node.Simulation.Clock.GetUtcNow().AddSeconds(-request.TailSeconds);
            return [.. past.Where(happened => happened.At >= since)];
        }

        return request.TailEvents < 0 ? [.. past] : [.. past.TakeLast(request.TailEvents)];
    }

    /// <summary>Converts an event to its protobuf form. The type URL has Talos' own prefix, which generic Any unpackers reject.</summary>
    private static Event Wrap(NodeEvent happened) =>
        new()
        {
            Id = happened.Id,
            ActorId = happened.ActorId,
            Data = new Any { TypeUrl = "talos/runtime/" + happened.Payload.Descriptor.FullName, Value = happened.Payload.ToByteString() },
        };

    private static ServiceInfo Describe(ServiceState service)
    {
        var info = new ServiceInfo
        {
            Id = service.Id,
            State = service.State,
            Events = new ServiceEvents(),
            Health = new ServiceHealth
            {
                Unknown = service.Healthy is null,
                Healthy = service.Healthy == true,
                LastChange = Timestamp.FromDateTimeOffset(service.ChangedAt),
            },
        };
        info.Events.Events.AddRange(
            service.History.Select(entry => new ServiceEvent
            {
                State = entry.State,
                Msg = entry.Message,
                Ts = Timestamp.FromDateTimeOffset(entry.At),
            })
        );
        return info;
    }
}
